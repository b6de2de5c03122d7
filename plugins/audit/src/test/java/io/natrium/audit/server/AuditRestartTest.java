package io.natrium.audit.server;

import static io.natrium.audit.server.AuditedServer.ask;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.audit.Actor;
import io.natrium.spi.audit.Audit;
import io.natrium.spi.audit.AuditEvent;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class AuditRestartTest {

  @TempDir private Path folder;

  /** A third party that reports changes. */
  private static final class Reporter implements ServerPlugin {
    private volatile Audit audit;

    @Override
    public void declare(Declaration declaration) {
      declaration.uses(Audit.class, true);
    }

    @Override
    public void start(PluginContext context) {
      context.whenAvailable(Audit.class, found -> audit = found.orElseThrow());
    }

    void report(String stream, String padding) {
      audit.report(
          new AuditEvent(
              AuditEvent.Kind.CHANGE,
              "test",
              AuditEvent.Outcome.OK,
              Actor.SERVER,
              "A",
              Map.of("stream", stream, "padding", padding)));
    }
  }

  private final Reporter reporter = new Reporter();

  private AuditedServer start() throws IOException {
    return new AuditedServer(folder, builder -> builder.plugin("reporter", reporter));
  }

  @Test
  void recordsEachChangeOnceThroughReloadsOfThePlugin() throws IOException {
    try (AuditedServer server = start()) {
      RawClient ann = server.connect("ann");
      int changes = 0;
      for (int i = 0; i < 2; i++) {
        CompletableFuture<?> reload = server.server().reloadPlugin("audit", Duration.ofSeconds(1));
        do {
          ask(ann, "ann", "$JS.API.CONSUMER.DELETE.S.c" + changes++, "", "");
        } while (!reload.isDone() && changes < 200 * (i + 1));
        reload.join();
      }

      server.await("change._._.plugin_reload.*", 2);
      List<JsonObject> records = server.await("change.A.S.>", changes);
      assertEquals(changes, records.size());
      assertEquals(
          changes,
          records.stream()
              .map(record -> record.object("details").text("consumer"))
              .distinct()
              .count());
      assertEquals(List.of(), server.records("trail.*.*.audit_loss.*"));
    }
  }

  @Test
  void keepsUnstoredRecordsThroughARestartAndReportsTheirAbsence() throws IOException {
    try (AuditedServer server = start()) {
      server.await("trail.>", 1);
      server.refuseRecords(true);
      reporter.report("KEPT", "");
    }
    Path saved = folder.resolve("store/audit/audit-unsent-1.jsonl");
    assertTrue(Files.readString(saved, UTF_8).contains("KEPT"));
    Instant beforeLoss;
    try (AuditedServer server = start()) {
      server.refuseRecords(false);
      server.await("trail.*.*.audit_start.*", 2);
      assertEquals(1, server.await("change.A.KEPT.>", 1).size());
      assertEquals(List.of(), server.records("trail.*.*.audit_loss.*"));
      assertFalse(Files.exists(saved));
      beforeLoss = Instant.now();
    }
    Files.writeString(saved, "{\"records\":3}\n"); // as if cut short
    try (AuditedServer server = start()) {
      JsonObject loss = server.await("trail.*.*.audit_loss.*", 1).getFirst();
      assertEquals("crash", loss.text("cause"));
      assertTrue(Instant.parse(loss.text("to")).isAfter(beforeLoss));
      assertTrue(Instant.parse(loss.text("from")).isBefore(Instant.parse(loss.text("to"))));
    }
  }

  @Test
  void countsEachChangeForWhichItHasNoRoom() throws IOException {
    try (AuditedServer server =
        new AuditedServer(
            folder, builder -> builder.plugin("reporter", reporter).memoryBudget(64 << 20))) {
      server.await("trail.>", 1);
      server.refuseRecords(true);
      for (int i = 0; i < 500; i++) {
        reporter.report("MANY", "x".repeat(10_000));
      }
      server.refuseRecords(false);

      server.await("trail.*.*.audit_loss.*", 1);
      Await.until(
          "each change is stored or counted",
          () ->
              server.records("change.A.MANY.>").size()
                      + server.records("trail.*.*.audit_loss.*").stream()
                          .mapToLong(loss -> loss.number("count"))
                          .sum()
                  == 500);
    }
  }

  @Test
  void createsItsStreamAgainAndNamesWhoDeletedIt() throws IOException {
    try (AuditedServer server = start()) {
      server.await("trail.>", 1);
      ask(server.connect("auditor"), "auditor", "$JS.API.STREAM.DELETE.AUDIT", "", "");

      JsonObject record = server.await("change.SECURITY.AUDIT.stream_delete.*", 1).getFirst();
      assertEquals("auditor", record.object("client").text("user"));
    }
  }
}
