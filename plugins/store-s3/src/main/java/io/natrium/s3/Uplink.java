package io.natrium.s3;

/**
 * Estimates how long written bytes may still be on their way to a bucket. Sockets and proxies take
 * megabytes at once, and Java cannot see them drain, so a slow link looks like a silent server
 * meanwhile. Thread: any.
 */
final class Uplink {
  /** Twice the largest send buffer that Linux gives by default. */
  private static final int MAX_BUFFERED = 8 << 20;

  /** The rate of an upload while nothing better is known. */
  private static final int SLOW_BYTES_PER_MILLI = 16;

  /** The time of a smaller upload is mostly latency. */
  private static final int MIN_SAMPLE = 256 << 10;

  /** An upload may be so many times slower than the last, which may have had the link to itself. */
  private static final int SLOWDOWN = 8;

  private volatile long bytesPerMilli = SLOW_BYTES_PER_MILLI;

  long drainMillis(int written) {
    return Math.min(written, MAX_BUFFERED) / bytesPerMilli;
  }

  void carried(int bytes, long millis) {
    if (bytes >= MIN_SAMPLE) {
      bytesPerMilli = Math.max(SLOW_BYTES_PER_MILLI, bytes / (millis + 1) / SLOWDOWN);
    }
  }

  /** The link may have become slower, so the next attempt gets all the time. */
  void failed() {
    bytesPerMilli = SLOW_BYTES_PER_MILLI;
  }
}
