package io.natrium.shared.log.engine;

import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.format.BatchHeader;
import io.natrium.shared.log.wal.BatchGroup;
import io.natrium.shared.log.wal.Checkpoint;
import io.natrium.shared.log.wal.JournalWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes checkpoints, each at the beginning of a segment, and frees what they make needless. Owner:
 * the thread of the log.
 */
final class Checkpoints {

  /** How many times longer than a checkpoint the log grows before the next one, space allowing. */
  private static final int SHARE = 8;

  /** Segments to be read at a start at most, though each may hold little. */
  private static final int MOST_RECENT = 8;

  /** A start keeps an object for each batch since the last checkpoint. */
  private final long maxRecentBatches;

  private final Segments segments;
  private final Chunks chunks;
  private final JournalWriter writer;
  private final Housekeeping housekeeping;
  private final Shredding shredding;
  private final RecordLog.Applier applier;
  private final long segmentSize;

  /** The states that are being added, null at other times. */
  private BatchGroup state;

  /** The last batch of a checkpoint that is not on stable storage yet, or 0. */
  private long pending;

  /** The segment that begins with the last one. */
  private Segment segment;

  private List<Segment> dropped = List.of();
  private List<ChunkFile> droppedFiles = List.of();

  /** Tasks that wait for the next one, and for the fsync of the pending one. */
  private final List<Runnable> awaitingNext = new ArrayList<>();

  private final List<Runnable> awaitingPending = new ArrayList<>();

  /** Bytes of the last one. */
  private long size;

  /** What was written when it ended. */
  private long end;

  /** The number of its last batch. */
  private long endBatch;

  private boolean isBarred;
  private boolean isAsked;
  private boolean isDiskFull;
  private long garbage;
  private boolean isGarbageKnown;

  Checkpoints(
      Segments segments,
      Chunks chunks,
      JournalWriter writer,
      Housekeeping housekeeping,
      Shredding shredding,
      RecordLog.Applier applier,
      long segmentSize,
      long heap) {
    maxRecentBatches = heap / 1024;
    this.segments = segments;
    this.chunks = chunks;
    this.writer = writer;
    this.housekeeping = housekeeping;
    this.shredding = shredding;
    this.applier = applier;
    this.segmentSize = segmentSize;
  }

  /** Goes on after a recovery. */
  void begin() {
    for (Segment one : segments.order()) {
      end -= one.isSettled ? 0 : one.size;
      endBatch = one.isSettled && !one.isCompacted ? one.last : endBatch;
      segment = segment == null && !one.isSettled ? one : segment;
    }
    isGarbageKnown = false;
  }

  /** Where states are added, null unless a checkpoint is being written. */
  BatchGroup state() {
    return state;
  }

  /** Says that segments may have become garbage. */
  void garbageChanged() {
    isGarbageKnown = false;
  }

  /** Makes a checkpoint due, however little was written since the last one. */
  void ask() {
    isAsked = true;
  }

  /** Runs a task once the next checkpoint is on stable storage. */
  void afterNext(Runnable task) {
    awaitingNext.add(task);
  }

  boolean isAwaited() {
    return !awaitingNext.isEmpty();
  }

  /** Bytes of the last checkpoint. */
  long size() {
    return size;
  }

  /** True if there should be a checkpoint as soon as everything written is applied. */
  boolean isDue() {
    if (isAsked) {
      return isPossible();
    }
    if (isPossible() && garbage() >= 2 * segmentSize + SHARE * size) {
      return true;
    }
    long since = writer.written() - end;
    if (!isPossible() || since < Math.min(SHARE * size, 2 * Math.max(segmentSize, size))) {
      return false;
    }
    Segment current = writer.current();
    return current != null && current.size >= segmentSize
        || since >= 2 * segmentSize
        || writer.last() - endBatch >= maxRecentBatches
        || current == null && recent() >= MOST_RECENT;
  }

  /**
   * True if a quiet moment should be used for one. The last checkpoint counts as garbage itself, so
   * a large one must not be reason enough for the next.
   */
  boolean isWorthwhile() {
    isGarbageKnown = false;
    return isPossible() && garbage() >= segmentSize / 4 + 2 * size;
  }

  /** True if one would free space on a full disk, at once or by a compaction after it. */
  boolean freesSpace() {
    isGarbageKnown = false;
    long freed = garbage();
    for (Segment one : segments.order()) {
      freed += !one.isSettled && one.live > 0 && one.live * 2 <= one.size ? one.size - one.live : 0;
    }
    return isPossible() && freed >= segmentSize / 32 + 2 * size;
  }

  /** Says whether the disk is too full to keep the former checkpoint. */
  void diskFull(boolean isFull) {
    isDiskFull = isFull;
  }

  /**
   * True if one would free space that writes are about to wait for.
   *
   * @param isStuck whether nothing else can be sealed, so that the recent segments have to be
   */
  boolean relieves(boolean isStuck) {
    isGarbageKnown = false;
    long freed = garbage();
    for (Segment one : segments.order()) {
      freed += isStuck && isRecentAndLive(one) ? one.size : 0;
    }
    return isPossible() && freed >= segmentSize / 8 + 2 * size;
  }

  /**
   * True if one would put a sealing into effect, let a chunk file go, or let recent messages be
   * sealed if that is wanted.
   */
  boolean tidies(boolean wantsSealing) {
    return isPossible()
        && (chunks.deadBytes() > 0
            || chunks.hasNewFiles()
            || wantsSealing && segments.order().stream().anyMatch(Checkpoints::isRecentAndLive));
  }

  private static boolean isRecentAndLive(Segment one) {
    return !one.isSettled && !one.isDamaged && one.live > 0;
  }

  /** True if one is about to be written or to take effect. */
  boolean isUnderWay() {
    return pending != 0 || isAsked && isPossible();
  }

  private boolean isPossible() {
    return pending == 0 && !isBarred && writer.failure() == null;
  }

  private int recent() {
    int recent = 0;
    for (Segment one : segments.order()) {
      recent += one.isSettled ? 0 : 1;
    }
    return recent;
  }

  private long garbage() {
    if (!isGarbageKnown) {
      isGarbageKnown = true;
      garbage = 0;
      for (Segment one : segments.order()) {
        garbage += one.live == 0 && !one.isBusy ? one.size : 0;
      }
      garbage += chunks.deadBytes();
    }
    return garbage;
  }

  /**
   * Writes the state of everything as it is applied now. It is in effect once the log is forced.
   *
   * @param open what is added and not written yet
   */
  void write(BatchGroup open) {
    housekeeping.finishMoves();
    state = open.another();
    List<Segment> unused = addSegments();
    List<ChunkFile> unusedFiles = Checkpoint.addChunkFiles(state, chunks);
    shredding.addTo(state);
    applier.checkpoint();
    Checkpoint.end(state);
    BatchGroup all = state;
    state = null;
    long begin = writer.written();
    try {
      writer.roll();
      writer.append(all, BatchHeader.CHECKPOINT);
      writer.append(all, BatchHeader.CHECKPOINT);
      pending = writer.last();
      segment = writer.current();
      dropped = unused;
      droppedFiles = unusedFiles;
      droppedFiles.forEach(chunks::drop);
      chunks.hasNewFiles(false);
      end = writer.written();
      endBatch = writer.last();
      size = end - begin;
      isAsked = false;
      awaitingPending.addAll(awaitingNext);
      awaitingNext.clear();
      shredding.written(all, open);
    } catch (IOException e) {
      isBarred = true; // such as on a full disk; the former one holds
    }
    all.clear();
  }

  /**
   * Adds the segments of use and returns the others. The one with the former checkpoint stays, so
   * that the loss of one file does not take the list of all chunks.
   */
  private List<Segment> addSegments() {
    List<Segment> unused = new ArrayList<>();
    int place = 0;
    for (Segment one : segments.order()) {
      if (one.live == 0 && !one.isBusy && (one != segment || isDiskFull)) {
        unused.add(one);
      } else {
        Checkpoint.add(state, one, place++);
      }
    }
    return unused;
  }

  /** Allows another try after one that failed. */
  void retry() {
    isBarred = false;
  }

  /**
   * Frees what the last checkpoint does not speak of, once it is on stable storage.
   *
   * @return whether that is now
   */
  boolean forced() {
    if (pending == 0 || writer.durable() < pending) {
      return false;
    }
    pending = 0;
    segments.order().removeAll(dropped);
    for (Segment one : segments.order()) {
      if (one == segment) {
        break;
      }
      one.isSettled = true;
    }
    isGarbageKnown = false;
    shredding.forced();
    housekeeping.delete(dropped, droppedFiles);
    dropped = List.of();
    droppedFiles = List.of();
    awaitingPending.forEach(Runnable::run);
    awaitingPending.clear();
    return true;
  }
}
