package io.natrium.shared.log.engine;

import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Erasure;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.read.SegmentReads;
import io.natrium.shared.log.seal.ChunkScrub;
import io.natrium.shared.log.seal.Scrub;
import io.natrium.shared.log.seal.Sealer;
import io.natrium.shared.log.seal.Sealing;
import io.natrium.shared.log.task.FailStop;
import io.natrium.shared.log.task.Timers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Erases, deletes, seals and scrubs, one task after another on a thread that may block. Owner: the
 * thread of the log.
 */
final class Housekeeping {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  private static final long FIRST_RETRY = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long MAX_RETRY = TimeUnit.SECONDS.toNanos(2);

  private static final long LOG_INTERVAL = TimeUnit.SECONDS.toNanos(10);

  /** Chunk files that one task deletes, so that a large stream holds up no sealing for long. */
  private static final int DELETED_AT_ONCE = 16;

  /** A task that may block. */
  private interface Work {
    void run() throws IOException;
  }

  private final StoreFiles files;
  private final Segments segments;
  private final Chunks chunks;
  private final Sealer sealer;
  private final RecordLog.Applier applier;
  private final Timers timers;
  private final FailStop owner;
  private final ScheduledExecutorService workers;
  private final ArrayDeque<Segment> unused = new ArrayDeque<>();
  private final ArrayDeque<ChunkFile> unusedFiles = new ArrayDeque<>();
  private final ArrayDeque<Erasure> erasures = new ArrayDeque<>();
  private final Set<ChunkFile> wipes = new LinkedHashSet<>();

  /** No failed task is tried again before this time. */
  private long nextTry;

  /** No failure is logged before this time. */
  private long silentUntil;

  /** The ns that the last failure has waited. Doubles while tasks fail soon after each other. */
  private long retryDelay;

  /** Whether an erasure or a deletion has failed, so that the next one waits like other tasks. */
  private boolean isErasureFailing;

  private boolean isDeletionFailing;

  // Whether these have had their turn since the last sealing, for which writes may be waiting.
  private boolean hasDeletedFiles;
  private boolean hasScrubbed;

  private SegmentReads reads;
  private Runnable onProgress = () -> {};
  private long secret;

  /** Null unless a file is to be scrubbed. */
  private Runnable wantedScrub;

  /** Begins at random, so that a server that restarts often comes to every file. */
  private int scrubbed;

  private Runnable whenPaused;
  private boolean isPaused;
  private boolean isReserveTried;
  private boolean isBusy = true;
  private volatile boolean isClosed;

  /** Held while a task runs. */
  private final ReentrantLock work = new ReentrantLock();

  Housekeeping(
      StoreFiles files,
      Segments segments,
      Chunks chunks,
      Sealer sealer,
      RecordLog.Applier applier,
      Timers timers,
      long seed) {
    this.files = files;
    this.segments = segments;
    this.chunks = chunks;
    this.sealer = sealer;
    this.applier = applier;
    this.timers = timers;
    owner = timers.owner();
    workers = timers.workers();
    nextTry = timers.now();
    silentUntil = nextTry;
    scrubbed = Math.floorMod(seed, 1 << 30);
  }

  /**
   * Begins, once the store is recovered.
   *
   * @param progress told when a task has ended; must not use the log before it returns
   */
  void begin(SegmentReads newReads, long newSecret, Runnable progress) {
    reads = newReads;
    secret = newSecret;
    onProgress = progress;
    isBusy = false;
  }

  /** The erasures that are not done yet. */
  Collection<Erasure> erasures() {
    return erasures;
  }

  /** Whether a file is being overwritten, or waits for that. */
  boolean isWiping(ChunkFile file) {
    return wipes.contains(file);
  }

  /** Bytes of the segments that wait to be deleted. */
  long unusedBytes() {
    return unused.stream().mapToLong(segment -> segment.size).sum();
  }

  /** Whether it will free space without anybody's help. */
  boolean isFreeing() {
    return !isClosed
        && mayRetry()
        && (!unused.isEmpty() || !unusedFiles.isEmpty() || !wipes.isEmpty() || sealer.hasWork());
  }

  private boolean mayRetry() {
    return timers.now() - nextTry >= 0;
  }

  /** Deletes what no checkpoint speaks of any more. */
  void delete(List<Segment> dropped, List<ChunkFile> droppedFiles) {
    unused.addAll(dropped);
    unusedFiles.addAll(droppedFiles);
    next();
  }

  /** Overwrites a message that is released. */
  void erase(Erasure erasure) {
    erasures.add(erasure);
    next();
  }

  /** Overwrites files whose messages have moved. */
  void wipe(List<ChunkFile> moved) {
    wipes.addAll(moved);
  }

  /**
   * Has the next segment or chunk file in turn scrubbed.
   *
   * @param onLostState runs if the damage may have taken records that a recovery needs
   */
  void scrub(Runnable onLostState) {
    wantedScrub = onLostState;
    next();
  }

  /** Uses a quiet moment. */
  void idle() {
    isReserveTried = files.reserve().isWhole();
    next();
  }

  /** Begins no task until {@link #resume}; the answer comes when none runs any more. */
  void pause(Runnable paused) {
    whenPaused = paused;
    next();
  }

  /** Goes on. */
  void resume() {
    isPaused = false;
    next();
  }

  /** Begins the next task unless one runs. */
  void next() {
    if (isBusy || isClosed || isPaused) {
      return;
    }
    if (whenPaused != null) {
      Runnable told = whenPaused;
      whenPaused = null;
      isPaused = true;
      told.run();
      return;
    }
    boolean mayErase = mayRetry() || !isErasureFailing;
    boolean mayDelete = mayRetry() || !isDeletionFailing;
    Segment deletable = mayDelete ? deletable() : null;
    if (!erasures.isEmpty() && mayErase) {
      erase();
    } else if (!wipes.isEmpty() && mayErase) {
      wipe(wipes.iterator().next());
    } else if (deletable != null) {
      isDeletionFailing = true; // until it has succeeded
      run(() -> files.delete(deletable), () -> deleted(deletable));
    } else if (!unusedFiles.isEmpty() && mayDelete && !hasDeletedFiles) {
      deleteFiles();
    } else if (!isReserveTried) {
      isReserveTried = true;
      run(() -> files.reserve().take(), () -> {});
    } else if (wantsScrub() && !hasScrubbed) {
      scrubNext(wantedScrub);
    } else if (!seal()) {
      if (!unusedFiles.isEmpty() && mayDelete) {
        deleteFiles();
      } else if (wantsScrub()) {
        scrubNext(wantedScrub);
      }
    }
  }

  private boolean wantsScrub() {
    return wantedScrub != null && !segments.order().isEmpty();
  }

  /** An unused segment in which no erasure is left to do; null if there is none. */
  private Segment deletable() {
    return unused.stream()
        .filter(segment -> erasures.stream().noneMatch(each -> each.segment() == segment))
        .findFirst()
        .orElse(null);
  }

  /**
   * Runs the first erasure. It waits at the end of the queue, so that a failing one blocks no
   * other.
   */
  private void erase() {
    Erasure erasure = erasures.remove();
    erasures.add(erasure);
    isErasureFailing = true; // until it has succeeded
    run(() -> erasure.run(files, secret), () -> erased(erasure));
  }

  private void erased(Erasure erasure) {
    isErasureFailing = false;
    erasures.removeLastOccurrence(erasure);
    reads.forget(erasure.segment());
  }

  private void wipe(ChunkFile file) {
    isErasureFailing = true;
    run(
        () -> files.wipe(file),
        () -> {
          isErasureFailing = false;
          wipes.remove(file);
          chunks.wiped(file);
        });
  }

  private void deleted(Segment segment) {
    isDeletionFailing = false;
    unused.remove(segment);
    reads.forget(segment);
    segments.forget(segment);
  }

  private void deleteFiles() {
    List<ChunkFile> some = unusedFiles.stream().limit(DELETED_AT_ONCE).toList();
    isDeletionFailing = true;
    hasDeletedFiles = true;
    run(
        () -> {
          for (ChunkFile file : some) {
            files.chunks().delete(file.number);
          }
        },
        () -> {
          isDeletionFailing = false;
          some.forEach(any -> chunks.deleted(unusedFiles.remove()));
        });
  }

  /** Begins a sealing; false if there is none to begin. */
  private boolean seal() {
    hasDeletedFiles = false;
    hasScrubbed = false;
    Sealing sealing = sealer.isBusy() || !mayRetry() ? null : sealer.begin(secret);
    if (sealing != null) {
      run(
          () -> copy(sealing),
          () -> {
            sealer.sealed();
            move();
          },
          () -> Arrays.stream(sealer.failed(timers.now())).forEach(this::wakeAfter));
    }
    return sealing != null;
  }

  /** On a worker. Only a failure of the disk is worth another try. */
  private static void copy(Sealing sealing) throws IOException {
    try {
      sealing.run();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (RuntimeException | Error e) {
      throw new StoreError("seal", e);
    }
  }

  private void move() {
    if (isClosed) {
      return;
    }
    if (sealer.move()) {
      owner.execute(this::move);
    } else {
      onProgress.run();
    }
  }

  /** Tells the rest of the moves at once, since a checkpoint is to be written. */
  void finishMoves() {
    while (sealer.move()) {
      // until none is left
    }
  }

  private void run(Work task, Runnable then) {
    run(task, then, () -> {});
  }

  private void run(Work task, Runnable then, Runnable onFailure) {
    isBusy = true;
    try {
      workers.execute(
          () -> {
            IOException failure = null;
            work.lock();
            try {
              if (!isClosed) {
                task.run();
              }
            } catch (IOException e) {
              failure = e;
            } catch (RuntimeException | LinkageError e) {
              failure = new IOException(e); // such as from the journal of a plugin
            } catch (Error e) {
              failure = new IOException(owner.stop("tidy the store", e));
            } finally {
              work.unlock();
            }
            IOException cause = failure;
            owner.execute(() -> done(cause, cause == null ? then : onFailure));
          });
    } catch (RejectedExecutionException e) {
      isClosed = true; // the server ends
    }
  }

  private void done(IOException failure, Runnable then) {
    isBusy = false;
    if (isClosed) {
      return;
    }
    if (failure != null) {
      retryLater();
      if (timers.now() - silentUntil >= 0) {
        silentUntil = timers.now() + LOG_INTERVAL;
        LOG.warn("Cannot tidy the store {}: {}", files.directory().path(), failure.toString());
      }
    }
    then.run();
    onProgress.run();
  }

  private void retryLater() {
    long now = timers.now();
    retryDelay = now - nextTry > MAX_RETRY ? 0 : retryDelay;
    retryDelay = Math.min(Math.max(FIRST_RETRY, 2 * retryDelay), MAX_RETRY);
    nextTry = now + retryDelay;
    wakeAfter(retryDelay);
  }

  private void wakeAfter(long nanos) {
    try {
      workers.schedule(onProgress, nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      isClosed = true; // the server ends
    }
  }

  private void scrubNext(Runnable onLostState) {
    wantedScrub = null;
    hasScrubbed = true;
    List<Segment> order = segments.order();
    scrubbed = (scrubbed + 1) % (order.size() + chunks.files().size());
    if (scrubbed < order.size()) {
      scrub(order.get(scrubbed), onLostState);
    } else {
      scrub(List.copyOf(chunks.files().values()).get(scrubbed - order.size()));
    }
  }

  private void scrub(Segment segment, Runnable onLostState) {
    Scrub scrub = new Scrub(segment);
    run(
        () -> scrub.run(files, secret),
        () -> {
          if (scrub.places() > 0) {
            LOG.error(
                "Segment {} of the store {} is damaged in {} places; see natrium store repair",
                segment,
                files.directory().path(),
                scrub.places());
            segment.isDamaged = true;
            applier.damaged(scrub::hits);
            if (!segment.isSettled) {
              onLostState.run();
            }
          }
        });
  }

  private void scrub(ChunkFile file) {
    ChunkScrub scrub = new ChunkScrub(file);
    run(
        () -> scrub.run(files),
        () -> {
          file.isDamaged = false; // a peer may have replaced the damaged messages
          ChunkScrub.report(scrub.damaged(), files, applier);
          if (scrub.hasDamagedFooter() && file.liveChunks > 0) {
            chunks.footerDamaged(file);
          }
        });
  }

  /** Waits for the task that runs; no other begins. */
  void close() {
    isClosed = true;
    work.lock();
    try {
      wantedScrub = null;
    } finally {
      work.unlock();
    }
  }
}
