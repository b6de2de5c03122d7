package io.natrium.kernel.outbound;

import java.nio.ByteBuffer;

/** Direct memory that one outbound buffer fills. Guarded by the lock of that buffer. */
final class Block {

  /** The size class of a small block on the heap, which the pool does not count. */
  static final int ON_HEAP = -2;

  final ByteBuffer data;

  /** The transport's view; only the owning loop moves its position and limit. */
  final ByteBuffer view;

  /** The size class in the pool, -1 for a larger block. */
  final int sizeClass;

  Block next;
  int released;
  int filled;

  Block(ByteBuffer data, int sizeClass) {
    this.data = data;
    this.view = data.asReadOnlyBuffer();
    this.sizeClass = sizeClass;
  }

  int room() {
    return data.capacity() - filled;
  }

  void reset() {
    next = null;
    released = 0;
    filled = 0;
  }
}
