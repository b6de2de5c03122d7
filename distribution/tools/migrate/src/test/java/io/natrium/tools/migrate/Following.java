package io.natrium.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.Await;
import io.natrium.tools.migrate.api.Json;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/** A {@code follow} that runs beside a test. */
final class Following implements AutoCloseable {
  private final Side target;
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Run> ended = new CompletableFuture<>();
  private final Thread thread;

  Following(String from, Side target, String flags) {
    this.target = target;
    String words = "follow --interval 10ms --from " + from + " --to " + target.address() + flags;
    thread =
        new Thread(
            () -> {
              try {
                ended.complete(Run.of(List.of(words.split(" ")), Map.of(), lines::add));
              } catch (RuntimeException | AssertionError e) {
                ended.completeExceptionally(e);
              }
            });
    thread.start();
  }

  /** Waits until the standby reports a time after this call. */
  void awaitCurrent() {
    Instant now = Instant.now();
    await(
        "a complete pass",
        () -> {
          assertEquals(null, ended.getNow(null));
          return heartbeat().has("time") && Instant.parse(heartbeat().text("time")).isAfter(now);
        });
  }

  private void await(String what, BooleanSupplier condition) {
    try {
      Await.until(what, condition::getAsBoolean);
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + '\n' + String.join("\n", lines), e);
    }
  }

  private JsonObject heartbeat() {
    String subject = "_NATRIUM.MIGRATION./follow";
    String get = "{'last_by_subj':'" + subject + "'}";
    return target.error("STREAM.MSG.GET.NATRIUM_MIGRATION", get).isEmpty()
        ? JsonObject.read(target.last("NATRIUM_MIGRATION", subject))
        : Json.EMPTY;
  }

  void awaitLine(String text) {
    await("a line with " + text, () -> lines.stream().anyMatch(each -> each.contains(text)));
  }

  Run awaitEnd() {
    return ended.join();
  }

  @Override
  public void close() {
    thread.interrupt();
    ended.join();
  }
}
