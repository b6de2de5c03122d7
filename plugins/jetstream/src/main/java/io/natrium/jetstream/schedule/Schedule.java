package io.natrium.jetstream.schedule;

import io.natrium.spi.config.GoDuration;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRulesProvider;
import java.util.Map;
import java.util.Optional;

/**
 * When a message is due, once or again and again. Immutable. The patterns of the header {@code
 * Nats-Schedule}:
 *
 * <pre>
 * &#64;at 2026-12-24T18:00:00Z      once
 * &#64;every 1m30s                  at least a second
 * 0 30 9 * * mon-fri            second, minute, hour, day of the month, month, day of the week
 * &#64;hourly                       also &#64;daily, &#64;midnight, &#64;weekly, &#64;monthly, &#64;yearly, &#64;annually
 * </pre>
 */
public final class Schedule {

  private static final String AT = "@at ";
  private static final String EVERY = "@every ";
  private static final long SECOND = 1_000_000_000;

  /** The latest time in seconds that can be told in nanoseconds. What is later is never due. */
  private static final long LATEST = Long.MAX_VALUE / SECOND - 1;

  private static final Map<String, String> NAMED =
      Map.of(
          "@yearly", "0 0 0 1 1 *",
          "@annually", "0 0 0 1 1 *",
          "@monthly", "0 0 0 1 * *",
          "@weekly", "0 0 0 * * 0",
          "@daily", "0 0 0 * * *",
          "@midnight", "0 0 0 * * *",
          "@hourly", "0 0 * * * *");

  /** When it is due, for one that does not repeat. */
  private final long once;

  /** The time between, 0 for a schedule by the calendar. */
  private final long interval;

  private final CronPattern calendar;

  private Schedule(long once, long interval, CronPattern calendar) {
    this.once = once;
    this.interval = interval;
    this.calendar = calendar;
  }

  /**
   * Reads a pattern.
   *
   * @param zone in which the calendar is meant, empty for UTC; others than those by the calendar
   *     have none
   * @return empty if the pattern is invalid
   */
  public static Optional<Schedule> parse(String pattern, Optional<ZoneId> zone) {
    try {
      if (pattern.startsWith(AT)) {
        return zone.isPresent()
            ? Optional.empty()
            : Optional.of(at(pattern.substring(AT.length())));
      }
      if (pattern.startsWith(EVERY)) {
        Duration interval = GoDuration.parse(pattern.substring(EVERY.length()));
        return zone.isPresent() || interval.getSeconds() < 1
            ? Optional.empty()
            : Optional.of(new Schedule(0, interval.toNanos(), null));
      }
      return CronPattern.parse(NAMED.getOrDefault(pattern, pattern), zone.orElse(ZoneOffset.UTC))
          .map(calendar -> new Schedule(0, 0, calendar));
    } catch (DateTimeException | IllegalArgumentException invalid) {
      return Optional.empty();
    }
  }

  private static Schedule at(String time) {
    Instant instant = OffsetDateTime.parse(time).toInstant();
    // Any time before 1970 is as overdue as that, and differences from it do not overflow.
    long seconds = Math.max(0, Math.min(instant.getEpochSecond(), LATEST));
    return new Schedule(seconds * SECOND + instant.getNano(), 0, null);
  }

  /** The time zone with a name of the tz database, empty if there is none. */
  public static Optional<ZoneId> zone(String name) {
    return ZoneRulesProvider.getAvailableZoneIds().contains(name)
        ? Optional.of(ZoneId.of(name))
        : Optional.empty();
  }

  /** Whether it is due more than once. */
  public boolean repeats() {
    return interval > 0 || calendar != null;
  }

  /**
   * When it is due next. What was missed until now is left out.
   *
   * @param last when it was due before, or when the message came; ns since 1970
   * @param now the present time
   * @return ns since 1970, {@link Long#MAX_VALUE} for never
   */
  public long next(long last, long now) {
    if (!repeats()) {
      return once;
    }
    long next = after(last);
    return next < now ? after(round(now)) : next;
  }

  private long after(long time) {
    return interval > 0
        ? Math.min(round(time), Long.MAX_VALUE - interval) + interval
        : calendar.after(time);
  }

  /** To whole seconds. */
  private static long round(long time) {
    return Math.floorDiv(time + SECOND / 2, SECOND) * SECOND;
  }
}
