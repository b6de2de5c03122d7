package io.natrium.shared.raft;

import org.jspecify.annotations.NullMarked;

/**
 * When a member has last heard another one. While the frames of that one's server arrive later and
 * later, its next message still waits in a queue, so that time does not count as silence. Owner:
 * the shard.
 */
@NullMarked
final class Hearing {

  private final GroupHost host;
  private PeerDelay way = new PeerDelay();
  private long heardAt;
  private long delay;

  Hearing(GroupHost host) {
    this.host = host;
  }

  void heard(PeerDelay by) {
    way = by;
    heardAt = host.now();
    delay = by.delay();
  }

  /** 0 if it has never been heard. */
  long heardAt() {
    return heardAt;
  }

  /** By how much the way has become slower since then. */
  long excused() {
    long growth = way.delay() - delay;
    long passed = way.arrivedAt() - heardAt;
    // The delay cannot grow faster than time passes, unless the peer has restarted.
    return growth > passed + host.heartbeat() ? 0 : Math.max(0, Math.min(growth, passed));
  }
}
