package io.natrium.kernel.protocol;

import io.natrium.kernel.session.InputShare;
import io.natrium.spi.memory.SpareArrays;
import io.natrium.spi.transport.ReadTarget;

/**
 * Keeps an unfinished frame until the rest arrives. Bounded by the parser's limits; holds nothing
 * between frames. Owned by the connection's loop.
 */
final class CarryOver implements ReadTarget {

  private static final byte[] NONE = {};
  private static final int SMALL = 1 << 16;
  private static final int AHEAD = 4;

  private final SpareArrays spares;
  private final InputShare share;
  private final Runnable onFilled;
  private byte[] bytes = NONE;
  private int length;
  private int awaited;

  /** Makes an empty one; {@code onFilled} runs after the transport has written into it. */
  CarryOver(SpareArrays spares, InputShare share, Runnable onFilled) {
    this.spares = spares;
    this.share = share;
    this.onFilled = onFilled;
  }

  boolean isEmpty() {
    return length == 0;
  }

  byte[] bytes() {
    return bytes;
  }

  int length() {
    return length;
  }

  /**
   * Adds bytes. A client that announces a large frame gets memory for a few times what it has sent,
   * so that announcing alone costs little.
   *
   * @param expected size of the frame, 0 while unknown
   */
  void append(byte[] from, int offset, int count, int expected) {
    room(length + count, expected);
    System.arraycopy(from, offset, bytes, length, count);
    came(count);
  }

  private void came(int count) {
    length += count;
    if (bytes.length > InputShare.FREE) {
      share.received(count);
    }
  }

  private void room(int total, int expected) {
    if (bytes.length >= total) {
      return;
    }
    int ahead = Math.min(expected, Math.max(share.isSparing() ? 0 : SMALL, total * AHEAD));
    int wanted = Math.max(total, Math.max(ahead, Math.min(bytes.length * 2, SMALL)));
    if (wanted > SMALL && !share.reserve(Math.max(wanted, expected), total > SMALL)) {
      wanted = total; // which is here; the rest may have to wait in the socket
    }
    byte[] larger = spares.take(wanted);
    System.arraycopy(bytes, 0, larger, 0, length);
    spares.give(bytes);
    bytes = larger;
    if (bytes.length > InputShare.FREE) {
      share.carries(bytes.length);
    }
  }

  /** Offers its memory for the rest of a frame; null if there is no room now. */
  ReadTarget await(int expected) {
    if (length == bytes.length && expected > SMALL && !share.reserve(expected, true)) {
      return null;
    }
    room(length + 1, expected);
    awaited = Math.min(expected, bytes.length) - length;
    return this;
  }

  @Override
  public byte[] array() {
    return bytes;
  }

  @Override
  public int offset() {
    return length;
  }

  @Override
  public int room() {
    return awaited;
  }

  @Override
  public void filled(int count) {
    came(count);
    awaited -= count;
    onFilled.run();
  }

  void drop(int count) {
    length -= count;
    if (length > 0) {
      System.arraycopy(bytes, count, bytes, 0, length);
    }
  }

  /** Returns the memory if nothing is unfinished. */
  void trim() {
    if (length == 0 && bytes != NONE) {
      if (bytes.length > InputShare.FREE) {
        share.carries(0);
      }
      spares.give(bytes);
      bytes = NONE;
    }
  }

  void clear() {
    length = 0;
    bytes = NONE;
    share.carries(0);
  }
}
