package io.natrium.jetstream.time;

import java.util.function.LongSupplier;

/**
 * Reads both clocks together, and notices the steps of the wall clock. Owner: one thread at a time.
 */
public final class ShardClock implements ShardTime {

  /** The ns below which a step cannot be told from the resolution of a wall clock. */
  private static final long MIN_STEP = 20_000_000;

  /** Two readings that are at most so many ns apart count as simultaneous. */
  private static final long MAX_GAP = 200_000;

  private static final int MAX_ATTEMPTS = 100;

  private final LongSupplier wall;
  private final LongSupplier monotonic;
  private final long origin;
  private long firstOffset;
  private long offset;
  private long now;
  private long date;

  public ShardClock() {
    this(WallClock::nanos, Monotonic::nanos);
  }

  /** Takes both clocks in ns. */
  public ShardClock(LongSupplier wall, LongSupplier monotonic) {
    this.wall = wall;
    this.monotonic = monotonic;
    long ticks = readTogether();
    now =
        Math.max(
            WallClock.EARLIEST, date); // leaves room for the past, so that 0 is before all of it
    origin = now - ticks;
    offset = date - now;
    firstOffset = offset;
  }

  /** The wall clock minus the monotonic one. Unlike the offset, all shards agree on it. */
  public long setting() {
    return origin + offset;
  }

  /**
   * Tells a new clock of a {@link #setting} from before its time, by which messages may be dated.
   */
  public ShardClock after(long setting) {
    if (setting <= setting() - MIN_STEP) {
      firstOffset = setting - origin;
    }
    return this;
  }

  /** Reads the clocks; returns the ns by which the wall clock has stepped since the last call. */
  public long read() {
    now = origin + monotonic.getAsLong();
    date = wall.getAsLong();
    if (step() == 0) {
      return 0;
    }
    now = origin + readTogether(); // a pause between the two readings looks like a step
    long step = step();
    offset += step;
    return step;
  }

  private long step() {
    long step = date - now - offset;
    return Math.abs(step) < MIN_STEP ? 0 : step;
  }

  /** Reads the date, and returns the monotonic clock at that moment. */
  private long readTogether() {
    for (int attempt = 1; ; attempt++) {
      long ticks = monotonic.getAsLong();
      date = wall.getAsLong();
      if (monotonic.getAsLong() - ticks <= MAX_GAP || attempt == MAX_ATTEMPTS) {
        return ticks;
      }
    }
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public long date() {
    return date;
  }

  @Override
  public long offset() {
    return offset;
  }

  @Override
  public long firstOffset() {
    return firstOffset;
  }
}
