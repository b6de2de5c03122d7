package io.natrium.mqtt.account;

import io.natrium.mqtt.time.Monotonic;
import io.natrium.mqtt.time.WallClock;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Orders connections across servers with a hybrid logical clock: a connection follows all that its
 * server has heard of, whatever the clocks say. While they agree, its number is the date in ms.
 * Thread: any.
 */
public final class ConnectOrder {
  /**
   * News of an earlier connection can be so late. An older occupant goes whatever its number is.
   */
  private static final long LATE_MILLIS = 2000;

  private static final long MAX_NUMBER = 1L << 53;

  /**
   * The place of a connection.
   *
   * @param issuedAt in ms on the monotonic clock
   */
  public record Ticket(long number, long issuedAt) {
    public static final Ticket NONE = new Ticket(0, 0);

    boolean follows(long announced) {
      return number > announced && Monotonic.millis() - issuedAt < LATE_MILLIS;
    }
  }

  /** The highest number so far, minus the monotonic clock at that time. */
  private final AtomicLong lead = new AtomicLong(Long.MIN_VALUE);

  Ticket next() {
    heard(WallClock.millis());
    long now = Monotonic.millis();
    return new Ticket(now + lead.get(), now);
  }

  void heard(long number) {
    lead.accumulateAndGet(
        Math.max(0, Math.min(number, MAX_NUMBER)) - Monotonic.millis(), Math::max);
  }
}
