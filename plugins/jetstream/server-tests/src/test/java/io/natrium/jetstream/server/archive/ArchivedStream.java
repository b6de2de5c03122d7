package io.natrium.jetstream.server.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A client of the stream {@code S}, with a model of what that must have. */
final class ArchivedStream implements AutoCloseable {
  static final String EVERYTHING = "'natrium.archive':'cold','natrium.local_bytes':'0'";

  /** The subject and the payload of each message, with a blank between them. */
  final NavigableMap<Long, String> model = new TreeMap<>();

  private final String run = UUID.randomUUID().toString();
  private final Options options;
  private Connection connection;
  private int published;

  ArchivedStream(String... urls) throws Exception {
    options =
        Options.builder()
            .servers(urls)
            .noReconnect()
            .requestCleanupInterval(Duration.ofMillis(100))
            .errorListener(new ErrorListener() {})
            .build();
    connection = Nats.connect(options);
  }

  /** A connection that has just answered a ping. */
  Connection client() throws Exception {
    try {
      connection.flush(Duration.ofSeconds(5));
    } catch (TimeoutException closed) {
      connection.close();
      connection = Nats.connect(options);
    }
    return connection;
  }

  static void await(String what, Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (!condition.call()) {
      assertTrue(System.nanoTime() < end, what);
      Thread.sleep(10);
    }
  }

  /** Asks again while there is no leader. */
  JsonObject api(String subject, String body) throws Exception {
    JsonObject[] answer = new JsonObject[1];
    byte[] json = body.replace('\'', '"').getBytes(UTF_8);
    await(
        "an answer to " + subject,
        () -> {
          Message reply = client().request("$JS.API." + subject, json, Duration.ofSeconds(5));
          answer[0] = reply == null ? null : JsonObject.read(new String(reply.getData(), UTF_8));
          return answer[0] != null && code(answer[0]) != 10008;
        });
    return answer[0];
  }

  static long code(JsonObject answer) {
    return answer.object("error").number("err_code");
  }

  JsonObject configure(String verb, String metadata, String more) throws Exception {
    String fields = "'name':'S','subjects':['s.>'],'allow_direct':true" + more;
    return api("STREAM." + verb + ".S", "{" + fields + ",'metadata':{" + metadata + "}}");
  }

  void create(String metadata, String more) throws Exception {
    assertEquals(Map.of(), configure("CREATE", metadata, more).object("error").members());
  }

  void update(String metadata, String more) throws Exception {
    assertEquals(Map.of(), configure("UPDATE", metadata, more).object("error").members());
  }

  JsonObject state() throws Exception {
    return api("STREAM.INFO.S", "").object("state");
  }

  JsonObject archive() throws Exception {
    return state().object("archive");
  }

  /** Publishes until all are acknowledged, each to one of five subjects. */
  void publish(int count, int size) throws Exception {
    TreeSet<Integer> open = new TreeSet<>();
    while (open.size() < count) {
      open.add(++published);
    }
    await(
        "acknowledgements",
        () -> {
          client();
          Map<Integer, CompletableFuture<Message>> sent = new TreeMap<>();
          open.stream().limit(1000).forEach(number -> sent.put(number, send(number, size)));
          for (int number : sent.keySet()) {
            JsonObject ack = ack(sent.get(number));
            if (ack.has("seq") && !ack.has("error")) {
              model.put(ack.number("seq"), subject(number) + " " + payload(number, size));
              open.remove(number);
            }
          }
          return open.isEmpty();
        });
  }

  private static JsonObject ack(CompletableFuture<Message> reply) throws InterruptedException {
    try {
      return JsonObject.read(new String(reply.get().getData(), UTF_8));
    } catch (ExecutionException | CancellationException unanswered) {
      return new JsonObject(Map.of());
    }
  }

  private CompletableFuture<Message> send(int number, int size) {
    return connection.requestWithTimeout(
        subject(number),
        new Headers().put("Nats-Msg-Id", run + number),
        payload(number, size).getBytes(UTF_8),
        Duration.ofSeconds(2));
  }

  private static String subject(int number) {
    return "s." + number % 5;
  }

  private static String payload(int number, int size) {
    return "<" + number + ">" + "x".repeat(size);
  }

  JsonObject get(long sequence) throws Exception {
    return api("STREAM.MSG.GET.S", "{'seq':" + sequence + "}");
  }

  void assertGets(long sequence) throws Exception {
    JsonObject message = get(sequence).object("message");
    String payload = new String(Base64.getDecoder().decode(message.text("data")), UTF_8);
    assertEquals(model.get(sequence), message.text("subject") + " " + payload);
  }

  void delete(long sequence, boolean erase) throws Exception {
    api("STREAM.MSG.DELETE.S", "{'seq':" + sequence + ",'no_erase':" + !erase + "}");
    model.remove(sequence);
  }

  /** Stores a message that the model does not get, at least once. */
  void publishToErase(String subject, String payload) throws Exception {
    await(
        "an acknowledgement",
        () -> {
          Message reply = client().request(subject, payload.getBytes(UTF_8), Duration.ofSeconds(5));
          return reply != null && !JsonObject.read(new String(reply.getData(), UTF_8)).has("error");
        });
  }

  /** Erases subjects that the model does not have. */
  void eraseBySubject(String filter) throws Exception {
    String request = "{'filters':['" + filter + "'],'id':'" + "0".repeat(32) + "'}";
    String ticket = api("STREAM.ERASE.PREPARE.S", request).text("ticket");
    assertTrue(api("STREAM.PURGE.S", "{'seq':1,'erasure':'" + ticket + "'}").flag("success"));
  }

  /** How far each replica is with the last erasure, in the order of the servers. */
  List<String> erasureStates() throws Exception {
    return api("STREAM.ERASE.STATUS.S", "").objects("replicas").stream()
        .map(replica -> replica.text("state"))
        .toList();
  }

  void purgeBefore(long sequence) throws Exception {
    assertTrue(api("STREAM.PURGE.S", "{'seq':" + sequence + "}").flag("success"));
    model.headMap(sequence).clear();
  }

  JetStreamSubscription subscribe(String stream, String filter) throws Exception {
    ConsumerConfiguration config =
        ConsumerConfiguration.builder().ackPolicy(AckPolicy.None).filterSubject(filter).build();
    return client()
        .jetStream()
        .subscribe(
            null, PullSubscribeOptions.builder().stream(stream).configuration(config).build());
  }

  /** Checks that a consumer gets exactly the messages of the model that begin with a text. */
  void assertDelivers(JetStreamSubscription consumer, String start) throws Exception {
    List<String> expected = new ArrayList<>();
    model.forEach((sequence, text) -> expected.add(text.startsWith(start) ? sequence + text : ""));
    expected.removeIf(String::isEmpty);
    int[] got = {0};
    await(
        "all messages",
        () -> {
          int left = Math.min(5000, expected.size() - got[0]);
          for (Message each : left == 0 ? List.<Message>of() : consumer.fetch(left, 2000)) {
            String text = each.getSubject() + " " + new String(each.getData(), UTF_8);
            assertEquals(expected.get(got[0]++), each.metaData().streamSequence() + text);
          }
          return got[0] == expected.size();
        });
    assertEquals(0, consumer.getConsumerInfo().getNumPending());
    consumer.unsubscribe();
  }

  void assertWhole() throws Exception {
    assertEquals(model.size(), state().number("messages"));
    assertFalse(state().has("lost"));
    assertDelivers(subscribe("S", "s.>"), "");
    assertDelivers(subscribe("S", "s.3"), "s.3 ");
  }

  /** Waits until nothing is local, and the archive has one manifest and only the chunks in use. */
  void awaitArchived(MemoryArchive cold) throws Exception {
    await("no local bytes", () -> archive().has("name") && archive().number("local_bytes") == 0);
    await(
        "no orphans",
        () -> {
          JsonObject archive = archive();
          return cold.names("chunk").size() == archive.number("chunks")
              && cold.names("manifest").size() == 1
              && !archive.has("error");
        });
  }

  @Override
  public void close() throws InterruptedException {
    connection.close();
  }
}
