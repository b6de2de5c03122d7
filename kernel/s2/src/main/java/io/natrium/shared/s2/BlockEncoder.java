package io.natrium.shared.s2;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Encodes single blocks, by default in the Snappy subset of S2. It takes the first match that it
 * finds, so it is fast and leaves some bytes.
 *
 * <p>One thread at a time. It keeps no memory between blocks.
 */
public final class BlockEncoder {
  /** Inputs are encoded in pieces of this size: an offset then fits into two bytes. */
  private static final int WINDOW = 1 << 16;

  private static final int MAX_TABLE_BITS = 14;
  private static final int MIN_MATCH = 4;
  private static final int LONGEST_STEP = 47;

  /** Where it no longer pays to look for matches. Also keeps reads of eight bytes inside. */
  private static final int TAIL = 15;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /**
   * For a hash of four bytes, where they were last, counted from the begin of the piece. A thread
   * has one, because a server may have thousands of encoders.
   */
  private static final ThreadLocal<short[]> TABLE =
      ThreadLocal.withInitial(() -> new short[1 << MAX_TABLE_BITS]);

  private byte[] out;
  private int at;
  private final boolean repeats;

  /** Makes an encoder whose blocks a reader of Snappy takes too. */
  public BlockEncoder() {
    this(false);
  }

  /** With {@code repeats}, a long match takes two elements, which only a reader of S2 takes. */
  BlockEncoder(boolean repeats) {
    this.repeats = repeats;
  }

  /** The most bytes that a block of {@code length} bytes can take. */
  public static int maxEncodedLength(int length) {
    return Math.addExact(32 + length, length / 6);
  }

  /**
   * Encodes {@code in[from, to)} to {@code out} from {@code at} on, and returns how many bytes it
   * wrote. There must be room for {@link #maxEncodedLength}.
   */
  public int encode(byte[] in, int from, int to, byte[] out, int at) {
    if (maxEncodedLength(to - from) > out.length - at) {
      throw new IllegalArgumentException("no room for the block");
    }
    this.out = out;
    this.at = at;
    int length = to - from;
    while (length > 0x7f) {
      out[this.at++] = (byte) (length | 0x80);
      length >>>= 7;
    }
    out[this.at++] = (byte) length;
    for (int piece = from; piece < to; piece += WINDOW) {
      encodePiece(in, piece, Math.min(to, piece + WINDOW));
    }
    this.out = null;
    return this.at - at;
  }

  private void encodePiece(byte[] in, int from, int to) {
    int written = from;
    int last = to - TAIL;
    short[] table = TABLE.get();
    int bits = clear(table, to - from);
    int shift = 32 - bits;
    int i = from + 1;
    while (i < last) {
      // The longer nothing is found, the larger the steps: random bytes cost little.
      int match;
      while (true) {
        int bytes = (int) INT.get(in, i);
        int slot = bytes * 0x1e35a7bd >>> shift;
        match = from + (table[slot] & 0xffff);
        table[slot] = (short) (i - from);
        if ((int) INT.get(in, match) == bytes) {
          break;
        }
        i += Math.min(LONGEST_STEP, 1 + (i - written >>> 4));
        if (i >= last) {
          literal(in, written, to);
          return;
        }
      }
      int end = matchEnd(in, match + MIN_MATCH, i + MIN_MATCH, to);
      while (i > written
          && match > from
          && in[i - 1] == in[match - 1]) { // a step has passed its start
        i--;
        match--;
      }
      literal(in, written, i);
      copy(i - match, end - i);
      i = end;
      written = end;
      if (i < last) {
        table[(int) INT.get(in, i - 1) * 0x1e35a7bd >>> shift] = (short) (i - 1 - from);
      }
    }
    literal(in, written, to);
  }

  /** Returns the bits of a hash: a small input does not pay for a large table. */
  private static int clear(short[] table, int length) {
    int bits = Math.max(8, Math.min(MAX_TABLE_BITS, 32 - Integer.numberOfLeadingZeros(length)));
    Arrays.fill(table, 0, 1 << bits, (short) 0);
    return bits;
  }

  private static int matchEnd(byte[] in, int match, int from, int to) {
    if (from <= to - Long.BYTES) { // most matches are short
      long difference = (long) LONG.get(in, from) ^ (long) LONG.get(in, match);
      if (difference != 0) {
        return from + (Long.numberOfTrailingZeros(difference) >>> 3);
      }
    }
    int same = Arrays.mismatch(in, from, to, in, match, match + to - from);
    return same < 0 ? to : from + same;
  }

  private void literal(byte[] in, int from, int to) {
    int length = to - from;
    if (length == 0) {
      return;
    }
    int n = length - 1;
    if (n < 60) {
      out[at++] = (byte) (n << 2);
    } else if (n < 1 << 8) {
      out[at++] = (byte) (60 << 2);
      out[at++] = (byte) n;
    } else {
      out[at++] = (byte) (61 << 2);
      out[at++] = (byte) n;
      out[at++] = (byte) (n >>> 8);
    }
    System.arraycopy(in, from, out, at, length);
    at += length;
  }

  private void copy(int offset, int length) {
    if (repeats && length > 128) {
      copyTwo(offset, 64);
      repeat(length - 64);
      return;
    }
    int left = length;
    // The rest must stay long enough for a copy of its own.
    while (left >= 68) {
      copyTwo(offset, 64);
      left -= 64;
    }
    if (left > 64) {
      copyTwo(offset, 60);
      left -= 60;
    }
    if (left >= 12 || offset >= 1 << 11) {
      copyTwo(offset, left);
    } else {
      out[at++] = (byte) (offset >>> 8 << 5 | left - 4 << 2 | 1);
      out[at++] = (byte) offset;
    }
  }

  /** Goes on with the last copy, for 8 to 65,795 bytes. */
  private void repeat(int length) {
    boolean wide = length >= 260;
    int rest = length - (wide ? 260 : 8);
    out[at++] = (byte) ((wide ? 6 : 5) << 2 | 1);
    out[at++] = 0;
    out[at++] = (byte) rest;
    if (wide) {
      out[at++] = (byte) (rest >>> 8);
    }
  }

  private void copyTwo(int offset, int length) {
    out[at++] = (byte) (length - 1 << 2 | 2);
    out[at++] = (byte) offset;
    out[at++] = (byte) (offset >>> 8);
  }
}
