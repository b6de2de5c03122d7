package io.natrium.shared.log.engine;

import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Erasure;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.read.SegmentReads;
import io.natrium.shared.log.seal.Sealer;
import io.natrium.shared.log.seal.Sealing;
import io.natrium.shared.log.task.SlowStep;
import io.natrium.shared.log.task.Timers;
import io.natrium.shared.log.task.Worker;
import io.natrium.spi.time.Backoff;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues erasures, deletions, sealings and scrubs, and gives the worker the most urgent one. Owner:
 * the log's thread.
 */
final class BackgroundJobs {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  private static final long LOG_INTERVAL = TimeUnit.SECONDS.toNanos(10);
  private static final Duration FIRST_RETRY = Duration.ofMillis(100);
  private static final Duration MAX_RETRY = Duration.ofSeconds(2);

  private enum Kind {
    ERASE,
    CLEAR,
    SEARCH,
    DELETE,
    RESERVE,
    SCRUB,
    SEAL
  }

  private final StoreFiles files;
  private final Segments segments;
  private final Chunks chunks;
  private final Sealer sealer;
  private final FormerCopies formerCopies;
  private final SegmentReads reads;
  private final Timers timers;
  private final long secret;
  private final Worker worker;
  private final DeletionPace pace;

  private final ArrayDeque<Segment> unused = new ArrayDeque<>();
  private final ArrayDeque<ChunkFile> unusedFiles = new ArrayDeque<>();
  private final ArrayDeque<Erasure> erasures = new ArrayDeque<>();
  private final Set<ChunkFile> wipes = new LinkedHashSet<>();

  /** Each kind waits by itself, so that a lasting failure of one starves no other. */
  private final Map<Kind, Backoff> retries = new EnumMap<>(Kind.class);

  /** The kinds that have had their turn since the last sealing, for which writes may be waiting. */
  private final Set<Kind> served = EnumSet.noneOf(Kind.class);

  private @Nullable Job refill;
  private @Nullable Supplier<Job> scrub;
  private @Nullable Runnable whenPaused;
  private Runnable onProgress = () -> {};

  /** No failure is logged before this time. */
  private long silentUntil;

  BackgroundJobs(
      StoreFiles files,
      Segments segments,
      Chunks chunks,
      Sealer sealer,
      FormerCopies formerCopies,
      SegmentReads reads,
      Timers timers,
      long secret) {
    this.files = files;
    this.segments = segments;
    this.chunks = chunks;
    this.sealer = sealer;
    this.formerCopies = formerCopies;
    this.reads = reads;
    this.timers = timers;
    this.secret = secret;
    worker = new Worker(timers);
    pace = new DeletionPace(timers.now());
    silentUntil = timers.now();
  }

  /**
   * Begins, once the store is recovered.
   *
   * @param progress told on any thread when {@link #startNext} may find a job
   */
  void begin(Runnable progress) {
    onProgress = progress;
    refill = refillJob();
    worker.resume();
  }

  /** The erasures that are not done yet. */
  Collection<Erasure> erasures() {
    return erasures;
  }

  /** Whether a file is being overwritten, or waits for that. */
  boolean isWiping(ChunkFile file) {
    return wipes.contains(file);
  }

  /** The segments that wait to be deleted. */
  Collection<Segment> unusedSegments() {
    return unused;
  }

  /** Bytes of the segments that wait to be deleted. */
  long unusedBytes() {
    return unused.stream().mapToLong(Segment::size).sum();
  }

  /** Whether it will free space without anybody's help. */
  boolean isFreeing() {
    return !worker.isClosed()
        && maySeal()
        && mayTry(Kind.ERASE)
        && (!unused.isEmpty() || !unusedFiles.isEmpty() || !wipes.isEmpty() || sealer.hasWork());
  }

  /** Deletes what the durable checkpoint has dropped. */
  void delete(List<Segment> dropped, List<ChunkFile> droppedFiles) {
    dropped.forEach(formerCopies::dropped);
    unused.addAll(dropped);
    unusedFiles.addAll(droppedFiles);
    startNext();
  }

  /** Lets the next deletion begin without a pause. */
  void hurryDeletion() {
    pace.skipPause(timers.now());
  }

  /** Overwrites a message that is released. */
  void erase(Erasure erasure) {
    erasures.add(erasure);
    startNext();
  }

  /** Overwrites files whose messages have moved. */
  void wipe(List<ChunkFile> moved) {
    wipes.addAll(moved);
  }

  /** Scrubs a file, which is chosen when the job begins. */
  void scrub(Supplier<Job> job) {
    scrub = job;
    startNext();
  }

  /** Takes back what the reserve has given away. */
  void refillReserve() {
    refill = files.reserve().isWhole() ? null : refillJob();
    startNext();
  }

  private Job refillJob() {
    return new Job(files.reserve()::take, () -> {});
  }

  /** Begins no job until {@link #resume}; the answer comes when none runs any more. */
  void pause(Runnable paused) {
    whenPaused = paused;
    startNext();
  }

  void resume() {
    worker.resume();
    startNext();
  }

  /** Begins the next job unless one runs. */
  void startNext() {
    if (!worker.isIdle()) {
      return;
    }
    if (whenPaused != null) {
      Runnable paused = whenPaused;
      whenPaused = null;
      worker.pause();
      paused.run();
    } else if (!startErasure() && !startSegmentDeletion() && !startClearing() && !startInTurn()) {
      served.clear();
      if (!startSealing()) {
        startInTurn();
      }
    }
  }

  /** Begins one of the jobs that take turns with sealing; false if there is none. */
  private boolean startInTurn() {
    return startSearch() || startFileDeletion() || startRefill() || startScrub();
  }

  private boolean mayTry(Kind kind) {
    Backoff retry = retries.get(kind);
    return retry == null || retry.isDue(timers.now());
  }

  /** A sealing takes space, which only a deletion gives back. */
  private boolean maySeal() {
    return mayTry(Kind.SEAL) && mayTry(Kind.DELETE);
  }

  private boolean startErasure() {
    if (erasures.isEmpty() && wipes.isEmpty() || !mayTry(Kind.ERASE)) {
      return false;
    }
    start(Kind.ERASE, erasures.isEmpty() ? wipeJob(wipes.iterator().next()) : erasureJob());
    return true;
  }

  /** The erasures wait at the end of the queue, so that a failing one blocks no other. */
  private Job erasureJob() {
    Erasure first = erasures.remove();
    List<Erasure> near = new ArrayList<>(List.of(first));
    while (!erasures.isEmpty() && first.isShortlyBefore(erasures.element())) {
      near.add(erasures.remove());
    }
    erasures.addAll(near);
    return new Job(
        () -> Erasure.run(near, files, secret),
        () -> {
          for (int i = near.size() - 1; i >= 0; i--) {
            erasures.removeLastOccurrence(near.get(i));
          }
          reads.forget(first.segment());
        });
  }

  private Job wipeJob(ChunkFile file) {
    if (file.erasing() != ChunkFile.Erasing.WIPE) {
      throw StoreError.violation(file + " is wiped before it is rewritten");
    }
    return new Job(
        () -> files.wipe(file),
        () -> {
          wipes.remove(file);
          chunks.wiped(file);
        });
  }

  private boolean startSearch() {
    if (!formerCopies.isSearching() || !mayTry(Kind.SEARCH) || !served.add(Kind.SEARCH)) {
      return false;
    }
    start(Kind.SEARCH, formerCopies.nextSearch());
    return true;
  }

  private boolean startSegmentDeletion() {
    for (Segment segment : unused) {
      if (mayTry(Kind.DELETE) && erasures.stream().noneMatch(each -> each.segment() == segment)) {
        if (segment.state() != Segment.State.DROPPED) {
          throw StoreError.violation(segment + " is deleted while it is " + segment.state());
        }
        start(Kind.DELETE, new Job(() -> files.delete(segment), () -> deleted(segment)));
        return true;
      }
    }
    return false;
  }

  private void deleted(Segment segment) {
    unused.remove(segment);
    reads.forget(segment);
    segments.deleted(segment);
  }

  /** Overwrites what an adopted file has beside its messages, or else has it rewritten. */
  private boolean startClearing() {
    ChunkFile file = chunks.takeUncleared();
    if (file == null) {
      return false;
    }
    AtomicBoolean isCleared = new AtomicBoolean();
    Runnable end =
        () -> {
          if (isCleared.get()) {
            chunks.cleared(file);
          } else {
            chunks.notCleared(file);
          }
        };
    start(Kind.CLEAR, new Job(() -> isCleared.set(files.clear(file)), end, end));
    return true;
  }

  private boolean startFileDeletion() {
    long began = timers.now();
    if (unusedFiles.isEmpty()
        || !pace.isDue(began)
        || !mayTry(Kind.DELETE)
        || !served.add(Kind.DELETE)) {
      return false;
    }
    List<ChunkFile> some = pace.step(unusedFiles);
    Worker.Work deletion =
        () -> {
          for (ChunkFile file : some) {
            files.chunks().delete(file.number);
          }
        };
    start(Kind.DELETE, new Job(deletion, () -> filesDeleted(some, began)));
    return true;
  }

  private void filesDeleted(List<ChunkFile> some, long began) {
    some.forEach(any -> chunks.deleted(unusedFiles.remove()));
    long pause = pace.deleted(some, began, timers.now());
    if (pause > 0) {
      worker.schedule(onProgress, pause);
    }
  }

  private boolean startRefill() {
    if (refill == null) {
      return false;
    }
    start(Kind.RESERVE, refill);
    refill = null;
    return true;
  }

  private boolean startScrub() {
    if (scrub == null || segments.order().isEmpty() || !served.add(Kind.SCRUB)) {
      return false;
    }
    start(Kind.SCRUB, scrub.get());
    scrub = null;
    return true;
  }

  private boolean startSealing() {
    Sealing sealing = sealer.isBusy() || !maySeal() ? null : sealer.begin(secret);
    if (sealing == null) {
      return false;
    }
    start(Kind.SEAL, new Job(() -> copy(sealing), this::copied, this::copyFailed));
    return true;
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

  private void copied() {
    long before = chunks.bytes();
    sealer.sealed();
    pace.sealed(chunks.bytes() - before);
    move();
  }

  private void copyFailed() {
    for (long delay : sealer.failed(timers.now())) {
      worker.schedule(onProgress, delay);
    }
  }

  private void move() {
    if (worker.isClosed()) {
      return;
    }
    if (sealer.move()) {
      timers.owner().execute(this::move);
    } else {
      onProgress.run();
    }
  }

  private void start(Kind kind, Job job) {
    worker.run(
        () -> {
          SlowStep step = SlowStep.begin();
          try {
            job.work().run();
          } finally {
            step.end(kind.name().toLowerCase(Locale.ROOT));
          }
        },
        failure -> {
          if (failure.isPresent()) {
            failed(kind, failure.get());
            job.onFailure().run();
          } else {

            job.onSuccess().run();
          }
          onProgress.run();
        });
  }

  private void failed(Kind kind, IOException cause) {
    long now = timers.now();
    Backoff retry = retries.computeIfAbsent(kind, any -> new Backoff(FIRST_RETRY, MAX_RETRY));
    retry.resetAfter(MAX_RETRY, now);
    worker.schedule(onProgress, retry.fail(now));
    if (now - silentUntil >= 0) {
      silentUntil = now + LOG_INTERVAL;
      LOG.warn("Cannot tidy the store {}: {}", files.directory().path(), cause.toString());
    }
  }

  /** Waits for the job that runs; no other begins. */
  void close() {
    worker.close();
  }
}
