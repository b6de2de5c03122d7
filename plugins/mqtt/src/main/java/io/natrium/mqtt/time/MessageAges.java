package io.natrium.mqtt.time;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Tells from the date of a stored message how old it is. It remembers the steps of the wall clock,
 * so that none ends an expiry interval early. Dates are in ms since 1970, and times in ms on the
 * monotonic clock. Thread: any.
 */
public final class MessageAges {
  public static final MessageAges SYSTEM = new MessageAges(WallClock::millis, Monotonic::millis);

  private static final long MIN_STEP = 500;
  private static final long MAX_SKEW = 1000;
  private static final int MAX_SETTINGS = 64;

  /** Between two times, the wall clock may have shown the time plus an offset. */
  private record Setting(long from, long until, long offset) {}

  private final LongSupplier wall;
  private final LongSupplier monotonic;
  private final long started;
  private final long origin;
  private volatile List<Setting> settings;
  private long checked;

  MessageAges(LongSupplier wall, LongSupplier monotonic) {
    this.wall = wall;
    this.monotonic = monotonic;
    started = wall.getAsLong();
    origin = started - monotonic.getAsLong();
    checked = started;
    settings = List.of(new Setting(Long.MIN_VALUE, Long.MAX_VALUE, 0));
  }

  /** The present time, which is positive. */
  public long now() {
    return origin + monotonic.getAsLong();
  }

  /** Looks for a step. A timer calls it, which narrows down when that happened. */
  public synchronized void check() {
    long now = now();
    long offset = wall.getAsLong() - now;
    if (now() - now > MIN_STEP / 2) {
      return; // a pause between the readings looks like a step
    }
    if (isStep(offset)) {
      List<Setting> all = new ArrayList<>(settings);
      Setting ended = all.remove(all.size() - 1);
      all.add(new Setting(ended.from(), now + MAX_SKEW, ended.offset()));
      all.add(new Setting(checked - MAX_SKEW, Long.MAX_VALUE, offset));
      if (all.size() > MAX_SETTINGS) {
        all.remove(1);
      }
      settings = List.copyOf(all);
    }
    checked = now;
  }

  private boolean isStep(long offset) {
    List<Setting> all = settings;
    return Math.abs(offset - all.get(all.size() - 1).offset()) >= MIN_STEP;
  }

  /** When a message was stored. If the clock has shown its date twice, the later time counts. */
  public long storedAt(long date) {
    long now = now();
    long offset = wall.getAsLong() - now;
    if (isStep(offset)) {
      check();
    }
    List<Setting> all = settings;
    long latest = Long.MIN_VALUE;
    for (int i = 0; i < all.size(); i++) {
      Setting each = all.get(i);
      long time = date - each.offset();
      if (time >= each.from() && time <= Math.min(each.until(), now + MAX_SKEW)) {
        latest = Math.max(latest, time);
      }
    }
    if (latest == Long.MIN_VALUE) { // the date is of another server or an earlier run
      latest = Math.max(date - offset, date <= now + MAX_SKEW ? date : started);
    }
    return Math.min(now, latest);
  }

  /** The ms since a message was stored. */
  public long ageOf(long date) {
    long storedAt = storedAt(date);
    return now() - storedAt;
  }
}
