package io.natrium.schemas.server;

import static io.natrium.schemas.server.Tenant.FITS;
import static io.natrium.schemas.server.Tenant.MISFITS;
import static io.natrium.schemas.server.Tenant.ORDER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.junit.ServerUnderTest;
import io.natrium.schemas.SchemasPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class SchemasTest {
  private static final String REFUSED =
      "19002 message does not fit schema \"order\": /id: must have a minimum value of 1 (minimum)";

  private static ServerUnderTest server;
  private static Tenant a;

  @BeforeAll
  static void start() {
    server =
        ServerUnderTest.with(
                """
                system_account: SYS
                accounts {
                  A { jetstream: enabled, exports: [{service: "IMPORTED.>"}] }
                  B { jetstream: enabled, imports: [{service: {account: A, subject: "IMPORTED.>"}}] }
                  SYS {}
                }
                """)
            .withJetStream()
            .plugin("schemas", SchemasPlugin::new)
            .start();
    a = Tenant.of(server.server(), "A");
    a.createBucket(1);
    a.put("order", ORDER);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static JsonObject violations(String stream) {
    try (Tenant system = Tenant.of(server.server(), "SYS")) {
      return system
          .ask("$SYS.REQ.SERVER.PING.SCHEMAZ", "")
          .object("data")
          .objects("streams")
          .stream()
          .filter(each -> each.text("stream").equals(stream))
          .findFirst()
          .orElseThrow();
    }
  }

  @Test
  void storesOnlyWhatFitsAndDeleteMarkers() {
    a.create("PLAIN", "order", "");
    a.send("PLAIN.a", FITS);
    assertEquals(REFUSED, a.error("PLAIN.a", MISFITS));
    assertEquals(REFUSED, a.error("PLAIN.a", MISFITS, "KV-Operation: DEL"));
    assertTrue(a.error("PLAIN.a", "").contains("not JSON"));
    a.send("PLAIN.a", "", "KV-Operation: DEL");
    assertEquals(2, a.messages("PLAIN"));
    assertEquals(3, violations("PLAIN").number("invalid"));
  }

  @Test
  void eachAccountHasItsOwnSchemas() {
    a.create("IMPORTED", "order", "");
    try (Tenant b = Tenant.of(server.server(), "B")) {
      assertEquals(REFUSED, b.error("IMPORTED.a", MISFITS));
      b.create("OWN", "order", "");
      assertTrue(b.error("OWN.a", FITS).startsWith("10008 schema \"order\" cannot be checked"));
      b.createBucket(1);
      b.put("order", "true");
      b.send("OWN.a", MISFITS);
    }
  }

  @Test
  void theNextPublishMeetsAChangedSchema() {
    a.put("part", "true");
    a.put("whole", "{'$ref':'part'}");
    a.create("CHANGED", "whole", "");
    for (int i = 0; i < 20; i++) {
      a.put("part", "{'const':" + i + '}');
      assertTrue(a.error("CHANGED.a", "" + (i - 1)).endsWith("(const)"));
      a.send("CHANGED.a", "" + i);
    }
    assertTrue(a.error("$KV.schemas.part", "{'type':1}").startsWith("19002 invalid schema: /type"));
    a.send("CHANGED.a", "19");
    a.send("$KV.schemas.part", "", "KV-Operation: DEL");
    assertTrue(a.error("CHANGED.a", "19").endsWith("no value for the key 'part'"));
    assertTrue(a.error("$KV.schemas.other", "{'$ref':'part'}").endsWith("the key 'part'"));
  }

  @Test
  void noticesAPurgedSchema() {
    a.put("purged", "true");
    a.create("PURGED", "purged", "");
    a.send("PURGED.a", "1");
    a.send("$JS.API.STREAM.PURGE.KV_schemas", "{'filter':'$KV.schemas.purged'}");
    Await.until("the stream refuses", () -> a.error("PURGED.a", "1").startsWith("10008"));
  }

  @Test
  void warnOnlyCounts() {
    String config = "{'name':'WARN','metadata':{'natrium.schema':'%s','natrium.schema_mode':'%s'}}";
    a.send("$JS.API.STREAM.CREATE.WARN", config.formatted("none", "warn"));
    a.send("WARN", MISFITS);
    a.send("$JS.API.STREAM.UPDATE.WARN", config.formatted("order", "warn"));
    a.send("WARN", MISFITS);
    a.send("WARN", FITS);
    assertEquals(1, violations("WARN").number("invalid"));
    assertEquals(1, violations("WARN").number("unchecked"));
    a.send("$JS.API.STREAM.UPDATE.WARN", config.formatted("order", "enforce"));
    assertEquals(REFUSED, a.error("WARN", MISFITS));
    assertTrue(
        a.error("$JS.API.STREAM.UPDATE.WARN", config.formatted("order", "wran")).contains("warn"));
    assertTrue(
        a.error("$JS.API.STREAM.UPDATE.WARN", config.formatted("a.*", "warn")).contains("a key"));
  }

  @Test
  void anAtomicBatchFailsAsAWhole() {
    a.create("ATOMIC", "order", ",'allow_atomic':true");
    String commit = "Nats-Batch-Commit: 1";
    a.send("ATOMIC.a", FITS, "Nats-Batch-Id: 1", "Nats-Batch-Sequence: 1");
    assertEquals(
        REFUSED, a.error("ATOMIC.a", MISFITS, "Nats-Batch-Id: 1", "Nats-Batch-Sequence: 2"));
    assertFalse(
        a.error("ATOMIC.a", FITS, "Nats-Batch-Id: 1", "Nats-Batch-Sequence: 3", commit).isEmpty());
    a.send("ATOMIC.a", FITS, "Nats-Batch-Id: 2", "Nats-Batch-Sequence: 1");
    a.send("ATOMIC.a", "", "Nats-Batch-Id: 2", "Nats-Batch-Sequence: 2", "Nats-Batch-Commit: eob");
    assertEquals(1, a.messages("ATOMIC"));
  }

  @Test
  void aNewSchemaEndsOpenBatches() {
    a.send(
        "$JS.API.STREAM.CREATE.LATE", "{'name':'LATE','subjects':['LATE.>'],'allow_atomic':true}");
    a.send("LATE.a", MISFITS, "Nats-Batch-Id: 1", "Nats-Batch-Sequence: 1");
    a.send("$JS.API.STREAM.UPDATE.LATE", Tenant.config("LATE", "order", ",'allow_atomic':true"));
    assertFalse(
        a.error(
                "LATE.a",
                FITS,
                "Nats-Batch-Id: 1",
                "Nats-Batch-Sequence: 2",
                "Nats-Batch-Commit: 1")
            .isEmpty());
    assertEquals(0, a.messages("LATE"));
  }

  @Test
  void aFastBatchReportsTheMessage() {
    a.put("fast", ORDER);
    a.create("FAST", "fast", ",'allow_batched':true");
    List<String> answers = new CopyOnWriteArrayList<>();
    a.client().subscribe("fi.>", null, each -> answers.add(new String(each.payload(), UTF_8)));
    a.client().publish(Tenant.message("FAST.a", "fi.b.10.ok.1.0.$FI", FITS));
    a.client().publish(Tenant.message("FAST.a", "fi.b.10.ok.2.1.$FI", MISFITS));
    a.client().publish(Tenant.message("FAST.a", "fi.b.10.ok.3.2.$FI", FITS));
    Await.until("the batch ends", () -> answers.toString().contains("\"count\""));
    assertTrue(answers.toString().contains("(minimum)"), answers::toString);
    assertEquals(2, a.messages("FAST"));
  }

  @Test
  void aSourceLeavesWhatDoesNotFitInItsWorkQueue() {
    a.put("jobs", ORDER);
    a.send("$JS.API.STREAM.CREATE.QUEUE", "{'name':'QUEUE','retention':'workqueue'}");
    a.send("QUEUE", MISFITS);
    a.create("DRAIN", "jobs", ",'sources':[{'name':'QUEUE'}]");
    Await.until(
        "the source names the rule",
        () -> a.info("DRAIN").objects("sources").toString().contains("does not fit"));
    assertTrue(violations("DRAIN").text("reason").matches("breaks the rule \\w+"));
    assertEquals(List.of(1L, 0L), List.of(a.messages("QUEUE"), a.messages("DRAIN")));
    a.put("jobs", "{}");
    Await.until("it is moved", () -> a.messages("DRAIN") == 1 && a.messages("QUEUE") == 0);
  }

  @Test
  void aSourceWaitsForItsSchemaAndCountsWhatItSkipsWhileAMirrorTakesAll() {
    a.send("$JS.API.STREAM.CREATE.ORIGIN", "{'name':'ORIGIN'}");
    for (String body : List.of(FITS, MISFITS, "no JSON", FITS)) {
      a.send("ORIGIN", body);
    }
    a.create("SOURCED", "sourced", ",'sources':[{'name':'ORIGIN'}]");
    Await.until(
        "the source names its problem",
        () -> a.info("SOURCED").objects("sources").toString().contains("cannot be checked"));
    assertEquals(0, a.messages("SOURCED"));
    long unchecked = violations("SOURCED").number("unchecked");
    a.put("sourced", ORDER);
    Await.until("the fitting ones are copied", () -> a.messages("SOURCED") == 2);
    assertTrue(unchecked > 0);
    assertEquals(2, violations("SOURCED").number("invalid"));
    assertEquals("is no valid document", violations("SOURCED").text("reason"));

    a.send(
        "$JS.API.STREAM.CREATE.MIRROR",
        "{'name':'MIRROR','mirror':{'name':'ORIGIN'},'metadata':{'natrium.schema':'order'}}");
    Await.until("all are mirrored", () -> a.messages("MIRROR") == 4);
  }

  @Test
  void aScheduledMessageIsCheckedWhenItIsDue() {
    a.put("due", "true");
    a.create("DUE", "due", ",'allow_msg_schedules':true");
    a.send("DUE.template", MISFITS);
    a.put("due", ORDER);
    String[] headers = {
      "Nats-Schedule: @at 2020-01-01T00:00:00Z",
      "Nats-Schedule-Target: DUE.target",
      "Nats-Schedule-Source: DUE.template"
    };
    a.send("DUE.schedule", "", headers);
    String get = "{'last_by_subj':'DUE.target'}";
    assertTrue(a.error("DUE.other", MISFITS).endsWith("(minimum)"));
    Await.until("it is due", () -> violations("DUE").number("invalid") > 1);
    assertFalse(a.ask("$JS.API.STREAM.MSG.GET.DUE", get).has("message"));
    a.put("due", "true");
    Await.until("it fires", () -> a.ask("$JS.API.STREAM.MSG.GET.DUE", get).has("message"));
  }

  @Test
  void aSlowDocumentHoldsUpOnlyItsOwnStreamAndKeepsItsPlace() {
    a.put("slow", "{'not':{'type':'string','pattern':'[ab]{1000}[ab]{1000}[ab]{1000}c'}}");
    a.create("SLOW", "slow", "");
    a.create("QUICK", "order", "");
    a.send("SLOW.a", "1");
    a.send("QUICK.a", FITS);
    List<CompletableFuture<String>> answers =
        List.of("'" + "a".repeat(900_000) + "'", "[" + "1,".repeat(50_000) + "1]", "2").stream()
            .map(
                body ->
                    a.client()
                        .request(Tenant.message("SLOW.a", null, body), Duration.ofSeconds(30))
                        .thenApply(answer -> new String(answer.payload(), UTF_8))
                        .toCompletableFuture())
            .toList();
    a.send("QUICK.a", FITS);
    assertFalse(answers.get(0).isDone());
    assertTrue(answers.get(0).join().contains("takes more than 1 s"));
    assertEquals(2, JsonObject.read(answers.get(1).join()).number("seq"));
    assertEquals(3, JsonObject.read(answers.get(2).join()).number("seq"));
  }
}
