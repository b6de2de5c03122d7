package io.natrium.jetstream.server.meta;

import static io.natrium.jetstream.server.meta.ClusterApi.code;
import static io.natrium.jetstream.server.meta.ClusterApi.ok;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that never repeat a request do not notice a planned change of leader. */
@Tag("slow")
class PlannedTransferTest {

  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private static ClusterApi api;
  private static InternalClient client;

  @BeforeAll
  static void start() {
    api =
        ClusterApi.start(3, number -> "server_tags: [n" + number + "]\njetstream { balance: off }");
    client = api.cluster().server(0).server().client();
  }

  @AfterAll
  static void stop() {
    api.close();
  }

  private static Message request(String subject, String headers, String body) {
    byte[] block =
        headers.isEmpty() ? null : ("NATS/1.0\r\n" + headers + "\r\n\r\n").getBytes(UTF_8);
    Message answer =
        client
            .request(Message.of(subject, null, block, body.getBytes(UTF_8)), PATIENCE)
            .toCompletableFuture()
            .join();
    assertFalse(
        HeaderBlock.of(answer).startsWith("NATS/1.0 "), subject + " got " + HeaderBlock.of(answer));
    return answer;
  }

  private static JsonObject json(Message answer) {
    return ok(JsonObject.read(new String(answer.payload(), UTF_8)));
  }

  private static void leadAt(int server, String stream) {
    Await.until(
        "the replicas are current",
        () ->
            api.info(0, stream).object("cluster").objects("replicas").stream()
                .allMatch(each -> each.flag("current")));
    if (api.settled(0, stream).get(0) != server) {
      ok(
          api.ask(
              0,
              "STREAM.LEADER.STEPDOWN." + stream,
              "{'placement':{'preferred':'test-" + server + "'}}"));
    }
  }

  /** Publishes, gets, acknowledges and changes a consumer, each on its own thread. */
  private static void underLoad(String stream, Runnable change) {
    ok(api.create(0, stream, "'num_replicas':3,'allow_direct':true"));
    ok(api.durable(stream, "C", ""));
    json(request(stream, "", "first"));
    CompletableFuture<String> delivery = new CompletableFuture<>();
    client.subscribe("worker." + stream, null, message -> delivery.complete(message.reply()));
    client.publish(
        Message.of(
            "$JS.API.CONSUMER.MSG.NEXT." + stream + ".C", "worker." + stream, null, new byte[0]));
    String ack = delivery.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    AtomicLong last = new AtomicLong(1);
    List<Runnable> steps =
        List.of(
            () ->
                assertEquals(last.incrementAndGet(), json(request(stream, "", "x")).number("seq")),
            () -> request("$JS.API.DIRECT.GET." + stream, "", "{\"seq\":1}"),
            () -> request(ack, "", "+WPI"),
            () -> json(request("$JS.API.CONSUMER.PAUSE." + stream + ".C", "", "")));
    ExecutorService threads = Executors.newCachedThreadPool();
    List<CompletableFuture<Void>> loads =
        steps.stream()
            .map(
                step ->
                    CompletableFuture.runAsync(
                        () -> {
                          while (!threads.isShutdown()) {
                            step.run();
                            LockSupport.parkNanos(1_000_000);
                          }
                        },
                        threads))
            .toList();
    try {
      change.run();
    } finally {
      threads.shutdown();
    }
    loads.forEach(CompletableFuture::join);
    assertEquals(last.get(), api.info(0, stream).object("state").number("messages"));
  }

  @Test
  void failsNoRequestInStepDownsAndAMove() {
    underLoad(
        "MOVED",
        () -> {
          List.of(0, 1, 2).forEach(server -> leadAt(server, "MOVED"));
          ok(api.update(0, "MOVED", "'num_replicas':1,'allow_direct':true"));
          api.awaitServers("MOVED", 2);
          ok(
              api.update(
                  0, "MOVED", "'num_replicas':1,'allow_direct':true,'placement':{'tags':['n0']}"));
          api.awaitServers("MOVED", 0);
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"cluster", "jetstream"})
  void failsNoRequestWhenTheLeaderReloads(String plugin) {
    int server = plugin.equals("cluster") ? 1 : 2;
    underLoad(
        plugin,
        () -> {
          leadAt(server, plugin);
          api.cluster().server(server).server().reloadPlugin(plugin, Duration.ofSeconds(4)).join();
          api.cluster().awaitConnected();
          api.cluster().awaitHealthy();
          assertNotEquals(server, api.settled(0, plugin).get(0));
        });
  }

  @Test
  void carriesOpenBatchesOver() throws InterruptedException {
    ok(api.create(0, "BATCH", "'num_replicas':3,'allow_atomic':true,'allow_batched':true"));
    BlockingQueue<Message> answers = new LinkedBlockingQueue<>();
    client.subscribe("fast.>", null, answer -> answers.add(answer.copy()));
    client.publish(Message.of("BATCH", "fast.id.10.fail.1.0.$FI", null, new byte[0]));
    assertEquals("ack", json(answers.poll(20, TimeUnit.SECONDS)).text("type"));
    request("BATCH", "Nats-Batch-Id: a\r\nNats-Batch-Sequence: 1", "");

    ok(api.ask(0, "STREAM.LEADER.STEPDOWN.BATCH", ""));

    assertEquals(
        3,
        json(request(
                "BATCH", "Nats-Batch-Id: a\r\nNats-Batch-Sequence: 2\r\nNats-Batch-Commit: 1", ""))
            .number("seq"));
    client.publish(Message.of("BATCH", "fast.id.10.fail.2.2.$FI", null, new byte[0]));
    assertEquals(2, json(answers.poll(20, TimeUnit.SECONDS)).number("count"));
  }

  @Test
  void balancesNoReplicaAgainstItsPlacement() {
    ok(api.create(0, "TAGGED", "'placement':{'tags':['n0']}"));
    String move = "{'account':'$G','stream':'TAGGED','begin':true,'from':'test-0','to':'%s'}";
    Await.until(
        "the move is rejected",
        () -> code(api.system(0, "BALANCE.MOVE", move.formatted("test-1"))) == 10005);
    assertEquals(10003, code(api.system(0, "BALANCE.MOVE", move.formatted(""))));
    assertEquals(List.of(0), api.settled(0, "TAGGED"));
  }
}
