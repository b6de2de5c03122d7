package io.natrium.http.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.jetstream.OpenUploads.Chunks;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.wire.Quoted;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges the chunks of broken uploads, also of those that a killed server has left. It does not act
 * as the user, whose login may be what has broken. The chunks' random subject proves that they are
 * the upload's, and the bucket's descriptions that they are unused. Thread: any; it works on its
 * pool.
 */
public final class ChunkSweeper {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkSweeper.class);
  private static final int PURGE_DENIED = 10110;
  private static final int MAX_PENDING = 10_000;
  private static final long DELAY_MILLIS = 1_000;

  /** After so many failures, the log names the chunks, and the tries become rare. */
  private static final int QUICK_TRIES = 120;

  private static final long SLOW_DELAY_MILLIS = 30_000;

  /** About a day. */
  private static final int MAX_TRIES = 3_000;

  private enum Stage {
    /** Its description may still be in flight, so nothing proves that the chunks are unused. */
    IN_DOUBT,
    FIRST_PURGE,
    /** A chunk in flight can arrive after the first purge. */
    SECOND_PURGE,
    OVER
  }

  private record Sweep(
      Chunks chunks,
      CompletableFuture<Void> tried,
      CompletableFuture<Void> freed,
      CompletableFuture<Void> over) {
    Sweep(Chunks chunks) {
      this(chunks, new CompletableFuture<>(), new CompletableFuture<>(), new CompletableFuture<>());
    }
  }

  private final JetStreams jetStreams;
  private final ScheduledExecutorService pool;
  private final OpenUploads records;
  private final Set<Sweep> pending = ConcurrentHashMap.newKeySet();

  /** Begins with the uploads that are recorded in a folder. */
  public ChunkSweeper(JetStreams jetStreams, ScheduledExecutorService pool, Path folder) {
    this.jetStreams = jetStreams;
    this.pool = pool;
    records = new OpenUploads(folder);
    recover(folder);
  }

  /** Records further uploads in another folder, and takes over those that are recorded there. */
  public void recordIn(Path folder) {
    onPool(() -> recover(folder));
  }

  private void recover(Path folder) {
    for (OpenUploads.Left left : records.recover(folder, MAX_PENDING)) {
      LOG.info(
          "Cleaning up after an interrupted HTTP upload to bucket {} in account {}",
          Quoted.of(left.chunks().bucket()),
          Quoted.of(left.chunks().account()));
      Sweep sweep = new Sweep(left.chunks());
      pending.add(sweep);
      schedule(sweep, 0, left.wasCommitting() ? Stage.IN_DOUBT : Stage.FIRST_PURGE, 0);
    }
  }

  /** Records an upload before its first chunk. */
  CompletableFuture<Void> opened(Chunks chunks) {
    return onPool(() -> records.add(chunks));
  }

  /** Records that its description is about to be sent. */
  CompletableFuture<Void> committing(Chunks chunks) {
    return onPool(() -> records.committing(chunks));
  }

  /** Forgets an upload whose chunks stay. */
  void closed(Chunks chunks) {
    onPool(() -> records.remove(chunks.nuid()));
  }

  private CompletableFuture<Void> onPool(Runnable task) {
    try {
      return CompletableFuture.runAsync(task, pool);
    } catch (RejectedExecutionException stopped) {
      return CompletableFuture.failedFuture(new Problem(503, "the plugin http stops"));
    }
  }

  /**
   * Purges once the chunks in flight are answered. Completes after the first try, and goes on if
   * that fails.
   */
  CompletableFuture<Void> sweep(Chunks chunks, CompletableFuture<Void> inFlight) {
    Sweep sweep = new Sweep(chunks);
    pending.add(sweep);
    if (pending.size() > MAX_PENDING) {
      giveUp(sweep, "too many purges wait");
    } else {
      inFlight.whenComplete((acked, failure) -> schedule(sweep, 0, Stage.FIRST_PURGE, 0));
    }
    return sweep.tried;
  }

  /**
   * Completes when broken uploads take no more room in the bucket of a new one, or after some
   * seconds.
   */
  CompletableFuture<Void> whenFreed(Chunks next) {
    CompletableFuture<Void> freed =
        CompletableFuture.allOf(
            pending.stream()
                .filter(
                    sweep ->
                        sweep.chunks.account().equals(next.account())
                            && sweep.chunks.bucket().equals(next.bucket())
                            && sweep.chunks.domain().equals(next.domain()))
                .map(Sweep::freed)
                .toArray(CompletableFuture<?>[]::new));
    if (!freed.isDone()) {
      pool.schedule(
          () -> freed.complete(null), StreamClient.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
    return freed;
  }

  private void schedule(Sweep sweep, long millis, Stage stage, int failures) {
    try {
      pool.schedule(() -> run(sweep, stage, failures), millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException stopped) {
      leave(sweep);
    }
  }

  private void run(Sweep sweep, Stage stage, int failures) {
    Stages.attempt(() -> advance(sweep.chunks, stage))
        .whenComplete(
            (next, failure) -> {
              if (failure != null) {
                failed(sweep, stage, failures + 1, Problem.of(failure));
              } else if (next == Stage.OVER) {
                finish(sweep);
              } else {
                sweep.freed.complete(null);
                schedule(sweep, DELAY_MILLIS, next, failures);
              }
              sweep.tried.complete(null);
            });
  }

  private void failed(Sweep sweep, Stage stage, int failures, Problem problem) {
    // While a server starts, an account may not have its JetStream yet.
    boolean mayPass = problem.isTemporary() || (problem.status() == 403 && failures < QUICK_TRIES);
    if (problem.status() == 404) {
      finish(sweep);
    } else if (!mayPass || failures == MAX_TRIES || problem.errorCode() == PURGE_DENIED) {
      giveUp(sweep, problem.detail());
    } else {
      if (failures == QUICK_TRIES) {
        warn(sweep.chunks, problem.detail());
        sweep.freed.complete(null);
      }
      schedule(sweep, failures < QUICK_TRIES ? DELAY_MILLIS : SLOW_DELAY_MILLIS, stage, failures);
    }
  }

  private CompletableFuture<Stage> advance(Chunks chunks, Stage stage) {
    if (stage == Stage.SECOND_PURGE) {
      return purge(chunks).thenApply(purged -> Stage.OVER);
    }
    return isDescribed(chunks)
        .thenCompose(
            isUsed -> {
              if (!isUsed && stage == Stage.FIRST_PURGE) {
                return purge(chunks).thenApply(purged -> Stage.SECOND_PURGE);
              }
              if (!isUsed) {
                warn(chunks, "the server ended while it stored the object's description");
              }
              return CompletableFuture.completedFuture(Stage.OVER);
            });
  }

  private CompletableFuture<JsonObject> purge(Chunks chunks) {
    return jetStreams.ask(
        chunks.account(), chunks.api("STREAM.PURGE"), Map.of("filter", chunks.subject()));
  }

  /**
   * A record can outlive its upload, as in a copied folder, and the object can be renamed since.
   */
  private CompletableFuture<Boolean> isDescribed(Chunks chunks) {
    return get(chunks, Map.of("last_by_subj", chunks.subject()))
        .thenCompose(
            last -> {
              CompletableFuture<Boolean> found = new CompletableFuture<>();
              last.ifPresentOrElse(
                  chunk -> search(chunks, chunk.sequence(), found), () -> found.complete(false));
              return found;
            });
  }

  /** A description follows its last chunk. */
  private void search(Chunks chunks, long after, CompletableFuture<Boolean> found) {
    get(chunks, Map.of("seq", after + 1, "next_by_subj", "$O." + chunks.bucket() + ".M.>"))
        .whenCompleteAsync(
            (next, failure) -> {
              if (failure != null) {
                found.completeExceptionally(failure);
              } else if (next.isEmpty()
                  || new String(next.get().message().payload(), UTF_8).contains(chunks.nuid())) {
                found.complete(next.isPresent());
              } else {
                search(chunks, next.get().sequence(), found);
              }
            },
            pool);
  }

  private CompletableFuture<Optional<Stored>> get(Chunks chunks, Map<String, ?> which) {
    return StreamClient.messageOf(
        jetStreams.ask(chunks.account(), chunks.api("STREAM.MSG.GET"), which));
  }

  private static void warn(Chunks chunks, String why) {
    LOG.warn(
        "Chunks of a broken HTTP upload may be left; purge {} in account {}: {}",
        chunks.subject(),
        Quoted.of(chunks.account()),
        Quoted.of(why));
  }

  private void giveUp(Sweep sweep, String why) {
    warn(sweep.chunks, why);
    finish(sweep);
  }

  private void finish(Sweep sweep) {
    closed(sweep.chunks);
    end(sweep);
  }

  /** The record stays, but the plugin may never start here again. */
  private void leave(Sweep sweep) {
    if (!sweep.freed.isDone()) {
      warn(sweep.chunks, "the plugin stops, and tries again at its next start");
    }
    end(sweep);
  }

  private void end(Sweep sweep) {
    pending.remove(sweep);
    sweep.tried.complete(null);
    sweep.freed.complete(null);
    sweep.over.complete(null);
  }

  /** Completes when the purges that wait now are over. */
  public CompletableFuture<Void> whenSwept() {
    return CompletableFuture.allOf(
            pending.stream().map(Sweep::over).toArray(CompletableFuture<?>[]::new))
        .thenCompose(over -> onPool(() -> {}));
  }

  public void close() {
    pending.forEach(this::leave);
    records.close();
  }
}
