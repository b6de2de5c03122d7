package io.natrium.shared.raft;

import org.jspecify.annotations.NullMarked;

/**
 * How long the frames of a peer take by one way. The clocks of two servers have nothing in common,
 * so only a change of the delay means something. Thread: any.
 */
@NullMarked
final class PeerDelay {

  private volatile long arrivedAt;
  private volatile long delay;

  /** Notes a frame, with the time of its sender. */
  void arrived(long sentAt, long now) {
    delay = now - sentAt;
    arrivedAt = now;
  }

  long arrivedAt() {
    return arrivedAt;
  }

  long delay() {
    return delay;
  }
}
