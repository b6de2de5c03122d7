package io.natrium.jetstream.server.meta;

import static io.natrium.jetstream.server.meta.ClusterApi.ok;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import io.natrium.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whatever clients send while the plugin is away gets the answer that it would have got without
 * that.
 */
@Timeout(120)
@Tag("slow")
class ReloadPauseTest {

  @TempDir Path directory;

  /** Runs a task between the stop and the next start. */
  private static final class Delayed implements ServerPlugin {
    private final JetStreamPlugin real = new JetStreamPlugin();
    private volatile Runnable meanwhile = () -> {};

    @Override
    public void declare(Declaration declaration) {
      real.declare(declaration);
    }

    @Override
    public void start(PluginContext context) throws IOException {
      meanwhile.run();
      real.start(context);
    }

    @Override
    public void beforeDrain(DrainReason reason, Duration grace) {
      real.beforeDrain(reason, grace);
    }

    @Override
    public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
      return real.drain(reason, grace);
    }

    @Override
    public void stop() {
      real.stop();
    }
  }

  /** Uses one stream, and repeats nothing. JSON is written with single quotes. */
  private static final class User {
    private final InternalClient client;
    private final String stream;
    private final Map<String, List<Message>> answers = new ConcurrentHashMap<>();
    private int rounds;

    User(InternalClient client, String stream, String fields) {
      this.client = client;
      this.stream = stream;
      ok(
          ask(
              "$JS.API.STREAM.CREATE." + stream,
              "{'name':'" + stream + "','allow_direct':true,'allow_atomic':true," + fields + "}"));
    }

    String inbox(String name) {
      String inbox = "to." + stream + "." + name;
      answers.computeIfAbsent(
          name,
          any -> {
            List<Message> all = new CopyOnWriteArrayList<>();
            client.subscribe(inbox, null, got -> all.add(got.copy()));
            return all;
          });
      return inbox;
    }

    void send(String name, String subject, String headers, String body) {
      byte[] block =
          headers.isEmpty() ? null : ("NATS/1.0\r\n" + headers + "\r\n\r\n").getBytes(UTF_8);
      assertEquals(
          PublishResult.DELIVERED,
          client.publish(
              Message.of(subject, inbox(name), block, body.replace('\'', '"').getBytes(UTF_8))),
          subject);
    }

    List<Message> got(String name, int count) {
      Await.until(
          stream + " has " + count + " answers to " + name,
          () -> answers.get(name).size() >= count);
      assertEquals(count, answers.get(name).size(), stream + " " + name);
      return answers.get(name);
    }

    Message got(String name) {
      return got(name, 1).get(0);
    }

    JsonObject ask(String subject, String body) {
      String name = "ask" + answers.size();
      send(name, subject, "", body);
      return json(got(name));
    }

    void consumer(String name, String fields) {
      ok(
          ask(
              "$JS.API.CONSUMER.CREATE." + stream + "." + name,
              "{'stream_name':'"
                  + stream
                  + "','config':{'name':'"
                  + name
                  + "','inactive_threshold':600000000000,"
                  + fields
                  + "}}"));
    }

    void pull(String name, String consumer, String body) {
      send(name, "$JS.API.CONSUMER.MSG.NEXT." + stream + "." + consumer, "", body);
    }

    User prepare() {
      consumer(
          "WATCH",
          "'mem_storage':true,'ack_policy':'none','deliver_subject':'" + inbox("watch") + "'");
      consumer("WORK", "'mem_storage':true,'ack_policy':'explicit','ack_wait':600000000000");
      send("first", stream, "Nats-Msg-Id: first", "1");
      ok(json(got("first")));
      got("watch");
      pull("job", "WORK", "");
      got("job");
      return this;
    }

    /** Sends one of each kind of request. */
    synchronized void round() {
      for (int i = 0; i < 3; i++) {
        send("publish", stream, "", "" + (2 + 3 * rounds + i));
      }
      send("again", stream, "Nats-Msg-Id: first", "1");
      send("get", "$JS.API.DIRECT.GET." + stream, "", "{'seq':1}");
      send("ack", got("job").reply(), "", "+ACK");
      send("info", "$JS.API.CONSUMER.INFO." + stream + ".WATCH", "", "");
      rounds++;
    }

    synchronized void check() {
      List<Long> all = LongStream.rangeClosed(1, 1 + 3L * rounds).boxed().toList();
      assertEquals(
          all.subList(1, all.size()),
          got("publish", 3 * rounds).stream().map(each -> ok(json(each)).number("seq")).toList(),
          stream);
      assertEquals(
          all,
          got("watch", all.size()).stream().map(each -> Long.valueOf(text(each))).toList(),
          stream);
      got("again", rounds).forEach(each -> assertTrue(json(each).flag("duplicate"), stream));
      got("get", rounds).forEach(each -> assertEquals("1", text(each), stream));
      got("ack", rounds).forEach(each -> assertEquals("", HeaderBlock.of(each), stream));
      got("info", rounds).forEach(each -> ok(json(each)));
      pull("next", "WORK", "");
      assertEquals("2", text(got("next")), stream);
    }
  }

  private static String text(Message message) {
    return new String(message.payload(), UTF_8);
  }

  private static JsonObject json(Message message) {
    assertTrue(
        message.payloadLength() > 0, () -> message.subject() + " " + HeaderBlock.of(message));
    return JsonObject.read(text(message));
  }

  private static CompletableFuture<Void> reload(NatsServer server) {
    return server
        .reloadPlugin("jetstream", Duration.ZERO)
        .thenAccept(
            result -> assertEquals(PluginResult.Outcome.DONE, result.outcome(), result.reason()));
  }

  private NatsServer alone(Delayed plugin) {
    return NatsServer.builder()
        .configText("jetstream { store_dir: '" + directory + "' }")
        .withoutListener()
        .plugin("jetstream", plugin)
        .build()
        .start();
  }

  private static void sleep(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    Await.until(time + " have passed", () -> System.nanoTime() - end >= 0);
  }

  @ParameterizedTest
  @CsvSource({"file, limits", "file, interest", "memory, limits", "memory, interest"})
  void shouldAnswerEverythingOnceOnOneServer(String storage, String retention) {
    Delayed plugin = new Delayed();
    try (NatsServer server = alone(plugin)) {
      User user =
          new User(
              server.client(), "S", "'storage':'" + storage + "','retention':'" + retention + "'");
      user.consumer("IDLE", "'mem_storage':true,'ack_policy':'explicit'");
      plugin.meanwhile = user.prepare()::round;
      reload(server).join();
      reload(server).join();
      user.check();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"file", "memory"})
  void shouldKeepBatchesAndPinsAndEndWaitingPulls(String storage) {
    Delayed plugin = new Delayed();
    try (NatsServer server = alone(plugin)) {
      User user = new User(server.client(), "S", "'storage':'" + storage + "'").prepare();
      user.consumer(
          "PIN",
          "'ack_policy':'explicit','priority_policy':'pinned_client','priority_groups':['G']");
      user.pull("pinned", "PIN", "{'batch':1,'group':'G'}");
      String pin = HeaderBlock.value(HeaderBlock.of(user.got("pinned")), "Nats-Pin-Id");
      user.pull("waiting", "WORK", "{'batch':1}");
      user.send("begin", "S", "Nats-Batch-Id: b\r\nNats-Batch-Sequence: 1", "2");
      plugin.meanwhile =
          () ->
              user.send(
                  "commit",
                  "S",
                  "Nats-Batch-Id: b\r\nNats-Batch-Sequence: 2\r\nNats-Batch-Commit: 1",
                  "3");

      reload(server).join();

      assertEquals(3, ok(json(user.got("commit"))).number("seq"));
      assertTrue(HeaderBlock.of(user.got("waiting")).contains("409 Leadership Change"));
      user.pull("still", "PIN", "{'batch':1,'group':'G','id':'" + pin + "'}");
      assertEquals("2", text(user.got("still")));
    }
  }

  @Test
  void shouldTakeAnAcknowledgementWhoseAckWaitEndsInThePause() {
    Delayed plugin = new Delayed();
    try (NatsServer server = alone(plugin)) {
      User user = new User(server.client(), "S", "'storage':'memory'").prepare();
      user.consumer(
          "PUSH",
          "'ack_policy':'explicit','ack_wait':300000000,'deliver_subject':'"
              + user.inbox("push")
              + "'");
      List<Message> deliveries = user.answers.get("push");
      Await.until("it is delivered", () -> !deliveries.isEmpty());
      plugin.meanwhile =
          () -> {
            user.send("ack", deliveries.get(0).reply(), "", "+ACK");
            deliveries.clear();
            sleep(Duration.ofMillis(400));
          };

      reload(server).join();

      ok(user.ask("S", "2"));
      Await.until("the next one is delivered", () -> !deliveries.isEmpty());
      assertEquals("2", text(deliveries.get(0)));
    }
  }

  @Test
  void shouldRefuseWhatHasWaitedAndKeepMemoryIfTheStartFails() {
    Delayed plugin = new Delayed();
    try (NatsServer server = alone(plugin)) {
      User user = new User(server.client(), "S", "'storage':'memory'").prepare();
      plugin.meanwhile =
          () -> {
            plugin.meanwhile = () -> {};
            user.send("refused", "S", "", "lost");
            user.send("refused", "$JS.API.INFO", "", "");
            throw new IllegalStateException("a bad build");
          };

      assertEquals(
          PluginResult.Outcome.FAILED,
          server.reloadPlugin("jetstream", Duration.ZERO).join().outcome());

      user.got("refused", 2)
          .forEach(each -> assertTrue(HeaderBlock.of(each).startsWith("NATS/1.0 503")));
      reload(server).join();
      user.round();
      user.check();
    }
  }

  /** Of two servers each is needed by every group, and stays away for longer than a lease. */
  @ParameterizedTest
  @CsvSource({"2, 3", "3, 0"})
  void shouldAnswerEverythingOnceWhenAllServersReload(int size, int secondsAway) {
    List<Delayed> plugins = IntStream.range(0, size).mapToObj(any -> new Delayed()).toList();
    ClusterUnderTest cluster = ClusterUnderTest.of(size, number -> "jetstream {}");
    IntStream.range(0, size)
        .forEach(i -> cluster.server(i).plugin("jetstream", () -> plugins.get(i)));
    try (ClusterApi api = new ClusterApi(cluster.start())) {
      Await.until(
          "all servers take streams",
          () -> !api.create(0, "READY", "'num_replicas':" + size).has("error"));
      InternalClient client = cluster.server(0).server().client();
      List<User> users = new ArrayList<>();
      for (int replicas = 1; replicas <= size; replicas++) {
        for (String storage : List.of("file", "memory")) {
          users.add(
              new User(
                      client,
                      storage + replicas,
                      "'storage':'" + storage + "','num_replicas':" + replicas)
                  .prepare());
        }
      }
      for (Delayed plugin : plugins) {
        String name = "NEW" + plugins.indexOf(plugin);
        plugin.meanwhile =
            () -> {
              sleep(Duration.ofSeconds(secondsAway));
              users.forEach(User::round);
              users
                  .get(0)
                  .send(
                      "create",
                      "$JS.API.STREAM.CREATE." + name,
                      "",
                      "{'name':'" + name + "','num_replicas':" + size + "}");
            };
      }

      IntStream.range(0, size)
          .mapToObj(i -> reload(cluster.server(i).server()))
          .toList()
          .forEach(CompletableFuture::join);

      users.forEach(User::check);
      users.get(0).got("create", size).forEach(each -> ok(json(each)));
    }
  }

  /** A new start has not heard the third server, and must still relay when it hands over. */
  @Test
  void shouldFailNoPublishWhileOneOfThreeServersIsDown() {
    try (ClusterApi api = ClusterApi.start(3, number -> "jetstream {}")) {
      Await.until(
          "all servers take streams",
          () -> !api.create(0, "READY", "'num_replicas':3").has("error"));
      User user = new User(api.cluster().server(0).server().client(), "S", "'num_replicas':3");
      api.cluster().server(2).stop();
      long last = api.publish(0, "S");
      for (int i = 0; i < 2; i++) {
        CompletableFuture<Void> reload = reload(api.cluster().server(i).server());
        while (!reload.isDone()) {
          assertEquals(++last, ok(user.ask("S", "x")).number("seq"));
        }
        reload.join();
      }
      assertEquals(++last, ok(user.ask("S", "x")).number("seq"));
    }
  }

  @Test
  void shouldKeepReplicasInMemoryWhileNoServerRunsThePlugin() {
    List<Delayed> plugins = List.of(new Delayed(), new Delayed());
    ClusterUnderTest cluster = ClusterUnderTest.of(2, number -> "jetstream {}");
    IntStream.range(0, 2).forEach(i -> cluster.server(i).plugin("jetstream", () -> plugins.get(i)));
    try (ClusterApi api = new ClusterApi(cluster.start())) {
      Await.until(
          "it is created",
          () -> !api.create(0, "S", "'storage':'memory','num_replicas':2").has("error"));
      assertEquals(1, api.publish(0, "S"));
      for (int i = 0; i < 2; i++) {
        plugins.get(i).meanwhile =
            () -> {
              throw new IllegalStateException("a bad build");
            };
        assertEquals(
            PluginResult.Outcome.FAILED,
            cluster.server(i).server().reloadPlugin("jetstream", Duration.ZERO).join().outcome());
      }

      for (int i = 0; i < 2; i++) {
        plugins.get(i).meanwhile = () -> {};
        reload(cluster.server(i).server()).join();
      }

      assertEquals(2, api.publish(0, "S"));
    }
  }
}
