package io.natrium.jetstream.ingest;

import java.util.Arrays;

/** A range of bytes as the key of a map. One that is pointed at other bytes asks for others. */
public final class ByteKey {

  private byte[] bytes = {};
  private int from;
  private int to;
  private int hash;

  /** A key to ask with. */
  public ByteKey() {}

  /** A key to keep; the bytes become its own. */
  public ByteKey(byte[] bytes, int from, int to) {
    set(bytes, from, to);
  }

  /** Points the key at other bytes, to ask with. */
  public ByteKey set(byte[] newBytes, int newFrom, int newTo) {
    if (bytes != newBytes) { // saves the write barrier
      bytes = newBytes;
    }
    from = newFrom;
    to = newTo;
    hash = 1;
    for (int at = from; at < to; at++) {
      hash = 31 * hash + bytes[at];
    }
    return this;
  }

  /** Lets go of the bytes that were asked for. */
  public void release() {
    set(ScratchBuffer.NONE, 0, 0);
  }

  /** A key to keep, of the same bytes as another. */
  static ByteKey copy(ByteKey other) {
    byte[] own = Arrays.copyOfRange(other.bytes, other.from, other.to);
    return new ByteKey(own, 0, own.length);
  }

  @Override
  public int hashCode() {
    return hash;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ByteKey key
        && Arrays.equals(bytes, from, to, key.bytes, key.from, key.to);
  }
}
