package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ReloadException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.LogLines;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Streams, consumers and buckets in the configuration. */
@Timeout(60)
@Tag("slow")
class DeclaredStreamsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String ALL =
      """
      streams: [
        {name: COPY, mirror: {name: JOBS, opt_start_time: 2020-01-01T00:00:00Z}}
        {name: JOBS, subjects: "jobs.>", max_age: "24h", max_bytes: 1MB, max_msg_size: "4K"
         duplicate_window: 60000000000, allow_direct: true, description: "Größe"
         consumers: [{name: work, backoff: ["500ms", "1m"], max_deliver: 3
                      metadata: {"natrium.dead_letter": DEAD}}]}
        {name: DEAD, storage: memory, SIZE: 1KB, max_bytes: $SIZE, metadata: {Tier: 3}}
      ]
      kv_buckets: [{bucket: settings, history: 5, ttl: "1h"}, {bucket: all, sources: [{name: settings}]}]
      object_buckets: [{bucket: firmware, max_bytes: 1MB}]
      """;

  @TempDir private Path folder;

  private String jetStream(String more) {
    return "jetstream { store_dir: '%s'\n%s\n}\n".formatted(folder.resolve("store"), more);
  }

  private Path write(String config) throws IOException {
    return Files.writeString(folder.resolve("my site.conf"), config);
  }

  private NatsServer.Builder builder(String config) throws IOException {
    return NatsServer.builder()
        .configFile(write(config))
        .withoutListener()
        .pluginWhenConfigured("jetstream", new JetStreamPlugin());
  }

  private static JsonObject ask(NatsServer server, String account, String subject) {
    try (InternalClient client = server.client(account)) {
      byte[] answer =
          client.request(subject, new byte[0], PATIENCE).toCompletableFuture().join().payload();
      return JsonObject.read(new String(answer, UTF_8));
    }
  }

  private static List<String> streams(NatsServer server, String account) {
    return ask(server, account, "$JS.API.STREAM.NAMES").texts("streams");
  }

  @Test
  void shouldBeCompleteForTheFirstClientAndAfterARestart() throws Exception {
    try (EmbeddedServer server =
        EmbeddedServer.start(
            "port: -1\n" + jetStream(ALL), all -> all.plugin("jetstream", new JetStreamPlugin()))) {
      assertEquals(
          List.of("COPY", "DEAD", "JOBS", "KV_all", "KV_settings", "OBJ_firmware"),
          streams(server.server(), "$G"));
      Connection client = Nats.connect(server.clientOptions().build());
      try {
        use(client);
      } finally {
        client.close();
      }
    }
    try (LogLines log = new LogLines(folder);
        NatsServer server = builder(jetStream(ALL)).build().start()) {
      log.await("1 created, 6 as declared, 0 different, 0 skipped");
      assertEquals(
          1,
          ask(server, "$G", "$JS.API.CONSUMER.INFO.JOBS.work")
              .object("ack_floor")
              .number("stream_seq"));
    }
  }

  private static void use(Connection client) throws Exception {
    StreamConfiguration jobs =
        client.jetStreamManagement().getStreamInfo("JOBS").getConfiguration();
    assertEquals(Duration.ofDays(1), jobs.getMaxAge());
    assertEquals(Duration.ofMinutes(1), jobs.getDuplicateWindow());
    assertEquals(1 << 20, jobs.getMaxBytes());
    assertEquals(4096, jobs.getMaximumMessageSize());
    assertEquals("Größe", jobs.getDescription());
    ConsumerConfiguration work =
        client.jetStreamManagement().getConsumerInfo("JOBS", "work").getConsumerConfiguration();
    assertEquals(AckPolicy.Explicit, work.getAckPolicy());
    assertEquals(List.of(Duration.ofMillis(500), Duration.ofMinutes(1)), work.getBackoff());
    client.jetStream().publish("jobs.1", new byte[1]);
    client.getConsumerContext("JOBS", "work").next(PATIENCE).ackSync(PATIENCE);

    client.keyValue("settings").put("rate", "5");
    client.objectStore("firmware").put("image", new byte[1000]);
    // This fails unless the stream is the one that the client would have made.
    client
        .keyValueManagement()
        .create(
            KeyValueConfiguration.builder()
                .name("settings")
                .maxHistoryPerKey(5)
                .ttl(Duration.ofHours(1))
                .build());
    assertEquals(1 << 20, client.objectStore("firmware").getStatus().getMaxBucketSize());
    assertEquals("5", client.keyValue("settings").get("rate").getValueAsString());
    assertEquals(1000, client.objectStore("firmware").getInfo("image").getSize());
  }

  @Test
  void shouldCreateWhatIsMissingAtAReloadAndChangeNothing() throws Exception {
    try (LogLines log = new LogLines(folder);
        NatsServer server =
            builder(jetStream("streams: [{name: A, consumers: [{name: c}]}, {name: B}]"))
                .build()
                .start()) {
      ask(server, "$G", "A");
      ask(server, "$G", "A");
      ask(server, "$G", "$JS.API.STREAM.DELETE.B");
      server.reload();
      log.await("1 created, 2 as declared");

      write(
          jetStream(
              """
          streams: [
            {name: A, max_msgs: 1, consumers: [{name: c, ack_wait: "5s"}, {name: d}]}
            {name: TAKEN, subjects: B, consumers: [{name: c}]}
            {name: C}
          ]"""));
      server.reload();
      log.await("2 created, 0 as declared, 2 different, 2 skipped");
      log.await("stays as it is: \"max_msgs\" is -1, declared 1");
      log.await("stays as it is: \"ack_wait\" is 30s, declared 5s");
      log.await("subjects overlap with an existing stream (10065)");
      JsonObject consumer = ask(server, "$G", "$JS.API.CONSUMER.INFO.A.c");
      assertEquals(2, consumer.number("num_pending"));
      assertEquals(30_000_000_000L, consumer.object("config").number("ack_wait"));

      write(jetStream("streams: [{name: D}, {name: E, storage: tape}]"));
      assertThrows(ReloadException.class, server::reload);
      assertEquals(List.of("A", "B", "C"), streams(server, "$G"));
    }
  }

  @Test
  void shouldFollowAccountsAndJetStreamThatAReloadBrings() throws Exception {
    String first =
        "A { jetstream { max_streams: 1, streams: [{name: S}] } }, L { jetstream { streams: 7 } }";
    String off = jetStream("enabled: false") + "accounts { " + first + " }";
    assertTrue(builder(off).test().toString().contains("to be enabled at the top level"));
    try (LogLines log = new LogLines(folder);
        NatsServer server = builder(off).build().start()) {
      assertFalse(log.contain("Created the declared"));
      write(jetStream("") + "accounts { " + first + " }");
      server.reload();
      log.await("1 created, 0 as declared");
      write(
          jetStream("")
              + "accounts { "
              + first
              + ", B { jetstream { kv_buckets: [{bucket: b}] } } }");
      server.reload();
      log.await("1 created, 1 as declared");
      assertEquals(List.of("S"), streams(server, "A"));
      assertEquals(List.of("KV_b"), streams(server, "B"));
      assertEquals(7, ask(server, "L", "$JS.API.INFO").object("limits").number("max_streams"));
    }
  }

  private static JsonObject ask(InternalClient client, String subject, String body) {
    byte[] request = body.replace('\'', '"').getBytes(UTF_8);
    byte[] answer =
        client.request(subject, request, PATIENCE).toCompletableFuture().join().payload();
    return JsonObject.read(new String(answer, UTF_8));
  }

  private static long pending(NatsServer server, String consumer) {
    return ask(server, "$G", "$JS.API.CONSUMER.INFO." + consumer).number("num_pending");
  }

  @Test
  void shouldKeepAnInterestStreamClosedUntilItHasAllItsConsumers() throws Exception {
    String declared =
        """
        streams: [
          {name: ORIGIN}
          {name: EVENTS, subjects: EVENTS, retention: interest, sources: [{name: ORIGIN}]
           consumers: [{name: a}, {name: b, max_deliver: 2, metadata: {"natrium.dead_letter": DEAD}}]}
        ]""";
    String config =
        "{'name':'EVENTS','subjects':['EVENTS'],'retention':'interest','sources':[{'name':'ORIGIN'}]%s}";
    for (int start = 0; start < 2; start++) {
      try (LogLines log = new LogLines(folder);
          NatsServer server = builder(jetStream(declared)).build().start();
          InternalClient client = server.client("$G")) {
        log.await("takes no messages, because it would drop those of its missing consumers");
        assertEquals(start + 1, ask(client, "ORIGIN", "").number("seq"));
        assertFalse(ask(client, "$JS.API.STREAM.CREATE.EVENTS", config.formatted("")).has("error"));
        assertFalse(ask(client, "$JS.API.STREAM.UPDATE.EVENTS", config.formatted("")).has("error"));
        assertFalse(client.hasInterest("EVENTS"));
      }
    }
    try (NatsServer server = builder(jetStream(declared)).build().start();
        InternalClient client = server.client("$G")) {
      String changed = config.formatted(",'max_msgs':7,'metadata':{'natrium.incomplete':'true'}");
      ask(client, "$JS.API.STREAM.UPDATE.EVENTS", changed);
      ask(client, "$JS.API.STREAM.CREATE.DEAD", "{'name':'DEAD'}");
      server.reload();
      Await.until("it is open", () -> client.hasInterest("EVENTS"));
      Await.until("it has copied its source", () -> pending(server, "EVENTS.b") == 2);
      assertEquals(3, ask(client, "EVENTS", "").number("seq"));
      assertEquals(3, pending(server, "EVENTS.a"));

      // Neither a late opening nor an update that was read before it changes that.
      String opening = config.formatted(",'metadata':{'natrium.incomplete':'open'}");
      for (String update : List.of(opening, changed)) {
        JsonObject now = ask(client, "$JS.API.STREAM.UPDATE.EVENTS", update).object("config");
        assertEquals(7, now.number("max_msgs"));
        assertFalse(now.object("metadata").has("natrium.incomplete"));
      }
      assertEquals(4, ask(client, "EVENTS", "").number("seq"));
    }
  }

  @Test
  void shouldWarnOfAListThatReplacesAnother() throws IOException {
    String told =
        builder(jetStream("streams: [{name: A}]\nstreams: [{name: B}]")).test().toString();
    assertTrue(told.matches(".*conf:3:1: \"streams\" replaces the list at .*conf:2:1;.*"), told);
  }

  @Test
  void shouldWarnOfAFilterThatCannotMatch() throws IOException {
    String streams =
        """
        streams: [
          {name: A, subjects: "a.*", consumers: [
            {name: c, filter_subjects: ["a.fine", typo], metadata: {"natrium.dead_letter": D}}]}
          {name: D, consumers: [{name: c, filter_subject: "a.fine"}]}
          {name: M, mirror: {name: A}, consumers: [{name: c, filter_subject: "a.fine"}]}
        ]""";
    String told = builder(jetStream(streams)).test().toString();
    assertTrue(told.contains("\"typo\" matches no subject of stream \"A\""), told);
    assertFalse(told.contains("a.fine"), told);
  }

  /** A tilde begins the line of the error. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      streams: [{name: A ~ subject: a}] | unknown field "subject"
      streams: [{name: A, sources: [{name: B, external: { ~ apy: a}}]}] | unknown field "apy"
      streams: [{name: A ~ max_age: 120m}] | write a duration in quotes
      streams: [{name: A ~ max_age: 3600}] | nanoseconds; write a duration in quotes, such as "3600s"
      streams: [{name: A ~ max_age: "7d"}] | hours are the largest unit
      max_file: 1KB, streams: [ ~ {name: A, max_bytes: 3GB}] | max_file_store is 1024 bytes
      streams: [{name: A ~ max_age: "soon"}] | invalid "max_age"
      streams: [{name: A ~ max_age: "9999999999h"}] | invalid "max_age"
      streams: [{name: A ~ max_bytes: "much"}] | such as 64MB
      streams: [{name: A ~ max_msgs: {a: 1}}] | wrong type
      streams: [{name: A ~ retention: forever}] | use one of [limits,
      streams: [ ~ {subjects: a}] | missing field "name"
      streams: [ ~ {name: "a.b"}] | can not contain
      streams: [ ~ A] | expected a map
      ~ streams: {name: A} | expected a list
      streams: [{name: KV_a}], kv_buckets: [ ~ {bucket: a}] | declared twice
      streams: [{name: A} ~ {name: B, subjects: "*"}] | overlap
      streams: [ ~ {name: A, num_replicas: 3}] | not supported
      max_file: 3MB, streams: [{name: A, max_bytes: 2MB} ~ {name: B, max_bytes: 2MB}] | insufficient
      streams: [{name: A ~ consumers: 3}] | expected a list
      streams: [{name: A, consumers: [ ~ {ack_policy: all}]}] | missing field "name"
      streams: [{name: A, consumers: [{name: c} ~ {durable_name: c}]}] | declared twice
      streams: [{name: A, consumers: [{name: c ~ sourcing: true}]}] | only mirrors
      streams: [{name: A, consumers: [ ~ {name: c, flow_control: true}]}] | requires a push
      streams: [{name: A, max_consumers: 1, consumers: [{name: c} ~ {name: d}]}] | maximum consumers
      streams: [{name: A, retention: workqueue, consumers: [{name: c} ~ {name: d}]}] | workqueue
      streams: [{name: A, consumers: [ ~ {name: c, metadata: {"natrium.dead_letter": A}}]}] | own
      kv_buckets: [{bucket: a ~ history: 65}] | from 1 to 64
      kv_buckets: [{ ~ bucket: "a b"}] | use letters
      kv_buckets: [ ~ {bucket: a, ttl: "1h", max_age: "2h"}] | remove one
      object_buckets: [{bucket: a ~ history: 2}] | unknown field "history"
      """)
  void shouldNameTheLineOfAWrongDeclaration(String declaration, String error) throws IOException {
    assertRefused(jetStream(declaration), 3, error);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      accounts { A {} } ~ jetstream { streams: [{name: S}] } | move them
      server_name: a ~ jetstream { extension_hint: will_extend, streams: [{name: S, num_replicas: 6}] } | maximum replicas
      jetstream: true, accounts { A { jetstream { max_file: 1, streams: [ ~ {name: S, max_bytes: 2}] } } } | max_file
      jetstream: true, system_account: A, accounts { A { ~ jetstream { streams: [{name: S}] } } } | system account
      jetstream: true, accounts { A { jetstream { max_streams: 1, streams: [{name: S} ~ {name: T}] } } } | maximum number
      jetstream: true, accounts { A { jetstream { ~ streams: {name: S} } } } | expected a list
      """)
  void shouldRefuseDeclarationsThatCannotBeServed(String config, String error) throws IOException {
    assertRefused(config, 2, error);
  }

  private void assertRefused(String config, int line, String error) throws IOException {
    NatsServer.Builder builder = builder(config.replace('~', '\n'));
    String message = assertThrows(RuntimeException.class, builder::test).getMessage();
    assertTrue(message.contains("my site.conf:" + line + ':') && message.contains(error), message);
    assertFalse(Files.exists(folder.resolve("store")));
  }
}
