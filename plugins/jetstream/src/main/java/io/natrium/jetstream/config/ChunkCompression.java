package io.natrium.jetstream.config;

import static io.natrium.jetstream.config.ErrorCode.STREAM_INVALID_CONFIG;

import io.natrium.shared.log.chunk.Codec;

/** The metadata key with which a stream asks for stronger compression of its sealed chunks. */
public final class ChunkCompression {

  private static final String KEY = "natrium.compression";
  private static final String ZSTD = "zstd";

  private ChunkCompression() {}

  /** Whether chunks are compressed with Zstandard, whatever {@code compression} says. */
  public static boolean isZstd(StreamConfig config) {
    return ZSTD.equals(config.metadata().get(KEY));
  }

  /** How the chunks of a stream are compressed. */
  public static Codec codec(StreamConfig config) {
    if (isZstd(config)) {
      return Codec.ZSTD;
    }
    return config.compression() == Compression.S2 ? Codec.S2 : Codec.NONE;
  }

  static void check(StreamConfig config) {
    if (config.metadata().containsKey(KEY)) {
      STREAM_INVALID_CONFIG.when(!isZstd(config), "metadata " + KEY + " must be " + ZSTD);
      STREAM_INVALID_CONFIG.when(
          config.storage() != Storage.FILE, "metadata " + KEY + " requires file storage");
    }
  }
}
