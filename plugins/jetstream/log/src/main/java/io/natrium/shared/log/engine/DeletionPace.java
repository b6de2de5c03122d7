package io.natrium.shared.log.engine;

import io.natrium.shared.log.files.ChunkFile;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Spreads the deletion of many chunk files over time, because an fsync of the log waits while the
 * disk frees their blocks. As much as sealing has written is deleted without a pause, so that
 * garbage cannot pile up. Owner: the log's thread.
 */
final class DeletionPace {

  /** Bytes of one step, which always takes whole files. */
  private static final long STEP = 4 << 20;

  /** Files of one step, so that small ones hold up no sealing for long. */
  private static final int MAX_FILES = 16;

  /** How many times longer than a step its pause is. */
  private static final int PAUSE_FACTOR = 4;

  private static final long MIN_PAUSE = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long MAX_PAUSE = TimeUnit.MILLISECONDS.toNanos(100);

  /** Bytes of the last sealing, until the next step. */
  private long credit;

  private long notBefore;

  DeletionPace(long now) {
    notBefore = now;
  }

  void sealed(long bytes) {
    credit = bytes;
  }

  /** Ends the pause, because space is short or nobody writes. */
  void skipPause(long now) {
    notBefore = now;
  }

  boolean isDue(long now) {
    return credit > 0 || now - notBefore >= 0;
  }

  /** Chooses the first files for a step. */
  List<ChunkFile> step(Collection<ChunkFile> unused) {
    List<ChunkFile> step = new ArrayList<>();
    long left = Math.max(STEP, credit);
    for (ChunkFile file : unused) {
      step.add(file);
      left -= file.size;
      if (left <= 0 || step.size() == MAX_FILES) {
        break;
      }
    }
    credit = 0;
    return step;
  }

  /** Notes the end of a step, and returns the ns of the pause after it. */
  long deleted(List<ChunkFile> step, long began, long now) {
    boolean isLarge = step.stream().mapToLong(file -> file.size).sum() >= STEP;
    long pause =
        isLarge ? Math.min(Math.max(MIN_PAUSE, PAUSE_FACTOR * (now - began)), MAX_PAUSE) : 0;
    notBefore = now + pause;
    return pause;
  }
}
