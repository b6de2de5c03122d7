package io.natrium.shared.raft;

import io.natrium.shared.raft.Annex.Need;
import java.util.Collection;
import org.jspecify.annotations.NullMarked;

/**
 * Lets the diverged followers of a leader replace their replicas one at a time. Owner: the shard.
 */
@NullMarked
final class Replacements {
  /**
   * Heartbeats for which a silent follower keeps its turn. It is silent between its two replicas.
   */
  private static final int PATIENCE = 16;

  private final GroupHost host;
  private final Collection<Feed> feeds;
  private final long electedAt;

  /** Takes a live view of the leader's feeds. */
  Replacements(GroupHost host, Collection<Feed> feeds) {
    this.host = host;
    this.feeds = feeds;
    electedAt = host.now();
  }

  /** Ends or grants a turn; called at each heartbeat. */
  void review() {
    Feed next = null;
    boolean isBusy = false;
    for (Feed feed : feeds) {
      // A follower that has not answered yet may have its turn from the former leader.
      boolean isGone =
          host.now() - Math.max(electedAt, feed.confirmedAt()) > PATIENCE * host.heartbeat();
      if (isGone || feed.isCurrent() || feed.need() == Need.REPLACEMENT) {
        feed.turn(false);
      } else if (feed.hasTurn() || feed.need() != Need.TURN) {
        isBusy = true;
      } else if (next == null) {
        next = feed;
      }
    }
    if (next != null && !isBusy) {
      next.turn(true);
    }
  }
}
