package io.natrium.jetstream.peer;

import java.time.Duration;
import java.util.function.LongSupplier;

/** A moment in ns on the monotonic clock of an {@link Environment}. Immutable. */
public record Deadline(LongSupplier clock, long nanos) {

  /** Is always over. */
  public static final Deadline PAST = new Deadline(() -> 0, 0);

  private static final Duration LAST_ATTEMPT = Duration.ofMillis(500);

  public boolean isOver() {
    return clock.getAsLong() - nanos >= 0;
  }

  /** Whether there is only time for a last attempt. */
  public boolean isNear() {
    return nanos - clock.getAsLong() < LAST_ATTEMPT.toNanos();
  }
}
