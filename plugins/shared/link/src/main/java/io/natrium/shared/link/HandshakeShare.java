package io.natrium.shared.link;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory that one connection may hold before its handshake is over. Everybody who reaches a
 * port can begin handshakes, so all of them share a budget. Half of it is kept for handshakes of
 * the usual size. Owned by the connection's loop.
 */
final class HandshakeShare {

  /** What a connection takes before it has said anything. */
  private static final int BASE = 4 << 10;

  private static final int USUAL = 12 << 10;

  /** All servers of a JVM share the heap. */
  private static final AtomicLong OF_HEAP = new AtomicLong();

  private final AtomicLong all;
  private final long budget;
  private long bytes = BASE;
  private long counted;

  HandshakeShare() {
    this(OF_HEAP, Runtime.getRuntime().maxMemory() / 8);
  }

  HandshakeShare(AtomicLong all, long budget) {
    this.all = all;
    this.budget = budget;
  }

  /** Notes input, which the connection may have to keep. */
  void add(int input) {
    bytes += input;
  }

  /** Counts the share; false if the connection has to be closed. */
  boolean fits() {
    long total = all.addAndGet(bytes - counted);
    counted = bytes;
    return total <= (bytes > USUAL ? budget / 2 : budget);
  }

  /** The handshake or the connection is over. Idempotent. */
  void release() {
    all.addAndGet(-counted);
    counted = 0;
  }
}
