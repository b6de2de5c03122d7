package io.natrium.jetstream.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.inproc.InProcessConnection;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The API as accounts reach it. */
class ApiInAccountsTest {

  private static final String CONFIG =
      """
      accounts {
        SELLER { jetstream: enabled, exports: [{ service: "$JS.API.>" }, { service: "$KV.>" }] }
        BUYER { imports: [{ service: { account: SELLER, subject: "$JS.API.>" } }] }
        VISITOR {
          imports: [
            { service: { account: SELLER, subject: "$JS.API.>" }, to: "js.>" }
            { service: { account: SELLER, subject: "$KV.>" }, to: "js.$KV.>" }
          ]
        }
        SMALL { jetstream: { max_streams: 1, max_bytes_required: true } }
        TIERED { jetstream: { tiers: { R1: { max_streams: 1 }, R3: { max_streams: 9 } } } }
        CLUSTERED { jetstream: { tiers: { R3: { max_streams: 9 } } } }
        PLAIN {}
        TENANT { imports: [{ service: { account: OWN, subject: "$JS.API.>" } }] }
        OWN { exports: [{ service: "$JS.API.>" }] }
      }
      system_account: OWN
      jetstream { domain: HUB, store_dir: '%s' }
      """;

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir private Path directory;
  private NatsServer server;

  @BeforeEach
  void start() {
    start(CONFIG);
  }

  private void start(String config) {
    server =
        NatsServer.builder()
            .configText(config.formatted(directory))
            .withoutListener()
            .plugin("jetstream", new JetStreamPlugin())
            .build()
            .start();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private JsonObject ask(String account, String subject, String body) throws Exception {
    try (InternalClient client = server.client(account)) {
      return JsonObject.read(
          new String(
              client
                  .request(subject, body.getBytes(UTF_8), PATIENCE)
                  .toCompletableFuture()
                  .get()
                  .payload(),
              UTF_8));
    }
  }

  private long error(String account, String subject, String body) throws Exception {
    return ask(account, subject, body).object("error").number("err_code");
  }

  @Test
  void shouldServeAccountsThatMayUseJetStream() throws Exception {
    assertEquals(0, error("SELLER", "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}"));
    assertEquals(1, ask("SELLER", "$JS.API.INFO", "").number("streams"));
    assertEquals(0, ask("SMALL", "$JS.API.INFO", "").number("streams"));
    assertEquals(10039, error("PLAIN", "$JS.API.INFO", ""));
    assertEquals(10039, error("OWN", "$JS.API.INFO", ""));
  }

  @Test
  void shouldServeAccountsThatImportTheApiOfAnother() throws Exception {
    assertEquals(
        0, error("BUYER", "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"allow_direct\":true}"));
    assertEquals(1, ask("SELLER", "$JS.API.INFO", "").number("streams"));
    assertEquals("404 Message Not Found", directGet("BUYER", "$JS.API.DIRECT.GET.S"));
    assertEquals("404 Message Not Found", directGet("VISITOR", "js.DIRECT.GET.S"));
    ask("SELLER", "$JS.API.STREAM.CREATE.B", "{\"name\":\"B\",\"subjects\":[\"$KV.B.>\"]}");
    assertEquals(1, ask("VISITOR", "js.$KV.B.key", "value").number("seq"));
  }

  @Test
  void shouldLetAnotherAccountPullAndAcknowledge() throws Exception {
    server.close();
    start(
        """
        accounts {
          SELLER { jetstream: enabled, exports: [{ service: "$JS.>", response_type: stream }] }
          VISITOR {
            imports: [
              { service: { account: SELLER, subject: "$JS.API.>" }, to: "js.>" }
              { service: { account: SELLER, subject: "$JS.ACK.>" } }
            ]
          }
        }
        jetstream { store_dir: '%s' }
        """);
    ask("SELLER", "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}");
    ask("SELLER", "S", "message");
    ask(
        "VISITOR",
        "js.CONSUMER.CREATE.S.C",
        "{\"stream_name\":\"S\",\"config\":{\"name\":\"C\",\"ack_policy\":\"explicit\"}}");
    try (InternalClient client = server.client("VISITOR")) {
      BlockingQueue<Message> inbox = new ArrayBlockingQueue<>(1);
      client.subscribe("inbox", null, message -> inbox.add(message.copy()));
      String next = "js.CONSUMER.MSG.NEXT.S.C";
      client.publish(Message.of(next, "inbox", null, new byte[0]));
      Message pulled = inbox.poll(10, TimeUnit.SECONDS);
      assertEquals("S", pulled.subject());
      assertTrue(pulled.reply().startsWith("$JS.ACK."), pulled.reply());
      client.publish(Message.of(pulled.reply(), "inbox", null, "+ACK".getBytes(UTF_8)));
      assertEquals("inbox", inbox.poll(10, TimeUnit.SECONDS).subject());
      client.publish(Message.of(next, "inbox", null, "{\"no_wait\":true}".getBytes(UTF_8)));
      assertEquals("inbox", inbox.poll(10, TimeUnit.SECONDS).subject());
    }
  }

  @Test
  void shouldPurgeAnAccountOnlyForTheSystemAccount() throws Exception {
    String purge = "$JS.API.ACCOUNT.PURGE.SELLER";
    ask("SELLER", "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}");
    ask("TIERED", "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}");
    for (String account : List.of("SELLER", "TIERED", "TENANT")) {
      try (InternalClient client = server.client(account)) {
        client.publish(Message.of(purge, "inbox", null, new byte[0]));
      }
    }
    // This change would wait for a purge.
    ask("SELLER", "$JS.API.STREAM.CREATE.M", "{\"name\":\"M\",\"storage\":\"memory\"}");
    assertEquals(2, ask("SELLER", "$JS.API.INFO", "").number("streams"));
    assertTrue(ask("OWN", purge, "").flag("initiated"));
    assertEquals(0, ask("SELLER", "$JS.API.INFO", "").number("streams"));
    assertEquals(1, ask("TIERED", "$JS.API.INFO", "").number("streams"));
  }

  @Test
  void shouldPurgeAnAccountThatWasRemoved() throws Exception {
    assertEquals(0, error("TIERED", "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}"));
    stop();
    start(CONFIG.replace("TIERED", "OTHER"));
    assertTrue(ask("OWN", "$JS.API.ACCOUNT.PURGE.TIERED", "").flag("initiated"));
    stop();
    start();
    assertEquals(10059, error("TIERED", "$JS.API.STREAM.INFO.S", ""));
  }

  private String directGet(String account, String subject) throws Exception {
    try (InternalClient client = server.client(account)) {
      byte[] request = "{\"seq\":1}".getBytes(UTF_8);
      Message answer = client.request(subject, request, PATIENCE).toCompletableFuture().get();
      return HeaderBlock.of(answer).replace("NATS/1.0", "").strip()
          + new String(answer.payload(), UTF_8);
    }
  }

  @Test
  void shouldKeepTheLimitsOfAccounts() throws Exception {
    String create = "$JS.API.STREAM.CREATE.";
    assertEquals(10113, error("SMALL", create + "S", "{\"name\":\"S\"}"));
    assertEquals(0, error("SMALL", create + "S", "{\"name\":\"S\",\"max_bytes\":500}"));
    assertEquals(10027, error("SMALL", create + "T", "{\"name\":\"T\",\"max_bytes\":500}"));
  }

  @Test
  void shouldKeepTheLimitsOfStreamsWithoutReplicas() throws Exception {
    String create = "$JS.API.STREAM.CREATE.";
    assertEquals(10120, error("CLUSTERED", create + "S", "{\"name\":\"S\"}"));
    assertEquals(0, error("TIERED", create + "S", "{\"name\":\"S\"}"));
    assertEquals(10027, error("TIERED", create + "T", "{\"name\":\"T\"}"));
    JsonObject info = ask("TIERED", "$JS.API.INFO", "");
    assertEquals(1, info.number("streams"));
    assertEquals(0, info.object("limits").number("max_streams"));
    JsonObject tiers = info.object("tiers");
    assertEquals(1, tiers.object("R1").number("streams"));
    assertEquals(1, tiers.object("R1").object("limits").number("max_streams"));
    assertEquals(0, tiers.object("R3").number("streams"));
    assertEquals(9, tiers.object("R3").object("limits").number("max_streams"));
  }

  @Test
  void shouldBeReachedByTheDomainToo() throws Exception {
    assertEquals("HUB", ask("SELLER", "$JS.HUB.API.INFO", "").text("domain"));
    try (InternalClient client = server.client("SELLER")) {
      BlockingQueue<String> bucket = new ArrayBlockingQueue<>(1);
      client.subscribe("$KV.B.>", null, message -> bucket.add(message.subject()));
      client.publish("$JS.HUB.API.$KV.B.key", new byte[0]);
      assertEquals("$KV.B.key", bucket.poll(10, TimeUnit.SECONDS));
      byte[] headers =
          client
              .request("$JS.HUB.API.DIRECT.GET.X", new byte[0], PATIENCE)
              .toCompletableFuture()
              .get()
              .headers();
      assertTrue(new String(headers, UTF_8).startsWith("NATS/1.0 503\r\n"));
    }
  }

  @Test
  void shouldLeavePullsAndDirectGetsToOthers() {
    try (InternalClient client = server.client("SELLER")) {
      assertFalse(client.hasInterest("$JS.API.CONSUMER.MSG.NEXT.S.C"));
      assertFalse(client.hasInterest("$JS.API.DIRECT.GET.S"));
      assertTrue(client.hasInterest("$JS.API.STREAM.MSG.GET.S"));
    }
  }

  @Test
  void shouldSendDeadLettersToAnotherStreamAndSayWhatAConsumerWaitsFor() throws Exception {
    ask("SELLER", "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"s\"]}");
    String create = "$JS.API.CONSUMER.CREATE.S.C";
    String consumer =
        "{\"stream_name\":\"S\",\"config\":{\"name\":\"C\",\"ack_policy\":\"explicit\","
            + "\"metadata\":{\"natrium.dead_letter\":\"DEAD\",\"natrium.waits_for\":\"x\"}}}";
    assertEquals(10012, error("SELLER", create, consumer));
    ask("SELLER", "$JS.API.STREAM.CREATE.DEAD", "{\"name\":\"DEAD\",\"storage\":\"memory\"}");
    assertEquals("", waitsFor(ask("SELLER", create, consumer)));
    String info = "$JS.API.CONSUMER.INFO.S.C";
    assertEquals("", waitsFor(ask("SELLER", info, "")));
    ask("SELLER", "s", "message");
    assertEquals("a pull request", waitsFor(ask("SELLER", info, "")));
    try (InternalClient client = server.client("SELLER")) {
      BlockingQueue<String> replies = new ArrayBlockingQueue<>(1);
      client.subscribe("inbox", null, message -> replies.add(message.reply()));
      client.publish(Message.of("$JS.API.CONSUMER.MSG.NEXT.S.C", "inbox", null, new byte[0]));
      client.publish(replies.poll(10, TimeUnit.SECONDS), "+TERM".getBytes(UTF_8));
    }
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (ask("SELLER", info, "").number("num_ack_pending") > 0) {
      assertTrue(System.nanoTime() < end, "it stays pending");
    }
    JsonObject letter =
        ask("SELLER", "$JS.API.STREAM.MSG.GET.DEAD", "{\"last_by_subj\":\"s\"}").object("message");
    assertEquals("message", new String(Base64.getDecoder().decode(letter.text("data")), UTF_8));
  }

  private static String waitsFor(JsonObject consumer) {
    assertEquals("", consumer.object("config").object("metadata").text("natrium.waits_for"));
    return consumer.object("delivered").text("waits_for");
  }

  @Test
  void shouldTellClientsThatThereIsJetStream() throws Exception {
    try (InProcessConnection client = server.connect();
        BufferedReader lines = new BufferedReader(new InputStreamReader(client.input(), UTF_8))) {
      JsonObject info = JsonObject.read(lines.readLine().substring("INFO ".length()));
      assertTrue(info.flag("jetstream"));
      assertEquals("HUB", info.text("domain"));
    }
  }

  @Test
  void shouldTellWhatWasDone() throws Exception {
    try (InternalClient client = server.client("SELLER")) {
      BlockingQueue<JsonObject> events = new ArrayBlockingQueue<>(10);
      client.subscribe(
          "$JS.EVENT.ADVISORY.>",
          null,
          message -> events.add(JsonObject.read(new String(message.payload(), UTF_8))));
      ask("SELLER", "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}");
      JsonObject created = events.poll(10, TimeUnit.SECONDS);
      assertEquals("io.nats.jetstream.advisory.v1.stream_action", created.text("type"));
      assertEquals("create", created.text("action"));
      assertEquals("S", created.text("stream"));
      assertEquals("HUB", created.text("domain"));
      JsonObject audit = events.poll(10, TimeUnit.SECONDS);
      assertEquals("$JS.API.STREAM.CREATE.S", audit.text("subject"));
      assertEquals("{\"name\":\"S\"}", audit.text("request"));
      assertTrue(audit.text("response").contains("did_create"));
    }
  }
}
