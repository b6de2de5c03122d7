package io.natrium.shared.raft;

import io.natrium.shared.log.ArrayPool;
import io.natrium.shared.log.Packed;
import java.util.Arrays;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/**
 * The finished {@link Records} of an entry or a piece, at the start of an array that may be longer.
 * Belongs to whoever has it.
 */
@NullMarked
final class Body {
  static final Body EMPTY = new Body(new byte[0], 0);

  final byte[] bytes;
  final int length;

  Body(byte[] bytes, int length) {
    this.bytes = bytes;
    this.length = length;
  }

  /**
   * Copies a body from a peer or from the journal.
   *
   * @param arrays gives an array of at least a length
   * @throws IllegalArgumentException if it is malformed or has a record that no group replicates
   */
  static Body read(Packed from, IntFunction<byte[]> arrays) {
    int length = from.skipBlock();
    if (length == 0) {
      return EMPTY;
    }
    Body body = new Body(arrays.apply(length), length);
    System.arraycopy(from.bytes(), from.position() - length, body.bytes, 0, length);
    Records.check(body);
    return body;
  }

  void write(Packed to) {
    to.put(length);
    to.putRaw(bytes, 0, length);
  }

  /** Lets another body have the array. Nobody may read this one afterwards. */
  void release(ArrayPool pool) {
    assert overwrite();
    pool.give(bytes);
  }

  /** With assertions on, a use after {@link #release} finds nonsense at once. */
  private boolean overwrite() {
    Arrays.fill(bytes, (byte) '#');
    return true;
  }
}
