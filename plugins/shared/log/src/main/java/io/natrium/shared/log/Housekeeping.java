package io.natrium.shared.log;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Erases messages, frees space, writes indexes and scrubs, one task after another on a thread that
 * may block. Owner: the thread of the log.
 */
final class Housekeeping {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  /** Messages whose move is told at a time, so that others wait no longer than a millisecond. */
  private static final int MOVES = 2048;

  private static final long FIRST_RETRY = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long MAX_RETRY = TimeUnit.SECONDS.toNanos(30);

  /** Live bytes of neighbours that are put together. A compaction takes heap for each message. */
  private static final long MAX_RUN = Runtime.getRuntime().maxMemory() / 8;

  /** A task that may block. */
  private interface Work {
    void run() throws IOException;
  }

  private final StoreFiles files;
  private final Segments segments;
  private final RecordLog.Applier applier;
  private final long segmentSize;
  private final Executor owner;
  private final ScheduledExecutorService workers;

  private final ArrayDeque<Segment> unused = new ArrayDeque<>();
  private final ArrayDeque<Erasure> erasures = new ArrayDeque<>();
  private final List<Erasure> erasedMeanwhile = new ArrayList<>();
  private final List<Segment> replaced = new ArrayList<>();

  /** No failed task is tried again before this {@code System.nanoTime()}. */
  private long nextTry = System.nanoTime();

  /** The ns that the last failure has waited. Doubles while tasks fail soon after each other. */
  private long retryDelay;

  /** Whether an erasure or a deletion has failed, so that the next one waits like other tasks. */
  private boolean isErasureFailing;

  private boolean isDeletionFailing;

  private Compaction compaction;
  private Segment target;
  private int moved;
  private RecordReader reader;
  private long secret;

  /** Null unless a segment is to be scrubbed. */
  private Runnable wantedScrub;

  /** Begins at random, so that a server that restarts often comes to every segment. */
  private int scrubbed = ThreadLocalRandom.current().nextInt(1 << 30);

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
      RecordLog.Applier applier,
      long segmentSize,
      Executor owner,
      ScheduledExecutorService workers) {
    this.files = files;
    this.segments = segments;
    this.applier = applier;
    this.segmentSize = segmentSize;
    this.owner = owner;
    this.workers = workers;
  }

  /** Begins, once the store is recovered. */
  void begin(RecordReader newReader, long newSecret) {
    reader = newReader;
    secret = newSecret;
    isBusy = false;
    next();
  }

  /** The erasures that are not done yet. */
  Collection<Erasure> erasures() {
    return erasures;
  }

  /** Segments whose messages have moved; the next checkpoint makes them unused. */
  List<Segment> replaced() {
    return replaced;
  }

  /** True if a segment is being read, so that it must stay. */
  boolean isReading(Segment segment) {
    return compaction != null && compaction.sources().contains(segment);
  }

  /** Deletes segments that no checkpoint speaks of any more. */
  void delete(List<Segment> dropped) {
    unused.addAll(dropped);
    next();
  }

  /** Overwrites a message that is released. */
  void erase(Erasure erasure) {
    erasures.add(erasure);
    next();
  }

  /** Sees to it that a copy is erased too, if compaction is making one. */
  void eraseCopy(Erasure erasure) {
    if (compaction != null) {
      erasedMeanwhile.add(erasure);
    }
  }

  /**
   * Has the next segment in turn scrubbed.
   *
   * @param onLostState runs if the damage may have taken records that a recovery needs
   */
  void scrub(Runnable onLostState) {
    wantedScrub = onLostState;
    next();
  }

  /** Uses a quiet moment. */
  void idle() {
    isReserveTried = false;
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
    boolean mayRetry = System.nanoTime() - nextTry >= 0;
    Segment deletable = mayRetry || !isDeletionFailing ? deletable() : null;
    if (!erasures.isEmpty() && (mayRetry || !isErasureFailing)) {
      erase();
    } else if (deletable != null) {
      isDeletionFailing = true; // until it has succeeded
      run(() -> files.delete(deletable), () -> deleted(deletable));
    } else if (!isReserveTried) {
      isReserveTried = true;
      run(() -> files.reserve().take(), () -> {});
    } else if (wantedScrub != null && !segments.order().isEmpty()) {
      scrubNext(wantedScrub);
    } else if (compaction == null && mayRetry) {
      compactOrIndex();
    }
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

  private void run(Work task, Runnable then) {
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
            } catch (RuntimeException e) {
              failure = new IOException(e); // such as from the journal of a plugin
            } finally {
              work.unlock();
            }
            IOException cause = failure;
            owner.execute(() -> done(cause, then));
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
      LOG.warn("Cannot tidy the store {}: {}", files.directory().path(), failure.toString());
      if (target == null) { // else the moves of a compaction are being told
        compaction = null;
        erasedMeanwhile.clear();
      }
    } else {
      then.run();
    }
    next();
  }

  private void retryLater() {
    long now = System.nanoTime();
    retryDelay = now - nextTry > MAX_RETRY ? 0 : retryDelay;
    retryDelay = Math.min(Math.max(FIRST_RETRY, 2 * retryDelay), MAX_RETRY);
    nextTry = now + retryDelay;
    try {
      workers.schedule(() -> owner.execute(this::next), retryDelay, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      isClosed = true; // the server ends
    }
  }

  private void deleted(Segment segment) {
    isDeletionFailing = false;
    unused.remove(segment);
    reader.forget(segment);
    segments.forget(segment);
  }

  private void scrubNext(Runnable onLostState) {
    wantedScrub = null;
    scrubbed = (scrubbed + 1) % segments.order().size();
    Segment segment = segments.order().get(scrubbed);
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

  private void erased(Erasure erasure) {
    isErasureFailing = false;
    erasures.removeLastOccurrence(erasure);
    erasure.segment().isIndexed = false;
    reader.forget(erasure.segment());
  }

  private void compactOrIndex() {
    List<Segment> sparse = sparse();
    if (!sparse.isEmpty()) {
      Compaction next = new Compaction(files, secret, sparse);
      compaction = next;
      run(next::run, this::compacted);
      return;
    }
    for (Segment segment : segments.order()) {
      if (segment.isSettled && !segment.isIndexed && !segment.isDamaged && segment.live > 0) {
        boolean[] isSound = new boolean[1];
        run(
            () ->
                isSound[0] =
                    SegmentIndex.write(files.index(segment), files.of(segment), segment, secret),
            () -> {
              segment.isIndexed = isSound[0];
              segment.isDamaged = !isSound[0];
            });
        return;
      }
    }
  }

  /**
   * Neighbours to put together: those of which half is dead, or small ones that are twice as large
   * together as each alone, so that nothing is copied too often.
   */
  private List<Segment> sparse() {
    List<Segment> order = segments.order();
    for (int i = 0; i < order.size(); i++) {
      List<Segment> run = new ArrayList<>();
      long live = 0;
      long size = 0;
      long largest = 0;
      boolean isSparse = false;
      for (int k = i; k < order.size(); k++) {
        Segment segment = order.get(k);
        if (segment.isDropped) {
          continue;
        }
        boolean isHalfDead = segment.live * 2 <= segment.size;
        if (!segment.isSettled
            || segment.isDamaged
            || !isHalfDead && segment.size > segmentSize / 2
            || live + segment.live
                > (run.isEmpty() ? segmentSize : Math.min(segmentSize, MAX_RUN))) {
          break;
        }
        run.add(segment);
        live += segment.live;
        size += segment.size;
        largest = Math.max(largest, segment.size);
        isSparse |= isHalfDead && segment.live > 0 && isWorthCopying(segment);
      }
      if (live > 0 && (isSparse || run.size() > 1 && size >= 2 * largest)) {
        return run;
      }
    }
    return List.of();
  }

  /** The framing of a journal makes a small segment look half dead, however often it is copied. */
  private boolean isWorthCopying(Segment segment) {
    return segment.size - segment.live >= segmentSize / 64
        && !(segment.isCompacted && segment.dead.length() == 0);
  }

  private void compacted() {
    if (compaction.isDamaged()) {
      compaction.sources().forEach(segment -> segment.isDamaged = true);
      compaction = null;
      return;
    }
    if (compaction.number() >= 0) {
      target = segments.create(true, compaction.number(), 0);
      target.size = compaction.size();
      target.last = compaction.last();
      target.isSettled = true;
    }
    moved = 0;
    move();
  }

  private void move() {
    if (compaction != null && target != null && !isClosed) {
      move(Math.min(compaction.count(), moved + MOVES));
    }
  }

  private void move(int until) {
    for (; moved < until; moved++) {
      Segment source = compaction.source(moved);
      long offset = compaction.from(moved);
      int length = compaction.length(moved);
      long to = Position.of(target.slot, compaction.to(moved), length);
      if (source.dead.contains(offset)) {
        target.dead.add(compaction.to(moved));
      } else {
        target.live += Position.size(to);
        applier.moved(
            compaction.stream(moved),
            compaction.sequence(moved),
            Position.of(source.slot, offset, length),
            to);
      }
    }
    if (moved < compaction.count()) {
      owner.execute(this::move);
    } else {
      finished();
    }
  }

  /** Tells the rest of the moves at once, since a checkpoint is to be written. */
  void finishMoves() {
    if (target != null) {
      move(compaction.count());
    }
  }

  private void finished() {
    List<Segment> order = segments.order();
    order.add(order.indexOf(compaction.sources().get(0)), target);
    order.removeAll(compaction.sources());
    replaced.addAll(compaction.sources());
    Compaction ended = compaction;
    Segment filled = target;
    compaction = null;
    target = null;
    for (Erasure erasure : erasedMeanwhile) {
      for (int i = 0; i < ended.count(); i++) {
        if (ended.source(i) == erasure.segment() && ended.from(i) == erasure.offset()) {
          erasures.add(new Erasure(filled, ended.to(i)));
        }
      }
    }
    erasedMeanwhile.clear();
    next();
  }

  /** Waits for the task that runs; no other begins. */
  void close() {
    isClosed = true;
    work.lock();
    try {
      compaction = null;
    } finally {
      work.unlock();
    }
  }
}
