package io.natrium.jetstream.shard;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a shard that has stalled. Each second it asks the shard what it waits for; a shard that
 * does not answer is stuck itself. It counts its checks and not the time, so a process that was
 * suspended raises no alarm. Owner: the thread that calls {@link #check}, which is not the shard's.
 */
public final class Watchdog {

  /** The checks, one each second, after which a wait without progress is a stall. */
  static final int MAX_SECONDS = 30;

  private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);

  private final Executor shard;
  private final Supplier<List<Wait>> waits;
  private final Thread thread;
  private CompletableFuture<List<Wait>> probe = CompletableFuture.completedFuture(List.of());

  /** How many checks have found each wait, the most telling one first. */
  private Map<Wait, Integer> ages = Map.of();

  private int unanswered;
  private volatile String stall = "";

  /** Makes a watchdog; {@code waits} is called on the shard. */
  Watchdog(Executor shard, Supplier<List<Wait>> waits, Thread thread) {
    this.shard = shard;
    this.waits = waits;
    this.thread = thread;
  }

  /** What the stalled shard waits for, empty while it makes progress. Thread: any. */
  public String stall() {
    return stall;
  }

  /** Call it once a second. */
  public void check() {
    if (!probe.isDone()) {
      if (++unanswered == MAX_SECONDS) {
        Throwable place = new Throwable("Stack of " + thread.getName());
        place.setStackTrace(thread.getStackTrace());
        stalled("its thread is blocked", place);
      }
      return;
    }
    Map<Wait, Integer> found = new LinkedHashMap<>();
    probe.join().forEach(wait -> found.put(wait, ages.getOrDefault(wait, 0) + 1));
    ages = found;
    unanswered = 0;
    CompletableFuture<List<Wait>> next = new CompletableFuture<>();
    probe = next;
    shard.execute(() -> next.complete(waits.get()));
    found.entrySet().stream()
        .filter(each -> each.getValue() >= MAX_SECONDS)
        .findFirst()
        .ifPresentOrElse(each -> stalled(each.getKey().description(), null), this::proceeds);
  }

  private void stalled(String why, @Nullable Throwable place) {
    String text =
        "shard " + thread.getName() + " has made no progress for " + MAX_SECONDS + " s: " + why;
    if (!text.equals(stall)) {
      LOG.error("JetStream {}", text, place);
      stall = text;
    }
  }

  private void proceeds() {
    if (!stall.isEmpty()) {
      stall = "";
      LOG.info("JetStream shard {} makes progress again", thread.getName());
    }
  }
}
