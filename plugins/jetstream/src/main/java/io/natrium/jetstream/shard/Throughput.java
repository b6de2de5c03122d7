package io.natrium.jetstream.shard;

import org.jspecify.annotations.NullMarked;

/**
 * Measures how fast a log stores, and derives the bytes that may be in flight. A sample lasts until
 * what was in flight at its start is applied. Owner: the shard.
 */
@NullMarked
final class Throughput {
  static final long MIN_WINDOW = 32 << 10;

  private static final long TARGET_NANOS = 2_000_000;

  /** A slow disk gets time for so many of its fastest commits, or it would do little but fsyncs. */
  private static final int TARGET_COMMITS = 4;

  /** So many slow commits in a row show that the disk has become slower. */
  private static final int RENEWAL_SAMPLES = 64;

  private static final long SMALL_COMMIT = 16 << 10;

  /** A sample moves the window by this part of the difference. */
  private static final int SMOOTHING = 4;

  private final long maxWindow;
  private long window;
  private long inFlight;

  private long sampleStart;
  private long sampleBytes;
  private long sampleLeft;

  private long minLatency = Long.MAX_VALUE / TARGET_COMMITS;
  private long recentLatency = Long.MAX_VALUE;
  private int recentSamples;

  Throughput(long maxWindow) {
    this.maxWindow = maxWindow;
    window = Math.min(maxWindow, MIN_WINDOW);
  }

  long window() {
    return window;
  }

  /** Takes the bytes in flight at a time in ns. */
  void observe(long bytes, long now) {
    if (sampleLeft > 0) {
      sampleLeft -= Math.max(0, inFlight - bytes);
      if (sampleLeft <= 0) {
        sampled(Math.max(1, now - sampleStart));
      }
    }
    if (sampleLeft <= 0) {
      sampleStart = now;
      sampleBytes = bytes;
      sampleLeft = bytes;
    }
    inFlight = bytes;
  }

  private void sampled(long latency) {
    // Otherwise the latency may be that of the queue, which would then grow with its own target.
    boolean isDiskToBlame =
        sampleBytes <= SMALL_COMMIT || window == MIN_WINDOW && latency > target();
    minLatency = Math.min(minLatency, latency);
    if (!isDiskToBlame) {
      recentLatency = Long.MAX_VALUE;
      recentSamples = 0;
    } else {
      recentLatency = Math.min(recentLatency, latency);
      if (++recentSamples == RENEWAL_SAMPLES) {
        minLatency = recentLatency;
        recentLatency = Long.MAX_VALUE;
        recentSamples = 0;
      }
    }
    long target = target();
    long possible = (long) Math.min(2.0 * window, (double) sampleBytes * target / latency);
    if (possible > window || latency > target) {
      window = Math.min(maxWindow, Math.max(MIN_WINDOW, window + (possible - window) / SMOOTHING));
    }
  }

  private long target() {
    return Math.max(TARGET_NANOS, TARGET_COMMITS * minLatency);
  }
}
