package io.natrium.shared.log.chunk;

import io.airlift.compress.v3.MalformedInputException;
import io.airlift.compress.v3.zstd.ZstdJavaCompressor;
import io.airlift.compress.v3.zstd.ZstdJavaDecompressor;
import java.io.IOException;

/** Zstandard, in a class of its own so that only its users load the library. Thread: any. */
final class Zstd {
  private Zstd() {}

  /** Writes behind the cursor of a buffer without moving it, and returns the length. */
  static int compress(byte[] in, int from, int length, Bytes out) {
    ZstdJavaCompressor compressor = new ZstdJavaCompressor();
    int max = compressor.maxCompressedLength(length);
    return compressor.compress(in, from, length, out.reserve(max).array(), out.position(), max);
  }

  /** Writes to the same offset of another array. */
  static void decompress(byte[] in, int from, int length, byte[] out) throws IOException {
    try {
      new ZstdJavaDecompressor().decompress(in, from, length, out, from, out.length - from);
    } catch (MalformedInputException e) {
      throw new IOException(e);
    }
  }
}
