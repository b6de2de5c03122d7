package io.natrium.audit.server;

import static io.natrium.audit.server.AuditedServer.ask;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.Await;
import io.natrium.testkit.LogLines;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tests share a server, and each has its own stream. */
class AuditTrailTest {

  private static final String FORGED =
      "Natrium-Actor: {'account':'A','user':'eve'}\r\nNats-Request-Info: {'acc':'A','user':'eve'}\r\n";

  @TempDir private static Path folder;
  private static AuditedServer server;
  private static RawClient ann;
  private static RawClient bob;

  /** Names the user of one token by that token. */
  private static final class NamedByToken implements Authenticator {
    @Override
    public int order() {
      return 50;
    }

    @Override
    public boolean required() {
      return true;
    }

    @Override
    public CompletionStage<AuthDecision> decide(AuthRequest request) {
      String token = request.credentials().token();
      return CompletableFuture.completedStage(
          token.equals("key-Zq7")
              ? new AuthDecision.Admit(new Grant("A", token))
              : new AuthDecision.Abstain());
    }
  }

  @BeforeAll
  static void start() throws IOException {
    server = new AuditedServer(folder, builder -> builder.authenticator(new NamedByToken()));
    ann = server.connect("ann");
    bob = server.connect("bob");
  }

  @AfterAll
  static void stop() throws IOException {
    server.close();
  }

  private static String api(String subject, String body) throws IOException {
    return ask(ann, "ann", "$JS.API." + subject, FORGED, body);
  }

  private static void create(String stream) throws IOException {
    api("STREAM.CREATE." + stream, "{'name':'" + stream + "','allow_direct':true}");
  }

  private static String summary(JsonObject record) {
    JsonObject client = record.object("client");
    return String.join(
        " ",
        record.text("action"),
        record.text("outcome"),
        client.text("account"),
        client.text("user"));
  }

  private static long requests(String stream, String user, String way) {
    return server.records("read.A." + stream + ".>").stream()
        .filter(record -> record.object("client").text("user").equals(user))
        .mapToLong(record -> record.object("requests").number(way))
        .sum();
  }

  @Test
  void namesTheTrueUserOfEachChangeWithItsOutcome(@TempDir Path logs) throws IOException {
    try (LogLines log = new LogLines(logs)) {
      create("C");
      ask(ann, "ann", "C", "", "payload-Zq7");
      api("CONSUMER.CREATE.C.lasting", "{'stream_name':'C','config':{'durable_name':'lasting'}}");
      api("CONSUMER.CREATE.C.brief", "{'stream_name':'C','config':{'name':'brief'}}");
      api("CONSUMER.DELETE.C.brief", "");
      ask(bob, "bob", "a.CONSUMER.DELETE.C.lasting", FORGED, "");
      api("CONSUMER.DELETE.C.lasting", "");
      api("STREAM.INFO.C", "");
      api("STREAM.PURGE.C", "{'filter':'customer-Zq7'}");
      api("STREAM.UPDATE.C", "{broken-Zq7");
      api("STREAM.DELETE.C", "");

      List<JsonObject> records = server.await("change.A.C.>", 9);
      assertEquals(
          List.of(
              "stream.create ok A ann",
              "consumer.create ok A ann",
              "consumer.create ok A ann",
              "consumer.delete ok A ann",
              "consumer.delete ok B bob",
              "consumer.delete failed A ann",
              "stream.purge ok A ann",
              "stream.update failed A ann",
              "stream.delete ok A ann"),
          records.stream().map(AuditTrailTest::summary).toList());
      assertEquals(
          Map.of("stream", "C", "consumer", "lasting", "error", "consumer_not_found (10014)"),
          records.get(5).object("details").members());
      assertFalse(server.records(">").toString().contains("Zq7"));
      log.await("Stream 'A > C' was deleted by user \"ann\" of account \"A\" at \"127.0.0.1\"");
      log.await("Stream 'A > C' was purged by user \"ann\"");
      log.await("Consumer 'A > C > lasting' was deleted by user \"bob\" of account \"B\"");
      assertFalse(
          log.contain("brief' was deleted") || log.contain("Zq7") || log.contain("\"eve\""));
    }
  }

  @Test
  void masksAUserWhoIsNamedByAToken() throws IOException {
    create("T");
    RawClient client = server.open();
    client.handshake("{\"verbose\":false,\"auth_token\":\"key-Zq7\"}");
    client.publish("$JS.API.STREAM.DELETE.T", "");

    assertEquals(
        "stream.delete ok A [REDACTED]",
        summary(server.await("change.A.T.stream_delete.*", 1).getFirst()));
    assertFalse(server.records(">").toString().contains("Zq7"));
  }

  @Test
  void sumsReadsByUserAlsoInRunsAndAcrossAnImport() throws IOException {
    create("R");
    ask(ann, "ann", "R", "", "value");
    ann.send("PUB $JS.API.DIRECT.GET.R.R reply.ann 0\r\n\r\n".repeat(300));
    for (int i = 0; i < 300; i++) {
      assertTrue(ann.message().text().endsWith("value"));
    }
    ask(bob, "bob", "a.STREAM.MSG.GET.R", FORGED, "{'seq':1}");
    api("CONSUMER.CREATE.R.c", "{'stream_name':'R','config':{'durable_name':'c'}}");
    api("CONSUMER.MSG.NEXT.R.c", "1");

    Await.until("the last read is recorded", () -> requests("R", "ann", "pull") == 1);
    Await.until("that of bob too", () -> requests("R", "bob", "get") == 1);
    assertEquals(300, requests("R", "ann", "get"));
    assertEquals(1, requests("R", "ann", "consumer"));
  }

  @Test
  void recordsLoginsAndSumsRefusals() throws IOException {
    RawClient guest = server.connect("guest");
    guest.send("PUB closed 0\r\n\r\n".repeat(200) + "SUB closed 7\r\n");
    guest.flush();
    server.open().send("CONNECT {\"user\":\"stranger\",\"pass\":\"guess-Zq7\"}\r\n");
    server.open().send("CONNECT {\"auth_token\":\"token-Zq7\"}\r\n");

    Await.until(
        "each refused publish is counted",
        () ->
            server.records("refusal.A._.publish.*").stream()
                    .mapToLong(record -> record.number("count", 1))
                    .sum()
                == 200);
    assertTrue(server.records("refusal.A._.publish.*").size() < 20);
    assertEquals(
        "closed",
        server.await("refusal.A._.subscribe.*", 1).getFirst().object("details").text("subject"));
    assertEquals(
        List.of("login refused  [REDACTED]", "login refused  stranger"),
        server.await("refusal._._.login.*", 2).stream()
            .map(AuditTrailTest::summary)
            .sorted()
            .toList());
    assertTrue(
        server.records("login.A.>").stream()
            .map(AuditTrailTest::summary)
            .toList()
            .contains("login ok A guest"));
    assertFalse(server.records(">").toString().contains("Zq7"));
  }

  @Test
  void keepsTenantsAndEvenItsOwnUsersFromChangingRecords() throws IOException {
    server.await("trail.>", 1);
    ann.publish("AUDIT.change.A.FORGED.stream_delete._", "{}");
    assertTrue(api("STREAM.MSG.GET.AUDIT", "{'seq':1}").contains("10059"));
    assertTrue(api("STREAM.DELETE.AUDIT", "").contains("10059"));
    RawClient auditor = server.connect("auditor");
    assertTrue(ask(auditor, "auditor", "$JS.API.STREAM.PURGE.AUDIT", "", "").contains("error"));

    assertEquals(
        "stream.purge failed SECURITY auditor",
        summary(server.await("change.SECURITY.>", 1).getFirst()));
    assertEquals(1, server.records("change.SECURITY.>").size(), "its own requests leave no record");
    assertEquals(List.of(), server.records("change.A.FORGED.>"));
  }

  @Test
  void recordsWhoAsksForAReloadAndItsOutcome() throws IOException {
    String subject = "$SYS.REQ.SERVER." + server.server().identity().id();
    RawClient sys = server.connect("sys");
    ask(sys, "sys", subject + ".RELOAD", "", "");
    ask(sys, "sys", subject + ".PLUGIN.UNLOAD", "", "{'id':'absent'}");

    assertEquals(
        List.of("command.reload  SYS sys", "command.plugin.unload  SYS sys"),
        server.await("command.>", 2).stream().map(AuditTrailTest::summary).toList());
    assertEquals(
        List.of("config.reload ok  ", "plugin.unload refused  "),
        server.await("change._.>", 2).stream().map(AuditTrailTest::summary).toList());
  }
}
