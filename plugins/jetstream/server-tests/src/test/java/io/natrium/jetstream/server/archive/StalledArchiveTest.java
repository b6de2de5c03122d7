package io.natrium.jetstream.server.archive;

import static io.natrium.jetstream.server.archive.ArchivedStream.EVERYTHING;
import static io.natrium.jetstream.server.archive.ArchivedStream.await;
import static io.natrium.jetstream.server.archive.ArchivedStream.code;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.server.archive.MemoryArchive.Fate;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.junit.ServerUnderTest;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.store.Archive;
import io.natrium.spi.store.Archives;
import io.nats.client.Connection;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** While an archive hangs, only the requests that need one of its messages wait. */
@Timeout(120)
@Tag("slow")
class StalledArchiveTest {
  private static final String LOCAL = "'natrium.archive':'cold','natrium.local_age':'24h'";
  private static final String COUNTERS =
      ",'allow_msg_counter':true,'allow_atomic':true,'allow_batched':true";
  private static final String DIRECT = "$JS.API.DIRECT.GET.S";
  private static final String GET = "$JS.API.STREAM.MSG.GET.S";

  private final MemoryArchive cold = new MemoryArchive();
  private final MemoryArchive warm = new MemoryArchive();

  /** All answers by their reply subjects. */
  private final Map<String, BlockingQueue<Message>> answers = new ConcurrentHashMap<>();

  private ServerUnderTest server;
  private AutoCloseable servers;
  private ArchivedStream stream;
  private Connection client;
  private int sent;

  private ServerPlugin archives() {
    return new ServerPlugin() {
      @Override
      public void declare(Declaration declaration) {
        declaration.provides(Archives.class);
      }

      @Override
      public void start(PluginContext context) {
        context.publish(
            Archives.class,
            name ->
                Optional.of(
                    new Archive(
                        name.equals("cold") ? cold : warm,
                        Map.of("*", -1L),
                        16 << 10,
                        Duration.ofMillis(20),
                        Duration.ofMinutes(1))));
      }
    };
  }

  private void start() throws Exception {
    server = ServerUnderTest.with("").withJetStream().plugin("archives", this::archives).start();
    servers = server;
    stream = new ArchivedStream(server.url());
    listen();
  }

  private void listen() throws Exception {
    client = stream.client();
    client.createDispatcher(answer -> answersTo(answer.getSubject()).add(answer)).subscribe("r.>");
  }

  @AfterEach
  void stop() throws Exception {
    try {
      stream.api("INFO", "");
      answers.forEach((reply, left) -> assertNull(left.peek(), "another answer to " + reply));
    } finally {
      stream.close();
      servers.close();
    }
  }

  private BlockingQueue<Message> answersTo(String reply) {
    return answers.computeIfAbsent(reply, any -> new LinkedBlockingQueue<>());
  }

  /** Sends a request with pairs of header names and values, and returns its reply subject. */
  private String sendAs(String reply, String subject, String body, String... pairs) {
    Headers headers = new Headers();
    for (int at = 0; at < pairs.length; at += 2) {
      headers.put(pairs[at], pairs[at + 1]);
    }
    client.publish(subject, reply, headers, body.getBytes(UTF_8));
    return reply;
  }

  private String send(String subject, String body, String... pairs) {
    return sendAs("r." + ++sent, subject, body, pairs);
  }

  private String get(String subject, long sequence) {
    return send(subject, "{\"seq\":" + sequence + "}");
  }

  private String add(String subject, int amount) {
    return send(subject, "", "Nats-Incr", "+" + amount);
  }

  private Message answer(String reply) throws InterruptedException {
    Message answer = answersTo(reply).poll(20, TimeUnit.SECONDS);
    assertNotNull(answer, "an answer to " + reply);
    return answer;
  }

  private JsonObject json(String reply) throws InterruptedException {
    return JsonObject.read(new String(answer(reply).getData(), UTF_8));
  }

  private long sequence(String reply) throws InterruptedException {
    return Long.parseLong(answer(reply).getHeaders().getFirst("Nats-Sequence"));
  }

  /** Waits until all is archived, and keeps later messages local. */
  private void archive(String more) throws Exception {
    stream.update(EVERYTHING, more);
    await(
        "the uploads",
        () -> stream.archive().number("remote_bytes") == stream.state().number("bytes"));
    stream.update(LOCAL, more);
  }

  private void hang() {
    cold.fates = (verb, name) -> name.contains("chunk") ? Fate.HANGS : Fate.SUCCEEDS;
  }

  /** Restarts, so that no message is cached and no counter is known. */
  private void restartAndHang() throws Exception {
    server.restart();
    listen();
    hang();
  }

  private void startWithOldCounter() throws Exception {
    start();
    stream.create(LOCAL, COUNTERS);
    answer(add("s.old", 1));
    archive(COUNTERS);
    answer(add("s.local", 1));
    restartAndHang();
  }

  @Test
  void answersOtherGetsAndRequestsBehindManyThatHang() throws Exception {
    start();
    stream.api(
        "STREAM.CREATE.W", "{'name':'W','metadata':{" + EVERYTHING.replace("cold", "warm") + "}}");
    answer(send("W", "warm"));
    stream.create(LOCAL, "");
    stream.publish(150, 9_000);
    archive("");
    stream.publish(1, 10);
    await(
        "the other upload",
        () ->
            stream.api("STREAM.INFO.W", "").object("state").object("archive").number("chunks")
                == 1);
    restartAndHang();
    JetStreamSubscription consumer = stream.subscribe("S", "s.>");
    consumer.pull(1);
    List<String> direct = new ArrayList<>();
    List<String> api = new ArrayList<>();
    for (int at = 0; at < 1200; at++) {
      api.add(get(GET, 1 + at % 150));
    }
    for (int at = 0; at < 150; at++) {
      direct.add(get(DIRECT, 1 + at));
    }
    String batch = send(DIRECT, "{\"seq\":150,\"batch\":2}");
    sendAs(direct.get(0), DIRECT, "{\"seq\":151}");

    assertEquals(151, sequence(get(DIRECT, 151)));
    assertEquals(151, json(get(GET, 151)).object("message").number("seq"));
    assertEquals(1, json(get("$JS.API.STREAM.MSG.GET.W", 1)).object("message").number("seq"));
    assertEquals(151, json(send("$JS.API.STREAM.INFO.S", "")).object("state").number("messages"));
    assertEquals(151, consumer.getConsumerInfo().getNumPending());

    cold.resume();
    for (int at = 0; at < api.size(); at++) {
      assertEquals(1 + at % 150, json(api.get(at)).object("message").number("seq"));
    }
    for (int at = 0; at < direct.size(); at++) {
      assertEquals(1 + at, sequence(direct.get(at)));
    }
    assertEquals(151, sequence(direct.get(0)), "one reply subject keeps its order");
    assertEquals(List.of(150L, 151L), List.of(sequence(batch), sequence(batch)));
    assertEquals(204, answer(batch).getStatus().getCode());
  }

  @Test
  void keepsTheOrderOfEachCounterAndBatchWhileOthersGoOn() throws Exception {
    startWithOldCounter();
    String first = add("s.old", 10);
    String second = add("s.old", 100);
    answer(
        send("s.old", "", "Nats-Incr", "+1000", "Nats-Batch-Id", "a", "Nats-Batch-Sequence", "1"));
    String commit =
        send(
            "s.atomic",
            "",
            "Nats-Incr",
            "+1",
            "Nats-Batch-Id",
            "a",
            "Nats-Batch-Sequence",
            "2",
            "Nats-Batch-Commit",
            "1");
    String behindCommit = add("s.atomic", 10);
    String fastStart = sendAs("r.f.10.fail.1.0.$FI", "s.old", "", "Nats-Incr", "+10000");
    String fastEnd = sendAs("r.f.10.fail.2.2.$FI", "s.fast", "", "Nats-Incr", "+1");

    assertEquals("1", json(add("s.new", 1)).text("val"));
    assertEquals("2", json(add("s.local", 1)).text("val"));
    assertEquals(4, stream.state().number("messages"));

    cold.resume();
    assertEquals("11", json(first).text("val"));
    assertEquals("111", json(second).text("val"));
    assertEquals(8, json(commit).number("seq"));
    assertEquals("11", json(behindCommit).text("val"));
    assertEquals("ack", json(fastStart).text("type"));
    assertEquals(2, json(fastEnd).number("count"));
    assertEquals("11112", json(add("s.old", 1)).text("val"));
  }

  @Test
  void keepsAnExpectedSequenceBehindTheEarlierPublishesOfItsClient() throws Exception {
    start();
    String schedules = ",'allow_msg_schedules':true";
    stream.create(LOCAL, schedules);
    assertEquals(
        0,
        code(
            json(
                send(
                    "s.timer",
                    "",
                    "Nats-Schedule",
                    "@every 24h",
                    "Nats-Schedule-Target",
                    "s.due"))));
    archive(schedules);
    hang();
    String cancel = send("s.end", "", "Nats-Scheduler", "s.timer", "Nats-Schedule-Next", "purge");
    String guarded = send("s.a", "", "Nats-Expected-Last-Sequence", "3");
    String later = send("s.b", "");

    assertEquals(
        2, json(sendAs("r.other.1", "s.c", "", "Nats-Expected-Last-Sequence", "1")).number("seq"));

    cold.resume();
    assertEquals(3, json(cancel).number("seq"));
    assertEquals(4, json(guarded).number("seq"));
    assertEquals(5, json(later).number("seq"));
  }

  @Test
  void boundsWhatWaitsAndAnswersItWhenTheStreamIsDeleted() throws Exception {
    startWithOldCounter();
    String api = get(GET, 1);
    List<String> adds = new ArrayList<>(List.of(add("s.old", 1)));
    assertEquals("2", json(add("s.local", 1)).text("val"));
    List<String> gets = new ArrayList<>();
    String padding = "x".repeat(30_000);
    for (int at = 0; at < 300; at++) {
      gets.add(send(DIRECT + ".s.old", "", "Padding", padding));
      adds.add(send("s.old", "", "Nats-Incr", "+1", "Padding", padding));
    }

    assertEquals("3", json(add("s.local", 1)).text("val"));
    assertEquals(2, sequence(get(DIRECT, 2)));

    assertTrue(stream.api("STREAM.DELETE.S", "").flag("success"));
    assertEquals(10059, code(json(api)));
    assertEquals(Set.of(429L, 503L), errors(gets));
    assertEquals(Set.of(429L, 10059L), errors(adds));
  }

  @Test
  void takesPublishesWhileASourceWaitsForACounter() throws Exception {
    startWithOldCounter();
    stream.api("STREAM.CREATE.O", "{'name':'O','allow_msg_counter':true}");
    answer(add("O", 10));
    answer(add("O", 100));
    stream.update(
        LOCAL,
        COUNTERS + ",'sources':[{'name':'O','subject_transforms':[{'src':'O','dest':'s.old'}]}]");
    await("the read of the source", () -> !cold.hanging.isEmpty());

    assertEquals(3, json(add("s.local", 1)).number("seq"));

    cold.resume();
    await("the copies", () -> stream.state().number("messages") == 5);
    assertEquals("112", json(add("s.old", 1)).text("val"));
  }

  @Test
  @Tag("long")
  void goesOnBehindMorePublishesWithoutAReplyThanCanWait() throws Exception {
    startWithOldCounter();
    for (int at = 0; at < 600; at++) {
      sendAs(null, "s.old", "", "Nats-Incr", "+1", "Padding", "x".repeat(30_000));
    }

    assertEquals("2", json(add("s.local", 1)).text("val"));

    cold.resume();
    await("those that have waited", () -> stream.state().number("messages") > 3);
    long total = Long.parseLong(json(add("s.old", 0)).text("val"));
    assertTrue(total > 1 && total < 601, "total " + total);
  }

  private Set<Long> errors(List<String> replies) throws InterruptedException {
    Set<Long> codes = new HashSet<>();
    for (String reply : replies) {
      Message answer = answer(reply);
      codes.add(
          answer.isStatusMessage()
              ? answer.getStatus().getCode()
              : code(JsonObject.read(new String(answer.getData(), UTF_8))));
    }
    return codes;
  }

  @Test
  void goesOnInAClusterAndAnswersWhatWaitsWhenTheLeaderChanges() throws Exception {
    ClusterUnderTest cluster = ClusterUnderTest.of(3, "");
    for (int at = 0; at < 3; at++) {
      cluster.server(at).withJetStream().plugin("archives", this::archives);
    }
    servers = cluster.start();
    stream = new ArchivedStream(cluster.server(0).url());
    listen();
    String more = COUNTERS + ",'num_replicas':3";
    stream.create(LOCAL, more);
    assertEquals("1", json(add("s.old", 1)).text("val"));
    archive(more);
    changeLeader(); // the next one does not know the counter
    hang();
    List<String> waiting = List.of(add("s.old", 1), add("s.old", 1), get(DIRECT, 1));
    List<String> api = new ArrayList<>();
    for (int at = 0; at < 300; at++) {
      api.add(get(GET, 1));
    }

    assertEquals(2, json(add("s.new", 1)).number("seq"));
    assertEquals(2, sequence(get(DIRECT, 2)));
    assertEquals(2, json(get(GET, 2)).object("message").number("seq"));

    changeLeader();
    cold.resume();
    assertEquals("2", json(waiting.get(0)).text("val"));
    assertEquals("3", json(waiting.get(1)).text("val"));
    assertEquals(1, sequence(waiting.get(2)));
    Set<Long> errors = errors(api);
    assertTrue(Set.of(0L, 10008L, 10051L).containsAll(errors), errors::toString);
    assertEquals("4", json(add("s.old", 1)).text("val"));
  }

  private String leader() throws Exception {
    return stream.api("STREAM.INFO.S", "").object("cluster").text("leader");
  }

  private void changeLeader() throws Exception {
    String former = leader();
    stream.api("STREAM.LEADER.STEPDOWN.S", "");
    await("another leader", () -> !List.of("", former).contains(leader()));
    await(
        "its subscriptions",
        () ->
            answer(get(DIRECT, 99)).getStatus().getCode() == 404
                && !answer(send("s.probe", "")).isStatusMessage());
  }
}
