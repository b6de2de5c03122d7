package io.natrium.shared.link;

import io.natrium.spi.memory.HeapMeter;

/**
 * The memory that one connection may hold before its handshake is over. Everybody who reaches a
 * port can begin handshakes, so all of them share a budget. Half of it is kept for handshakes of
 * the usual size. Owned by the connection's loop.
 */
final class HandshakeShare {

  /** What a connection takes before it has said anything. */
  private static final int BASE = 4 << 10;

  private static final int USUAL = 12 << 10;

  private final HeapMeter all;
  private long bytes = BASE;
  private long counted;

  HandshakeShare(HeapMeter all) {
    this.all = all;
  }

  /** Notes input, which the connection may have to keep. */
  void add(int input) {
    bytes += input;
  }

  /** Counts the share; false if the connection has to be closed. */
  boolean fits() {
    long total = all.add(bytes - counted);
    counted = bytes;
    return total <= (bytes > USUAL ? all.limit() / 2 : all.limit());
  }

  /** The handshake or the connection is over. Idempotent. */
  void release() {
    all.add(-counted);
    counted = 0;
  }
}
