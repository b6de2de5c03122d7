package io.natrium.shared.log;

/**
 * A segment of a log: how much of it is still of use. Owner: the thread of the log, if nothing else
 * is said.
 */
final class Segment {

  /** Its place in the table, which positions name. */
  final int slot;

  /** Whether it is in the second journal, which a rewrite fills, as compaction did in format 2. */
  final boolean isCompacted;

  /** Its number in its journal. */
  final int number;

  /** Number of the batch before its first one. */
  final long before;

  /** Number of its last batch. */
  long last;

  /** Where its last byte ends. */
  long size;

  /** Bytes of messages that are not released. */
  long live;

  /** Messages that are released. */
  OffsetSet dead = new OffsetSet();

  /** Whether a checkpoint after it is on stable storage: only its messages are of use then. */
  boolean isSettled;

  /** Whether it is being sealed, so that it has to stay. */
  boolean isBusy;

  final Backoff backoff = new Backoff();

  /** What the cache has of it. */
  BlockCache.Entry[] pages = {};

  /** Whether it is as it was promised; if not, it is left alone. */
  boolean isDamaged;

  Segment(int slot, boolean isCompacted, int number, long before) {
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
