package io.natrium.jetstream.shard;

import org.jspecify.annotations.NullMarked;

/**
 * What the streams of one account have of a shard together. Owner: the shard, but the {@link
 * Inbox}'s lock guards {@link #inboxBytes}.
 */
@NullMarked
public final class ShardShare {
  /** An account leaves the others at least this fraction of what it has itself. */
  private static final int RESERVE = 16;

  final String name;
  int streams;

  /** Its queues that sit out the rest of a round. */
  int held;

  long inboxBytes;
  long parkedBytes;

  /** Bytes that it has written beyond the {@link WriteWindow} since the last commit. */
  final WriteWindow.Tally overdraft = new WriteWindow.Tally();

  final WriteWindow.Tally throttled = new WriteWindow.Tally();

  ShardShare(String name) {
    this.name = name;
  }

  /** Whether an account with so many bytes leaves enough of a buffer free. */
  static boolean leavesRoom(long own, long free) {
    return own / RESERVE <= free;
  }
}
