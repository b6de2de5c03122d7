package io.natrium.kernel.outbound;

import java.util.Arrays;
import java.util.function.IntFunction;

/**
 * Messages of one read to the same receivers, kept as ranges of the publisher's bytes until the run
 * ends. Of each message the tail is kept: what follows the sid in its frames. Owned by one loop.
 */
public final class MessageRun {

  private static final int MOST_ENCODED = 1 << 18;

  private byte[] source;
  private int[] offsets = new int[64];
  private int[] lengths = new int[64];
  private int[] bodies = new int[64];
  private int count;
  private int bytes;
  private int bodyBytes;
  private byte[] encoded;
  private int encodedLength;

  public void begin(byte[] array) {
    source = array;
    count = 0;
    bytes = 0;
    bodyBytes = 0;
  }

  /** Points at nothing. */
  public void clear() {
    source = null;
    encoded = null;
  }

  /** Adds messages of one form by the first tail; {@code body} counts headers and payload. */
  public void add(int offset, int length, int body, int times, int stride) {
    int end = count + times;
    if (end > offsets.length) {
      int room = Math.max(end, count * 2);
      offsets = Arrays.copyOf(offsets, room);
      lengths = Arrays.copyOf(lengths, room);
      bodies = Arrays.copyOf(bodies, room);
    }
    for (int i = count; i < end; i++) {
      offsets[i] = offset + (i - count) * stride;
      lengths[i] = length;
      bodies[i] = body;
    }
    count = end;
    bytes += length * times;
    bodyBytes += body * times;
  }

  /**
   * Writes the frames for all receivers with one head; false if they are too long.
   *
   * @param memory gives an array of at least a length, which is valid until {@link #clear}
   */
  public boolean encode(byte[] head, int headOffset, IntFunction<byte[]> memory) {
    int headLength = head.length - headOffset;
    long total = (long) headLength * count + bytes;
    if (total > MOST_ENCODED) {
      return false;
    }
    if (encoded == null || encoded.length < total) {
      encoded = memory.apply((int) Math.min(MOST_ENCODED, 2 * total));
    }
    int at = 0;
    for (int i = 0; i < count; i++) {
      System.arraycopy(head, headOffset, encoded, at, headLength);
      at += headLength;
      System.arraycopy(source, offsets[i], encoded, at, lengths[i]);
      at += lengths[i];
    }
    encodedLength = at;
    return true;
  }

  byte[] encoded() {
    return encoded;
  }

  int encodedLength() {
    return encodedLength;
  }

  public byte[] source() {
    return source;
  }

  public int count() {
    return count;
  }

  public int bytes() {
    return bytes;
  }

  /** Bytes of headers and payload of the first messages. */
  public int bodyBytes(int messages) {
    if (messages == count) {
      return bodyBytes;
    }
    int sum = 0;
    for (int i = 0; i < messages; i++) {
      sum += bodies[i];
    }
    return sum;
  }

  int offset(int index) {
    return offsets[index];
  }

  int length(int index) {
    return lengths[index];
  }
}
