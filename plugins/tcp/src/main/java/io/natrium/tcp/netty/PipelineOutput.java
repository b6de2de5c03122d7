package io.natrium.tcp.netty;

import io.natrium.spi.memory.HeapMeter;

/**
 * Counts the bytes that the channels of one loop have copied into their pipelines, for TLS or a
 * framing, and that their peers have not taken. As the sum of all loops grows, a channel may have
 * less in flight. The rest waits in its outbound buffer, where slow consumers are found. Thread:
 * loop.
 */
final class PipelineOutput {

  /** Most bytes copied into a pipeline at once. */
  private static final int CHUNK = 64 << 10;

  private static final int TLS_RECORD = 16 << 10;
  private static final int LEAST = 2 << 10;

  /** The meter is told in steps, so that the loops seldom write to it. */
  private static final int STEP = 128 << 10;

  private final HeapMeter meter;
  private long bytes;
  private long told;

  PipelineOutput(HeapMeter meter) {
    this.meter = meter;
  }

  /** The most bytes of a channel's next chunk; 0 if it has to wait for those in flight. */
  int room(boolean hasInFlight) {
    long free = meter.free();
    if (free > meter.limit() / 2) {
      return CHUNK;
    }
    return hasInFlight ? 0 : free > 0 ? TLS_RECORD : LEAST;
  }

  /** Adds a signed number of bytes. */
  void add(long more) {
    bytes += more;
    if (Math.abs(bytes - told) > STEP || (bytes == 0 && told != 0)) {
      meter.add(bytes - told);
      told = bytes;
    }
  }
}
