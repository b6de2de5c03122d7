package io.natrium.jetstream.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.host.Coverage.Event;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/** Publishes and reads, and notes what contradicts a PubAck. Owner: the thread of the test. */
@NullMarked
final class AckedMessages {

  /** After a loss, several messages may have been acknowledged with one sequence. */
  record Ack(long sequence, String payload) {
    boolean isIn(Map<Long, String> messages) {
      return payload.equals(messages.get(sequence));
    }
  }

  private final SimulatedWorld world;
  private final SimulatedClients clients;
  private final List<Ack> acks = new ArrayList<>();
  private final List<String> staleReads = new ArrayList<>();
  private long highest;
  private int published;
  private int round;

  AckedMessages(SimulatedWorld world) {
    this.world = world;
    clients = new SimulatedClients(world);
  }

  /** Makes a request at random, without waiting for its answer. */
  void step(SimulatedServer through) {
    switch (world.random.nextInt(8)) {
      case 0 -> LeaderReads.info(through.host.cluster, read("a stream info"));
      case 1 -> LeaderReads.get(through.host.cluster, read("a get"));
      case 2 -> directGet(read("a direct get"));
      default -> publish();
    }
  }

  void publish() {
    String payload = "m" + published++;
    clients.request(
        "s.0",
        "Nats-Msg-Id: " + payload,
        payload,
        answer -> {
          JsonObject ack = JsonObject.read(new String(answer.payload(), UTF_8));
          if (!ack.has("error")) {
            world.note(payload + " is acknowledged as " + ack.number("seq"));
            acks.add(new Ack(ack.number("seq"), payload));
            highest = Math.max(highest, ack.number("seq"));
          }
        });
  }

  private void directGet(LongConsumer last) {
    clients.request(
        "$JS.API.DIRECT.GET.S.s.0",
        "",
        "",
        answer -> {
          String sequence = HeaderBlock.value(HeaderBlock.of(answer), "Nats-Sequence");
          last.accept(sequence == null ? 0 : Long.parseLong(sequence));
        });
  }

  private LongConsumer read(String kind) {
    long least = highest;
    int askedIn = round;
    return last -> {
      world.coverage.add(Event.READ_CHECKED);
      if (last < least && askedIn == round) {
        String line = kind + " misses a PubAck: " + last + " after " + least;
        world.note(line);
        staleReads.add(line);
      }
    };
  }

  List<Ack> all() {
    return acks;
  }

  /** A PubAck whose sequence an earlier one had, for another message. */
  Optional<Ack> reused() {
    Map<Long, String> first = new HashMap<>();
    return acks.stream()
        .filter(
            ack ->
                !first.computeIfAbsent(ack.sequence(), any -> ack.payload()).equals(ack.payload()))
        .findFirst();
  }

  List<String> staleReads() {
    return staleReads;
  }

  List<Ack> missingFrom(Map<Long, String> served) {
    return acks.stream().filter(ack -> !ack.isIn(served)).toList();
  }

  /** Accepts the losses so far. */
  void continueFrom(Map<Long, String> served) {
    acks.removeIf(ack -> !ack.isIn(served));
    highest = acks.stream().mapToLong(Ack::sequence).max().orElse(0);
    staleReads.clear();
    round++;
  }
}
