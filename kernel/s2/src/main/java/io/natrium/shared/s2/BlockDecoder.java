package io.natrium.shared.s2;

/**
 * Decodes single blocks. It has no state, so every thread may use it.
 *
 * <p>A block begins with its decoded length. Then come literals and copies of what was decoded
 * before. The two lowest bits of an element's first byte tell its kind. S2 adds to Snappy a copy
 * with offset 0: it repeats the last offset and may be long.
 */
public final class BlockDecoder {
  private static final int LITERAL = 0;
  private static final int COPY_1 = 1;
  private static final int COPY_2 = 2;

  private BlockDecoder() {}

  /**
   * Returns how many bytes the block in {@code in[from, to)} decodes to. Ask before memory is taken
   * for them.
   *
   * @throws S2Exception if there is no length, or one above 2 GiB
   */
  public static int decodedLength(byte[] in, int from, int to) throws S2Exception {
    return (int) header(in, from, to);
  }

  /**
   * Decodes the block in {@code in[from, to)} to {@code out} from {@code at} on, and returns the
   * length.
   *
   * @throws S2Exception if the block is damaged or {@code out} is too short; {@code out} is then
   *     partly written
   */
  public static int decode(byte[] in, int from, int to, byte[] out, int at) throws S2Exception {
    long header = header(in, from, to);
    int length = (int) header;
    if (length > out.length - at) {
      throw new S2Exception("a block of " + length + " bytes is larger than allowed");
    }
    int end = at + length;
    int i = from + (int) (header >>> 32);
    int o = at;
    int offset = 0;
    while (i < to) {
      int tag = in[i++] & 0xff;
      int kind = tag & 3;
      int count;
      if (kind == LITERAL) {
        count = tag >>> 2;
        if (count >= 60) {
          int bytes = count - 59;
          count = littleEndian(in, i, to, bytes);
          i += bytes;
        }
        // Compared without the one that is added, as that may overflow.
        if (count < 0 || count >= to - i || count >= end - o) {
          throw damaged();
        }
        count++;
        System.arraycopy(in, i, out, o, count);
        i += count;
        o += count;
        continue;
      }
      if (kind == COPY_1) {
        int far = (tag & 0xe0) << 3 | littleEndian(in, i, to, 1);
        i++;
        count = tag >>> 2 & 7;
        if (far != 0) {
          offset = far;
        } else if (count >= 5) {
          int bytes = count - 4;
          int base = bytes == 1 ? 4 : 1 << 8 * (bytes - 1);
          count = littleEndian(in, i, to, bytes) + base;
          i += bytes;
        }
        count += 4;
      } else {
        int bytes = kind == COPY_2 ? 2 : 4;
        offset = littleEndian(in, i, to, bytes);
        i += bytes;
        count = (tag >>> 2) + 1;
      }
      if (offset <= 0 || offset > o - at || count > end - o) {
        throw damaged();
      }
      copy(out, o, offset, count);
      o += count;
    }
    if (o != end) {
      throw damaged();
    }
    return length;
  }

  /** Copies bytes that may include some that the copy itself writes: then they repeat. */
  private static void copy(byte[] out, int to, int offset, int count) {
    int from = to - offset;
    int o = to;
    int left = count;
    while (left > 0) {
      int piece = Math.min(left, o - from);
      System.arraycopy(out, from, out, o, piece);
      o += piece;
      left -= piece;
    }
  }

  /** The decoded length, and above it the length of the header. */
  private static long header(byte[] in, int from, int to) throws S2Exception {
    long length = 0;
    for (int n = 0; n < 5 && from + n < to; n++) {
      byte b = in[from + n];
      length |= (long) (b & 0x7f) << 7 * n;
      if (b >= 0) {
        if (length > Integer.MAX_VALUE) {
          break;
        }
        return length | (long) (n + 1) << 32;
      }
    }
    throw damaged();
  }

  /** Negative if it does not fit. */
  private static int littleEndian(byte[] in, int from, int to, int bytes) throws S2Exception {
    if (bytes > to - from) {
      throw damaged();
    }
    int value = 0;
    for (int n = 0; n < bytes; n++) {
      value |= (in[from + n] & 0xff) << 8 * n;
    }
    return value;
  }

  private static S2Exception damaged() {
    return new S2Exception("the compressed block is damaged");
  }
}
