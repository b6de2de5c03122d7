package io.natrium.jetstream.peer;

import io.natrium.jetstream.time.Monotonic;
import java.time.Duration;

/**
 * A moment on the monotonic clock of this server. Immutable.
 *
 * @param nanos a value of {@link Monotonic#nanos}
 */
public record Deadline(long nanos) {

  /** Shorter than the 5 s for which most clients wait, so that they get an error and no timeout. */
  private static final Duration REQUEST = Duration.ofMillis(4_500);

  private static final Duration LAST_ATTEMPT = Duration.ofMillis(500);

  public static Deadline in(Duration time) {
    return new Deadline(Monotonic.nanos() + time.toNanos());
  }

  /** The deadline of a request that begins now. */
  public static Deadline ofRequest() {
    return in(REQUEST);
  }

  public boolean isOver() {
    return Monotonic.nanos() - nanos >= 0;
  }

  /** Whether there is only time for a last attempt. */
  public boolean isNear() {
    return nanos - Monotonic.nanos() < LAST_ATTEMPT.toNanos();
  }
}
