package io.natrium.jetstream.server.meta;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** Asks the servers of a cluster as a client does. JSON is written with single quotes. */
record ClusterApi(ClusterUnderTest cluster) implements AutoCloseable {

  static final String SHORT_TIMERS = "raft_heartbeat: \"300ms\"";
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int UNAVAILABLE = 10008;

  /** Starts servers whose tags are {@code n0}, {@code n1} and so on. */
  static ClusterApi start(int size) {
    return start(
        size, number -> "server_tags: [n" + number + "]\njetstream { " + SHORT_TIMERS + " }");
  }

  static ClusterApi start(int size, IntFunction<String> configs) {
    ClusterUnderTest cluster = ClusterUnderTest.of(size, configs);
    for (int i = 0; i < size; i++) {
      cluster.server(i).plugin("jetstream", JetStreamPlugin::new);
    }
    return new ClusterApi(cluster.start());
  }

  /** Sends a request, again while the cluster says that it has no leader. */
  JsonObject request(int server, String account, String subject, String headers, String body) {
    AtomicReference<JsonObject> answer = new AtomicReference<>();
    Message request =
        Message.of(
            subject,
            null,
            headers.isEmpty() ? null : headers.getBytes(UTF_8),
            body.replace('\'', '"').getBytes(UTF_8));
    try (InternalClient client = cluster.server(server).server().client(account)) {
      Await.until(
          subject + " is answered",
          () -> {
            answer.set(
                client
                    .request(request, headers.isEmpty() ? PATIENCE : Duration.ofMillis(500))
                    .handle(
                        (reply, failure) ->
                            failure == null
                                ? JsonObject.read(new String(reply.payload(), UTF_8))
                                : null)
                    .toCompletableFuture()
                    .join());
            return answer.get() != null && code(answer.get()) != UNAVAILABLE;
          });
    }
    return answer.get();
  }

  JsonObject ask(int server, String subject, String body) {
    return request(server, "$G", "$JS.API." + subject, "", body);
  }

  JsonObject system(int server, String subject, String body) {
    return request(server, "$SYS", "$JS.API." + subject, "", body);
  }

  /** Waits until a stream of the default account waits for a lost store, and gives that up. */
  void acceptLoss(String stream) {
    String scope = "{'account':'$G','stream':'" + stream + "'}";
    Await.until(
        stream + " waits", () -> !ok(system(0, "LOSS.ACCEPT", scope)).objects("waiting").isEmpty());
  }

  static long code(JsonObject answer) {
    return answer.object("error").number("err_code");
  }

  static JsonObject ok(JsonObject answer) {
    assertEquals(0, code(answer), answer::toString);
    return answer;
  }

  JsonObject create(int server, String stream, String fields) {
    return ask(server, "STREAM.CREATE." + stream, "{'name':'" + stream + "'," + fields + "}");
  }

  JsonObject update(int server, String stream, String fields) {
    return ask(server, "STREAM.UPDATE." + stream, "{'name':'" + stream + "'," + fields + "}");
  }

  JsonObject durable(String stream, String name, String fields) {
    return ask(
        0,
        "CONSUMER.CREATE." + stream + '.' + name,
        "{'stream_name':'"
            + stream
            + "','config':{'durable_name':'"
            + name
            + "','ack_policy':'explicit'"
            + (fields.isEmpty() ? "" : "," + fields)
            + "}}");
  }

  JsonObject info(int server, String stream) {
    return ask(server, "STREAM.INFO." + stream, "");
  }

  /** Stores one message and returns its sequence. */
  long publish(int server, String subject) {
    return ok(request(
            server,
            "$G",
            subject,
            "NATS/1.0\r\nNats-Msg-Id: " + UUID.randomUUID() + "\r\n\r\n",
            "x"))
        .number("seq");
  }

  /** The numbers of the servers of a stream once they no longer change, the leader first. */
  List<Integer> settled(int server, String stream) {
    AtomicReference<JsonObject> group = new AtomicReference<>();
    Await.until(
        stream + " is settled",
        () -> {
          group.set(info(server, stream).object("cluster"));
          return group.get().has("leader") && !group.get().has("desired");
        });
    return Stream.concat(
            Stream.of(group.get().text("leader")),
            group.get().objects("replicas").stream().map(each -> each.text("name")))
        .map(name -> Integer.parseInt(name.substring("test-".length())))
        .toList();
  }

  /** Waits for a change that the leader of the stream may not have heard of yet. */
  void awaitServers(String stream, Integer... servers) {
    Set<Integer> wanted = Set.of(servers);
    Await.until(stream + " is on " + wanted, () -> Set.copyOf(settled(0, stream)).equals(wanted));
  }

  JsonObject document(int server, String name) {
    return document(server, name, "");
  }

  JsonObject document(int server, String name, String options) {
    String id = cluster.server(server).server().identity().id();
    return request(server, "$SYS", "$SYS.REQ.SERVER." + id + '.' + name, "", options)
        .object("data");
  }

  @Override
  public void close() {
    cluster.close();
  }
}
