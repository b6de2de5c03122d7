package io.natrium.quotas.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.FakeClock;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.quotas.QuotasPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import io.natrium.testkit.Bystander;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The clock of the plugin stands still, so a budget has exactly the tokens of one second. */
class QuotasTest {

  private static final String REFUSE = "slow_for: \"0s\"";

  private final FakeClock clock = new FakeClock(Instant.EPOCH);
  private final List<RawClient> clients = new ArrayList<>();
  @TempDir private Path folder;
  private EmbeddedServer server;
  private String more = "";

  private Path write(String options, String limits) throws IOException {
    return Files.writeString(
        folder.resolve("server.conf"),
        """
        listen: "127.0.0.1:-1", system_account: SYS, authorization { timeout: 30 }
        accounts {
          A { users: [{user: ann, password: x}, {user: al, password: x}], jetstream: enabled
              imports: [{service: {account: C, subject: "c.>"}, to: "shared.>"}] }
          C { jetstream: enabled, exports: [{service: "c.>"}] }
          B { users: [{user: bob, password: x}] }
          SYS { users: [{user: sys, password: x}] }
        }
        plugins { quotas { %s, limits: [%s] } }
        %s
        """
            .formatted(options, limits, more));
  }

  private void start(String options, String limits) throws IOException {
    Path file = write(options, limits);
    server =
        EmbeddedServer.start(
            "",
            builder ->
                builder
                    .configFile(file)
                    .pluginWhenConfigured("jetstream", new JetStreamPlugin())
                    .pluginWhenConfigured("monitoring", new MonitoringPlugin())
                    .plugin("quotas", clock.drives(new QuotasPlugin())));
  }

  @AfterEach
  void close() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
    server.close();
  }

  private RawClient connect(String user) throws IOException {
    RawClient client = server.open();
    clients.add(client);
    client.handshake("{\"verbose\":false,\"user\":\"" + user + "\",\"pass\":\"x\"}");
    return client;
  }

  /** Sends equal messages of 10 bytes in one write; gives how many were not refused. */
  private static int passed(RawClient client, String subject, int count) throws IOException {
    client.send(("PUB " + subject + " 10\r\n0123456789\r\n").repeat(count));
    return count - client.flush().size();
  }

  private JsonObject ask(String account, String subject, String body) {
    try (InternalClient client = server.server().client(account)) {
      Message answer =
          client
              .request(subject, body.replace('\'', '"').getBytes(UTF_8), Duration.ofSeconds(30))
              .toCompletableFuture()
              .join();
      return JsonObject.read(new String(answer.payload(), UTF_8));
    }
  }

  private List<JsonObject> tenants() {
    return ask("SYS", "$SYS.REQ.SERVER.PING.QUOTAZ", "").object("data").objects("tenants");
  }

  @Test
  void slowsAPublisherInOrderAndThenTellsIt() throws IOException {
    start("slow_for: \"30ms\"", "{user: ann, messages_per_second: 100}");
    RawClient ann = connect("ann");
    ann.subscribe("a", "1");
    long began = System.nanoTime();
    for (int i = 0; i < 104; i++) {
      ann.publish("a", "" + i);
    }
    List<Frame> frames = ann.flush();
    assertTrue(System.nanoTime() - began >= Duration.ofMillis(10 + 20 + 30).toNanos());
    for (int i = 0; i < 103; i++) {
      assertEquals("" + i, frames.get(i).text());
    }
    assertEquals(
        "-ERR 'Permissions Violation for Publish to \"a\": user quota exceeded (messages_per_second)'",
        frames.get(103).line());
    assertEquals(3, tenants().get(0).number("slowed"));
    clock.advance(Duration.ofSeconds(2));
    assertEquals(103, passed(ann, "b", 200), "a calm client is slowed again first");
  }

  @Test
  void deliversWhatASlowedPublisherSentBeforeItsEnd() throws IOException {
    start("slow_for: \"1m\"", "{user: ann, messages_per_second: 100}");
    RawClient ann = connect("ann");
    ann.send("SUB a 1\r\n" + "PUB a 0\r\n\r\n".repeat(104));
    ann.endOutput();
    assertEquals(104, ann.untilEnd().stream().filter(Frame::isMessage).count());
  }

  @Test
  void givesEachAccountOneBudgetButLeavesTheSystemAccountAlone() throws IOException {
    start(REFUSE + ", exempt: \"free.>\"", "{account: \"*\", bytes_per_second: 100}");
    assertEquals(6, passed(connect("ann"), "a", 6));
    assertEquals(4, passed(connect("al"), "a", 50));
    assertEquals(50, passed(connect("al"), "free.a", 50));
    assertEquals(10, passed(connect("bob"), "a", 50));
    assertEquals(50, passed(connect("sys"), "a", 50));
    clock.advance(Duration.ofMillis(500));
    assertEquals(5, passed(connect("ann"), "a", 50));
  }

  @Test
  void appliesTheFirstLimitOfEachKindAndChargesNoRefusedMessage() throws IOException {
    start(
        REFUSE,
        """
        {user: bob}, {user: "*", messages_per_second: 2}
        {address: "10.0.0.0/8", messages_per_second: 1}
        {address: "127.0.0.0/8", messages_per_second: 10}
        """);
    assertEquals(2, passed(connect("ann"), "a", 50));
    assertEquals(8, passed(connect("bob"), "a", 50));
  }

  @Test
  void letsLaterMessagesPayForOneThatIsLargerThanTheRate() throws IOException {
    start(REFUSE, "{user: \"*\", shared: true, bytes_per_second: 2}");
    assertEquals(1, passed(connect("ann"), "a", 2));
    clock.advance(Duration.ofSeconds(4));
    assertEquals(0, passed(connect("bob"), "a", 2));
    clock.advance(Duration.ofSeconds(1));
    assertEquals(1, passed(connect("bob"), "a", 2));
  }

  @Test
  void appliesAReloadAndAnUnloadToConnectedClients() throws Exception {
    start(REFUSE, "{user: bob, messages_per_second: 1}");
    RawClient ann = connect("ann");
    assertEquals(50, passed(ann, "a", 50));
    write(REFUSE, "{user: ann, messages_per_second: 5}");
    server.server().reload();
    assertEquals(5, passed(ann, "a", 50));
    server.server().unloadPlugin("quotas", Duration.ofSeconds(5)).join();
    assertEquals(50, passed(ann, "a", 50));
  }

  @Test
  void showsTenantsAsMetricsUntilTheyAreIdle() throws IOException {
    more = "http: \"127.0.0.1:-1\"";
    start(REFUSE, "{user: ann, messages_per_second: 5}");
    passed(connect("ann"), "a", 7);
    try (InputStream page =
        URI.create(server.server().ports().of("monitoring").get(0) + "/metrics")
            .toURL()
            .openStream()) {
      String series = "natrium_quota_refused{account=\"A\",kind=\"user\",name=\"ann\",";
      assertTrue(
          new String(page.readAllBytes(), UTF_8)
              .lines()
              .anyMatch(line -> line.startsWith(series) && line.endsWith(" 2.0")));
    }
    clock.advance(Duration.ofMinutes(11));
    assertEquals(List.of(), tenants());
  }

  @Test
  void refusesWhatFullStreamsWouldStoreUntilThereIsRoom() throws Exception {
    more = "jetstream { store_dir: '" + folder + "' }";
    start(REFUSE, "{user: \"*\", streams: \"OF_{{name}}\", stored_messages: 3}");
    ask(
        "A",
        "$JS.API.STREAM.CREATE.OF_ann",
        "{'name':'OF_ann','subjects':['in.*'],'storage':'memory'}");
    RawClient ann = connect("ann");
    assertEquals(3, passed(ann, "in.1", 3));
    awaitStored(3);
    assertEquals(0, passed(ann, "in.1", 3));
    assertEquals(3, passed(ann, "other", 3));
    assertTrue(
        server.server().reloadPlugin("quotas", Duration.ofSeconds(5)).join().reason().isEmpty());
    assertEquals(0, passed(ann, "in.1", 3));
    write(REFUSE, "{user: ann, streams: OF_ann, stored_messages: 2}");
    server.server().reload();
    assertEquals(0, passed(ann, "in.1", 3));
    reload("jetstream");
    assertEquals(0, passed(ann, "in.1", 3));
    ask("A", "$JS.API.STREAM.PURGE.OF_ann", "");
    awaitStored(0);
    assertEquals(1, passed(ann, "in.1", 1));
  }

  @Test
  void measuresStreamsBesideASubscriberThatAnswersFirst() throws IOException {
    more = "jetstream { store_dir: '" + folder + "' }";
    start(REFUSE, "{account: A, stored_messages: 3}");
    ask("A", "$JS.API.STREAM.CREATE.S", "{'name':'S','storage':'memory'}");
    Bystander.answer(server.server().client("A"), ">");
    RawClient ann = connect("ann");
    assertEquals(3, passed(ann, "S", 3));
    awaitStored(3);
    assertEquals(0, passed(ann, "S", 3));
  }

  /** Sends requests with numbered subjects; gives how many the quotas did not refuse. */
  private static int requests(RawClient client, String prefix, int count, int size)
      throws IOException {
    for (int i = 0; i < count; i++) {
      client.send("PUB %s%d nobody %d\r\n%s\r\n".formatted(prefix, i, size, "x".repeat(size)));
    }
    return count - client.flush().size();
  }

  @Test
  void appliesNoRateToCopiesAndRestores() throws IOException {
    start(REFUSE, "{user: ann, messages_per_second: 2, bytes_per_second: 100}");
    RawClient ann = connect("ann");
    assertEquals(9, requests(ann, "$JS.API.STANDBY.APPEND.S", 9, 1000));
    assertEquals(9, requests(ann, "$JS.SNAPSHOT.RESTORE.S.", 9, 1000));
    assertEquals(2, passed(ann, "a", 9));
    assertEquals(8, requests(ann, "_NATRIUM.MIGRATION.S", 12, 500_000));
  }

  @Test
  void keepsTheLedgerOfAFullTenantUpToItsAllowance() throws IOException {
    more = "jetstream { store_dir: '" + folder + "' }";
    start(REFUSE, "{account: A, stored_messages: 3}");
    ask("A", "$JS.API.STREAM.CREATE.S", "{'name':'S','subjects':['S','_NATRIUM.MIGRATION.*']}");
    RawClient ann = connect("ann");
    assertEquals(3, passed(ann, "S", 3));
    awaitStored(3);
    assertEquals(0, requests(ann, "_NATRIUM.MIGRATION.S", 1, 1), "another stream has the subject");

    ask("A", "$JS.API.STREAM.UPDATE.S", "{'name':'S'}");
    ask(
        "A",
        "$JS.API.STREAM.CREATE.NATRIUM_MIGRATION",
        "{'name':'NATRIUM_MIGRATION','subjects':['_NATRIUM.MIGRATION.*']}");
    Await.until(
        "the ledger is measured",
        () -> {
          clock.advance(Duration.ofSeconds(1));
          return assertDoesNotThrow(() -> requests(ann, "_NATRIUM.MIGRATION.S", 1, 1)) == 1;
        });
    int records = 0;
    for (int second = 0; second < 12; second++) {
      clock.advance(Duration.ofSeconds(1));
      records += requests(ann, "_NATRIUM.MIGRATION.S", 1, 900_000);
    }
    assertEquals(4, records);
    assertEquals(3, tenants().get(0).number("stored_messages"));
    assertEquals(0, passed(ann, "S", 1));
  }

  @Test
  void keepsRatesAndCountersThroughReloads() throws IOException {
    start(REFUSE, "{user: ann, messages_per_second: 5}, {account: B, bytes_per_second: 50}");
    RawClient ann = connect("ann");
    assertEquals(3, passed(ann, "a", 3));
    assertEquals(4, passed(connect("bob"), "a", 4));
    reload("quotas");
    assertEquals(2, passed(ann, "a", 9));
    assertEquals(1, passed(connect("bob"), "a", 9));
    long refused = 7;
    for (int i = 0; i < 5; i++) {
      var reload = server.server().reloadPlugin("quotas", Duration.ofSeconds(5));
      while (!reload.isDone()) {
        assertEquals(0, passed(ann, "a", 3));
        refused += 3;
      }
    }
    assertEquals(5, tenants().get(1).number("messages"));
    assertTrue(
        refused - tenants().get(1).number("refused") <= 5, "one may be under way in each reload");
    assertEquals(0, server.server().pluginHost().refusedMessages());
  }

  @Test
  void refusesTenantsWhileItHasFailedAndKeepsTheirUsage() throws IOException {
    more = "plugin_restarts: 0";
    start(REFUSE, "{account: A, messages_per_second: 5}");
    assertEquals(3, passed(connect("ann"), "a", 3));
    server.server().pluginHost().fail("quotas", "it misbehaved").join();
    assertEquals(0, passed(connect("ann"), "a", 3));
    assertEquals(9, passed(connect("bob"), "a", 9));
    reload("quotas");
    assertEquals(2, passed(connect("ann"), "a", 9));
  }

  @Test
  void holdsATenantThatMayBeFullUntilItsStreamsAnswer() throws IOException {
    start(REFUSE, "{account: B, stored_messages: 3}");
    String list =
        "{'type':'io.nats.jetstream.api.v1.stream_list_response','total':1,'streams':[{'config':{'name':'S','subjects':['in']},'state':{'messages':%d}}],'missing':[%s]}"
            .replace('\'', '"');
    AtomicReference<String> answer = new AtomicReference<>(list.formatted(2, ""));
    AtomicInteger questions = new AtomicInteger();
    try (InternalClient api = server.server().client("B")) {
      api.subscribe(
          "$JS.API.STREAM.LIST",
          null,
          Runnable::run,
          question -> {
            api.publish(question.reply(), answer.get().getBytes(UTF_8));
            questions.incrementAndGet();
          });
      RawClient bob = connect("bob");
      passed(bob, "other", 1);
      awaitStored(2);
      answer.set(list.formatted(0, "\"S\""));
      int before = questions.get();
      Await.until(
          "a list without the stream's state was read",
          () -> {
            clock.advance(Duration.ofMillis(20));
            tenants();
            return questions.get() >= before + 2;
          });
      assertEquals(2, tenants().get(0).number("stored_messages"));
      bob.send("SUB in 1\r\n" + "PUB in 0\r\n\r\n".repeat(4));
      bob.message();
      answer.set(list.formatted(3, ""));
      awaitStored(3);
      assertEquals(
          3, bob.flush().stream().filter(frame -> frame.line().contains("(storage)")).count());
    }
  }

  /** Sends a request; gives its answer or the error, whichever comes first. */
  private String request(RawClient client, String subject, String headers, String body)
      throws IOException {
    String block = "NATS/1.0\r\n" + headers.replace(";", "\r\n") + "\r\n";
    String payload = body.replace('\'', '"');
    client.send(
        "HPUB %s r %d %d\r\n%s%s\r\n"
            .formatted(subject, block.length(), block.length() + payload.length(), block, payload));
    FutureTask<Frame> answer = new FutureTask<>(client::frame);
    new Thread(answer).start();
    Await.until(
        "the request is judged",
        () -> {
          clock.advance(Duration.ofMillis(5));
          return answer.isDone();
        });
    Frame frame = assertDoesNotThrow(() -> answer.get());
    return frame.isMessage() ? frame.text() : frame.line();
  }

  private RawClient requester() throws IOException {
    RawClient client = server.open();
    clients.add(client);
    client.handshake("{\"verbose\":false,\"headers\":true,\"user\":\"ann\",\"pass\":\"x\"}");
    client.subscribe("r", "1");
    return client;
  }

  @Test
  void givesAJetStreamErrorOnlyToThoseWhoExpectOne() throws IOException {
    more = "jetstream { store_dir: '" + folder + "' }";
    start(REFUSE, "{user: ann, bytes_per_second: 1}");
    ask("A", "$JS.API.STREAM.CREATE.S", "{'name':'S','storage':'memory'}");
    ask("A", "$JS.API.STREAM.CREATE.QUIET", "{'name':'QUIET','storage':'memory','no_ack':true}");
    RawClient ann = requester();
    ann.publish("debt", "x".repeat(10_000));
    for (String subject : List.of("S", "$JS.API.INFO", "$KV.elsewhere.key")) {
      assertTrue(
          request(ann, subject, "", "x")
              .endsWith("19002,\"description\":\"user quota exceeded (bytes_per_second)\"}}"));
    }
    for (String subject : List.of("service", "QUIET", "$JS.ACK.S.C.1.1.1.1.0")) {
      assertTrue(request(ann, subject, "", "x").startsWith("-ERR"), subject);
    }
    assertEquals(List.of(), ann.flush());
    assertEquals(6, tenants().get(0).number("refused"));
  }

  @Test
  void givesAJetStreamErrorForTheStreamOfAnotherAccount() throws IOException {
    more = "jetstream { store_dir: '" + folder + "' }";
    start(REFUSE, "{user: ann, bytes_per_second: 1}");
    ask("C", "$JS.API.STREAM.CREATE.S", "{'name':'S','subjects':['c.stored'],'storage':'memory'}");
    RawClient ann = requester();
    ann.publish("debt", "x".repeat(10_000));
    assertTrue(request(ann, "shared.stored", "", "x").contains("19002"));
    assertTrue(request(ann, "shared.service", "", "x").startsWith("-ERR"));
  }

  @Test
  void letsAFullTenantDeleteButNotStore() throws IOException {
    more = "jetstream { store_dir: '" + folder + "' }";
    start(REFUSE, "{account: A, stored_messages: 2}");
    ask(
        "A",
        "$JS.API.STREAM.CREATE.S",
        "{'name':'S','subjects':['$KV.B.>','$O.B.>'],'storage':'memory','allow_rollup_hdrs':true}");
    RawClient ann = requester();
    String rollup = "Nats-Rollup: sub;";
    request(ann, "$KV.B.key", "", "value");
    request(ann, "$O.B.M.bmFtZQ==", rollup, "{'name':'name','size':5}");
    awaitStored(2);
    String delete = "KV-Operation: DEL;";
    String deleted = "{'name':'name','size':0,'deleted':true}";
    for (String answer :
        List.of(
            request(ann, "$KV.B.key", "", "other"),
            request(ann, "$KV.B.key", delete, "data"),
            request(ann, "$KV.B.key", delete + "Data: x;", ""),
            request(ann, "$KV.B.data", delete, ""),
            request(ann, "$O.B.M.ZGF0YQ==", rollup, deleted),
            request(ann, "$O.B.M.bmFtZQ==", "", deleted),
            request(ann, "$O.B.M.bmFtZQ==", rollup, deleted + " ".repeat(1000)))) {
      assertTrue(answer.endsWith("account quota exceeded (storage)\"}}"), answer);
    }
    assertTrue(request(ann, "$KV.B.key", delete, "").contains("\"seq\":3"));
    assertTrue(request(ann, "$KV.B.key", delete, "").contains("(storage)"));
    assertTrue(request(ann, "$KV.B.key", "KV-Operation: PURGE;" + rollup, "").contains(":4"));
    assertTrue(request(ann, "$O.B.M.bmFtZQ==", rollup, deleted).contains("\"seq\":5"));
  }

  private void reload(String plugin) {
    assertEquals("", server.server().reloadPlugin(plugin, Duration.ofSeconds(5)).join().reason());
  }

  private void awaitStored(long messages) {
    Await.until(
        "the streams are measured",
        () -> {
          clock.advance(Duration.ofMillis(20));
          return tenants().get(0).number("stored_messages", -1) == messages;
        });
  }
}
