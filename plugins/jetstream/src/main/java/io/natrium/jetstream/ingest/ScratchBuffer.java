package io.natrium.jetstream.ingest;

import java.lang.ref.WeakReference;

/**
 * An array in which a stream assembles one message at a time. A large one is held weakly: any
 * number of streams may have seen a large message once, and soft references would fill the heap.
 * Belongs to one thread.
 */
public final class ScratchBuffer {

  /** What a flyweight points at between two messages, so that it keeps no large array alive. */
  public static final byte[] NONE = {};

  private static final int SMALL = 8 << 10;

  private byte[] small = NONE;
  private WeakReference<byte[]> large = new WeakReference<>(NONE);

  /** An array of at least a length, with any content. The caller must not keep it. */
  public byte[] of(int length) {
    if (length <= SMALL) {
      small = small.length < length ? new byte[Math.min(SMALL, 2 * length)] : small;
      return small;
    }
    byte[] bytes = large.get();
    if (bytes == null || bytes.length < length) {
      bytes = new byte[length + length / 4];
      large = new WeakReference<>(bytes);
    }
    return bytes;
  }
}
