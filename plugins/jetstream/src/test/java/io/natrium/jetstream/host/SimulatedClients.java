package io.natrium.jetstream.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.stream.Stream;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Publishers, readers and a worker of a simulated stream. They check every answer that they get.
 */
final class SimulatedClients implements SimulatedWorld.Node {

  private static final int KEYS = 5;

  private final SimulatedWorld world;
  private final List<Consumer<Message>> requests = new ArrayList<>();

  /** What publishers or the worker were told, by sequence. */
  private final TreeMap<Long, String> stored = new TreeMap<>();

  private final Map<String, Long> sequences = new HashMap<>();
  private final Set<Long> delivered = new LinkedHashSet<>();
  private final Set<Long> confirmed = new HashSet<>();
  private final long[] lastOfKey = new long[KEYS];
  private int published;

  SimulatedClients(SimulatedWorld world) {
    this.world = world;
    world.subscribe(
        this,
        "inbox.*",
        answer -> requests.get(Integer.parseInt(answer.subject().substring(6))).accept(answer));
    world.subscribe(this, "worker", this::work);
  }

  static ConsumerConfig worker() {
    return ConsumerConfig.builder()
        .name("C")
        .durableName("C")
        .ackPolicy(AckPolicy.EXPLICIT)
        .ackWait(Duration.ofSeconds(2))
        .maxAckPending(1000)
        .maxWaiting(512)
        .build();
  }

  @Override
  public String name() {
    return "clients";
  }

  @Override
  public void run(Runnable task) {
    task.run();
  }

  Map<Long, String> stored() {
    return stored;
  }

  Set<Long> delivered() {
    return delivered;
  }

  void request(String subject, String headers, String body, Consumer<Message> answers) {
    byte[] block =
        headers.isEmpty() ? null : ("NATS/1.0\r\n" + headers + "\r\n\r\n").getBytes(UTF_8);
    world.publish(
        this,
        subject,
        Message.of(subject, "inbox." + requests.size(), block, body.getBytes(UTF_8)));
    requests.add(
        answer -> {
          if (!HeaderBlock.of(answer).startsWith("NATS/1.0 503")) {
            answers.accept(answer);
          }
        });
  }

  void publish() {
    publish(published++, -1);
  }

  /** Publishes a recent message again, under its id. */
  void repeat() {
    publish(Math.max(0, published - 1 - world.random.nextInt(20)), -1);
  }

  /** Publishes on the condition that nothing came since the last known message. */
  void publishExpecting() {
    publish(published++, last());
  }

  private long last() {
    return stored.isEmpty() ? 0 : stored.lastKey();
  }

  private void publish(int number, long expected) {
    String id = "m" + number;
    long before = last();
    String headers =
        "Nats-Msg-Id: " + id + (expected < 0 ? "" : "\r\nNats-Expected-Last-Sequence: " + expected);
    request(
        "s." + number % KEYS,
        headers,
        id,
        answer -> {
          String text = new String(answer.payload(), UTF_8);
          if (text.contains("error")) {
            return;
          }
          long sequence = Long.parseLong(text.replaceAll("\\D", ""));
          if (!text.contains("duplicate")) {
            assertTrue(
                sequence > before, id + " is before a message that was acknowledged earlier");
            assertTrue(
                expected < 0 || sequence == expected + 1,
                id + " is stored against its expectation");
          }
          see(sequence, id);
          lastOfKey[number % KEYS] = Math.max(lastOfKey[number % KEYS], sequence);
        });
  }

  /** Notes that a message has a sequence. */
  void see(long sequence, String id) {
    assertEquals(stored.computeIfAbsent(sequence, any -> id), id, "a sequence has two messages");
    assertEquals(
        sequences.computeIfAbsent(id, any -> sequence), sequence, "a message is stored twice");
  }

  void assertIdsKnownTo(SimulatedServer server) {
    Stream stream = server.stream().orElseThrow();
    sequences.forEach(
        (id, sequence) ->
            assertEquals(
                sequence,
                stream.ids().window().find(id.getBytes(UTF_8), 0, id.length()),
                id + " at " + server.name()));
  }

  /** Reads the last value of a key, which must not be older than the last acknowledged one. */
  void get() {
    int key = world.random.nextInt(KEYS);
    long least = lastOfKey[key];
    request(
        "$JS.API.DIRECT.GET.S.s." + key,
        "",
        "",
        answer -> {
          if (HeaderBlock.of(answer).startsWith("NATS/1.0 500")) {
            return; // the disk has failed, and the answer says nothing about the key
          }
          String sequence = HeaderBlock.value(HeaderBlock.of(answer), "Nats-Sequence");
          assertTrue((sequence == null ? 0 : Long.parseLong(sequence)) >= least, "a stale read");
        });
  }

  void pull() {
    String subject = "$JS.API.CONSUMER.MSG.NEXT.S.C";
    world.publish(
        this,
        subject,
        Message.of(
            subject, "worker", null, "{\"batch\":20,\"expires\":500000000}".getBytes(UTF_8)));
  }

  private void work(Message message) {
    if (message.replyLength() > 0) {
      long sequence = Long.parseLong(message.reply().split("\\.", -1)[5]);
      see(sequence, new String(message.payload(), UTF_8));
      assertFalse(
          confirmed.contains(sequence),
          "a message comes again after its acknowledgement was confirmed");
      boolean isFirst = Long.parseLong(message.reply().split("\\.", -1)[4]) == 1;
      assertTrue(delivered.add(sequence) || !isFirst, "a second delivery counts as the first");
      request(message.reply(), "", "+ACK", answer -> confirmed.add(sequence));
    }
  }
}
