package io.natrium.shared.log.chunk;

import java.util.ArrayDeque;

/**
 * The buffers in which writers have gathered blocks, for the next writers. With thousands of
 * streams in a sealing they live long enough to be promoted, so as garbage they would cause full
 * collections. Belongs to one thread.
 */
final class BlockBuffers {
  private final long maxBytes;
  private final ArrayDeque<Bytes> free = new ArrayDeque<>(1);
  private long bytes;

  BlockBuffers(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** An empty buffer, whose array may hold anything. */
  Bytes take() {
    Bytes buffer = free.poll();
    if (buffer == null) {
      return new Bytes();
    }
    bytes -= buffer.array().length;
    return buffer.position(0);
  }

  /**
   * Keeps a buffer that its writer no longer uses, if there is room. One of a large message may
   * take a quarter of that at most.
   */
  void give(Bytes buffer) {
    if (bytes + buffer.array().length <= maxBytes && buffer.array().length <= maxBytes / 4) {
      bytes += buffer.array().length;
      free.push(buffer);
    }
  }
}
