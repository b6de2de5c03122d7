package io.natrium.shared.raft;

/**
 * Tells a follower that keeps up from one that applies old entries, without their dates. Owner: the
 * shard.
 */
final class Recency {
  /** A commit index of the leader, and when it came. */
  private long awaited;

  private long awaitedAt = Long.MIN_VALUE;

  /** The follower has applied all that was committed at this time. */
  private long currentAt = Long.MIN_VALUE;

  void heard(long committed, long applied, long now) {
    if (applied >= awaited) {
      currentAt = awaitedAt;
      awaited = committed;
      awaitedAt = now;
    }
  }

  boolean isCurrentSince(long time, long applied) {
    return (applied >= awaited ? awaitedAt : currentAt) >= time;
  }
}
