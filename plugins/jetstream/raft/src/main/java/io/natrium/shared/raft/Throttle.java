package io.natrium.shared.raft;

/**
 * Slows a leader down for one follower that fetches a snapshot and does not gain on the publishers.
 * The leader then appends half a piece for each piece that it serves. It waits a quarter of a
 * heartbeat at most, so a follower that stands still cannot stop the stream. Owner: the shard.
 */
final class Throttle {

  private final GroupHost host;

  /** When the follower asked for its first and its last piece; 0 if it fetches none. */
  private long beganAt;

  private long servedAt;
  private long served;
  private long appended;
  private boolean isOn;

  /** Bytes that the leader may append before it waits, and when it last appended. */
  private long credit;

  private long appendedAt;

  /** Whether the leader has stopped waiting for the next piece, and has taken its share ahead. */
  private boolean hasBorrowed;

  Throttle(GroupHost host) {
    this.host = host;
  }

  /** The leader has served a piece. */
  void served(long bytes) {
    if (hasEnded()) {
      beganAt = host.now();
      served = 0;
      appended = 0;
      isOn = false;
    }
    servedAt = host.now();
    served += bytes;
    credit = hasBorrowed ? credit : Math.min(share(), credit + bytes / 2);
    hasBorrowed = false;
    isOn |= servedAt - beganAt > 2 * host.timeout() && appended > served * 3 / 4;
  }

  /** The leader has appended an entry. */
  void appended(long bytes) {
    if (servedAt != 0) {
      appended += bytes;
      hasBorrowed |= credit <= 0;
      credit = (credit > 0 ? credit : share()) - bytes;
      appendedAt = host.now();
    }
  }

  /** The follower takes entries again. */
  void end() {
    servedAt = 0;
  }

  /** Whether the leader has to wait with its next entry. */
  boolean holds() {
    return isOn && credit <= 0 && !hasEnded() && host.now() - appendedAt < host.heartbeat() / 4;
  }

  private long share() {
    return host.limits().piece() / 2;
  }

  private boolean hasEnded() {
    return host.now() - servedAt > host.timeout();
  }
}
