package io.natrium.jetstream.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ShardClockTest {
  private static final long HOUR = 3_600_000_000_000L;
  private long ticks = -5;
  private long ahead = WallClock.EARLIEST + 100 * HOUR;
  private long pause;
  private final ShardClock clock = new ShardClock(this::wall, () -> ticks);

  private long wall() {
    ticks += pause;
    pause = 0;
    return ticks + ahead;
  }

  @Test
  void reportsEachStepOnceAndKeepsItsPace() {
    long start = clock.now();
    ahead -= HOUR;
    ticks += 7;
    assertEquals(-HOUR, clock.read());
    assertEquals(0, clock.read());
    assertEquals(start + 7, clock.now());
    assertEquals(clock.now() + HOUR, clock.timeOf(wall() + HOUR));
    assertEquals(Long.MAX_VALUE, clock.timeOf(Long.MAX_VALUE - 1));
  }

  @Test
  void takesNoPauseBetweenItsReadingsForAStep() {
    pause = HOUR;
    assertEquals(0, clock.read());
    assertEquals(0, clock.read());
  }

  @Test
  void knowsOfAStepForwardBeforeItWasMade() {
    long date = clock.date();
    ShardClock later = new ShardClock(() -> wall() + HOUR, () -> ticks).after(clock.setting());
    assertEquals(later.now(), later.timeOfPast(date));
    assertEquals(later.offset() - HOUR, later.firstOffset());
  }
}
