package io.natrium.jetstream.consumer.delay;

/**
 * The last samples of a consumer that has had a backlog at each of them. Only differences of the
 * lag matter, so it may have any offset. Times are in ns on the monotonic clock. Owner: the shard.
 */
public final class LagHistory {

  /** The ns between two samples. */
  public static final long INTERVAL = 5_000_000_000L;

  private static final int SAMPLES = 6;

  private final long[] times = new long[SAMPLES];
  private final long[] lags = new long[SAMPLES];
  private final long[] lastSequences = new long[SAMPLES];
  private long count;
  private long risingSince;
  private long oldest;
  private long oldestSince;
  private boolean hasMoved;

  /** Takes the lag, the sequence of the oldest message of the backlog, and the stream's last. */
  void add(long now, long lag, long newOldest, long lastSequence) {
    if (count == 0 || lag <= lags[slot(count - 1)]) {
      risingSince = now;
    }
    if (newOldest != oldest) {
      hasMoved = count > 0;
      oldest = newOldest;
      oldestSince = now;
    }
    int slot = slot(count++);
    times[slot] = now;
    lags[slot] = lag;
    lastSequences[slot] = lastSequence;
  }

  private static int slot(long sample) {
    return (int) (sample % SAMPLES);
  }

  private int firstSlot() {
    return slot(Math.max(0, count - SAMPLES));
  }

  /**
   * Messages a second by which the lag has grown; NaN if the history is too short. One message
   * less, as after an operator has terminated it, gives no rate either.
   */
  double growth(long lag, long now) {
    return lag == lags[firstSlot()] - 1 ? Double.NaN : rate(lags, lag, now);
  }

  /** Messages a second that the stream has stored, likewise. */
  double inflow(long lastSequence, long now) {
    return rate(lastSequences, lastSequence, now);
  }

  private double rate(long[] values, long value, long now) {
    int first = firstSlot();
    long span = now - times[first];
    return span < INTERVAL ? Double.NaN : (value - values[first]) * 1e9 / span;
  }

  /** For how long each sample has been above the one before. */
  long risingFor(long now) {
    return risingSince == times[slot(count - 1)] ? 0 : now - risingSince;
  }

  /** For how long a message is known to have been the oldest. */
  long oldestFor(long sequence, long now) {
    return sequence == oldest ? now - oldestSince : 0;
  }

  /** Whether another message has been the oldest before this one. */
  boolean hasMovedTo(long sequence) {
    return hasMoved || sequence != oldest;
  }
}
