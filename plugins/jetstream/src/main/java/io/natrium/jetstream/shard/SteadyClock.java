package io.natrium.jetstream.shard;

import io.natrium.jetstream.messages.Timestamp;
import java.time.Instant;
import java.util.function.LongSupplier;

/**
 * The time in ns since 1970, which never goes back: where the clock of the system is set back, this
 * one runs at half the speed until both agree. So no message is older than the one before it, and
 * no timer stands still. Owner: the shard.
 */
final class SteadyClock implements LongSupplier {

  private final LongSupplier wall;
  private final LongSupplier ticks;
  private long latest;
  private long ticked;

  SteadyClock() {
    this(SteadyClock::wallTime, System::nanoTime);
  }

  SteadyClock(LongSupplier wall, LongSupplier ticks) {
    this.wall = wall;
    this.ticks = ticks;
    latest = wall.getAsLong();
    ticked = ticks.getAsLong();
  }

  private static long wallTime() {
    return Timestamp.nanos(Instant.now());
  }

  @Override
  public long getAsLong() {
    long tick = ticks.getAsLong();
    latest = Math.max(wall.getAsLong(), latest + (tick - ticked) / 2);
    ticked = tick;
    return latest;
  }
}
