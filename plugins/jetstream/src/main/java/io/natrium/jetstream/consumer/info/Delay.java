package io.natrium.jetstream.consumer.info;

import java.util.OptionalLong;

/**
 * How far a consumer is behind at one moment, and the verdict. Durations are in ns. Immutable.
 *
 * @param age of the oldest message that is unacknowledged or undelivered, 0 if there is none
 * @param max the age that is normal
 * @param sequence of that message
 * @param deliveries of that message
 * @param isApproximate whether the age is only an upper bound
 * @param growth of the backlog in messages a second; 0 if it is steady, NaN if it is unknown. It
 *     covers the last 30 seconds, and takes 10 to return after a leader change
 * @param removalIn when limits will remove the oldest undelivered message, if that can be told
 * @param missed messages that limits have removed undelivered, since this server runs the consumer
 */
public record Delay(
    Verdict verdict,
    long age,
    long max,
    long sequence,
    int deliveries,
    boolean isApproximate,
    double growth,
    Risk risk,
    OptionalLong removalIn,
    long missed) {

  /** What a consumer does about its messages. */
  public enum Verdict {
    OK(0, false),
    PAUSED(1, false),
    /** A message that has reached {@code max_deliver} is still in the stream. */
    MAX_DELIVER(2, false),
    CATCHING_UP(2, true),
    /** It works, and its backlog does not shrink. */
    SLOW(3, true),
    /** The oldest message was delivered once, and stays unacknowledged. */
    UNACKNOWLEDGED(3, true),
    /** The oldest message was delivered repeatedly, and stays unacknowledged. */
    REDELIVERING(3, true),
    /** Nothing is delivered or acknowledged. */
    STALLED(4, true);

    private final int severity;
    private final boolean isLate;

    Verdict(int severity, boolean isLate) {
      this.severity = severity;
      this.isLate = isLate;
    }

    public boolean isLate() {
      return isLate;
    }
  }

  /** What the limits of the stream do to undelivered messages. */
  public enum Risk {
    SAFE(0),
    AT_RISK(5),
    LOSING(6);

    private final int severity;

    Risk(int severity) {
      this.severity = severity;
    }
  }

  /** From 0, which needs no attention, to 6. */
  public int severity() {
    return Math.max(verdict.severity, risk.severity);
  }

  /** Whether the oldest message is with a worker, and has failed before or is overdue. */
  public boolean isStuck() {
    boolean isOverdue =
        verdict == Verdict.UNACKNOWLEDGED
            || verdict == Verdict.STALLED
            || (verdict == Verdict.PAUSED && age > max);
    return deliveries > 1 || (deliveries == 1 && isOverdue);
  }

  /** When a backlog of so many messages will be gone; empty unless it is on its way. */
  public OptionalLong catchUpIn(long backlog) {
    boolean isBlocked =
        verdict == Verdict.PAUSED || (verdict.isLate && verdict != Verdict.CATCHING_UP);
    return growth < 0 && !isBlocked
        ? OptionalLong.of((long) (backlog / -growth * 1e9))
        : OptionalLong.empty();
  }
}
