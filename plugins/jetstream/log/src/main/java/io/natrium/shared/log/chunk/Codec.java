package io.natrium.shared.log.chunk;

/** How a frame is compressed. The order is part of the file format: add at the end. */
public enum Codec {
  NONE(16 << 10),
  S2(64 << 10),
  ZSTD(64 << 10);

  /** Max bytes of a block with several messages. Larger blocks compress better and read slower. */
  final int blockSize;

  Codec(int blockSize) {
    this.blockSize = blockSize;
  }
}
