package io.natrium.bench.check;

/** Times in an HdrHistogram of two significant digits, with an exact maximum. One thread. */
public final class Histogram {

  /** Covers every value, so that recording never allocates. */
  private final org.HdrHistogram.Histogram times =
      new org.HdrHistogram.Histogram(Long.MAX_VALUE, 2);

  private long highest;

  public void add(long nanos) {
    long value = Math.max(nanos, 0);
    highest = Math.max(highest, value);
    times.recordValue(value);
  }

  public void clear() {
    times.reset();
    highest = 0;
  }

  public long count() {
    return times.getTotalCount();
  }

  public long highest() {
    return highest;
  }

  /** The value in nanoseconds below which a share of all values lies; 0 if there are none. */
  public long percentile(double share) {
    return Math.min(times.getValueAtPercentile(100 * share), highest);
  }
}
