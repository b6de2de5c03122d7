package io.natrium.kernel.interest;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Map;

/**
 * A subject, token or sid as a map key. Immutable, except that the owner of a probe points it at
 * other bytes, so that lookups make no garbage.
 */
public final class ByteKey {

  private byte[] bytes;
  private int offset;
  private int length;
  private int hash;

  private ByteKey() {}

  /** A key of its own copy of the bytes. */
  public static ByteKey of(byte[] bytes, int offset, int length) {
    return new ByteKey().at(Arrays.copyOfRange(bytes, offset, offset + length), 0, length);
  }

  /** A key that is pointed at bytes before each lookup, and never stored. */
  public static ByteKey probe() {
    return new ByteKey();
  }

  private ByteKey at(byte[] from, int start, int count) {
    bytes = from;
    offset = start;
    length = count;
    hash = SubjectHash.of(from, start, count);
    return this;
  }

  /** The value of some bytes in a map, or null. The probe does not keep their array. */
  public <V> V lookUp(Map<ByteKey, V> map, byte[] from, int start, int count) {
    V value = map.get(at(from, start, count));
    bytes = null;
    return value;
  }

  @Override
  public String toString() {
    return new String(bytes, offset, length, UTF_8);
  }

  @Override
  public int hashCode() {
    return hash;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ByteKey key
        && hash == key.hash
        && Arrays.equals(
            bytes, offset, offset + length, key.bytes, key.offset, key.offset + key.length);
  }
}
