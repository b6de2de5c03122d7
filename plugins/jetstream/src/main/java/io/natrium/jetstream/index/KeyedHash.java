package io.natrium.jetstream.index;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Hashes with a seed, so that nobody can choose texts that fall together. Stores have them: they
 * never change. Thread: any.
 */
public final class KeyedHash {

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long FACTOR = 0x9E3779B97F4A7C15L;
  private static final long OTHER_FACTOR = 0xD6E8FEB86659FD93L;

  private KeyedHash() {}

  public static long of(long seed, byte[] bytes, int offset, int length) {
    return hash(seed ^ length * FACTOR, 0, FACTOR, OTHER_FACTOR, bytes, offset, length);
  }

  /** A hash that says nothing of the first. */
  static long other(long seed, byte[] bytes, int offset, int length) {
    return hash(seed + length, 32, OTHER_FACTOR, FACTOR, bytes, offset, length);
  }

  private static long hash(
      long start, int turn, long factor, long other, byte[] bytes, int offset, int length) {
    long hash = start;
    int at = offset;
    int end = offset + length;
    for (; at + Long.BYTES <= end; at += Long.BYTES) {
      hash = mix(hash ^ Long.rotateLeft((long) LONG.get(bytes, at), turn), factor);
    }
    long rest = 0;
    for (; at < end; at++) {
      rest = rest << 8 | bytes[at] & 0xff;
    }
    return mix(mix(hash ^ rest, other), factor);
  }

  private static long mix(long value, long factor) {
    return value * factor ^ Math.multiplyHigh(value, factor);
  }
}
