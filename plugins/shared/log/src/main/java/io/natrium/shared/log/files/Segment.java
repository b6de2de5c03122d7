package io.natrium.shared.log.files;

import io.natrium.shared.log.format.OffsetSet;
import io.natrium.shared.log.task.Backoff;

/**
 * A segment of a log: how much of it is still of use. Owner: the thread of the log, if nothing else
 * is said.
 */
public final class Segment {

  /** Its place in the table, which positions name. */
  public final int slot;

  /** Whether it is in the second journal, which a rewrite fills, as compaction did in format 2. */
  public final boolean isCompacted;

  /** Its number in its journal. */
  public final int number;

  /** Number of the batch before its first one. */
  public final long before;

  /** Number of its last batch. */
  public long last;

  /** Where its last byte ends. */
  public long size;

  /** Bytes of messages that are not released. */
  public long live;

  /** Messages that are released. */
  public OffsetSet dead = new OffsetSet();

  /** Whether a checkpoint after it is on stable storage: only its messages are of use then. */
  public boolean isSettled;

  /** Whether it is being sealed, so that it has to stay. */
  public boolean isBusy;

  public final Backoff backoff = new Backoff();

  /** What the cache has of it. */
  public BlockCache.Entry[] pages = {};

  /** Whether it is as it was promised; if not, it is left alone. */
  public boolean isDamaged;

  public Segment(int slot, boolean isCompacted, int number, long before) {
    this.slot = slot;
    this.isCompacted = isCompacted;
    this.number = number;
    this.before = before;
  }

  /** Its journal and number, for people. */
  @Override
  public String toString() {
    return (isCompacted ? "compacted/" : "journal/") + number;
  }
}
