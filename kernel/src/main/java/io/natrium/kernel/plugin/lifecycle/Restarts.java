package io.natrium.kernel.plugin.lifecycle;

import io.natrium.spi.time.Backoff;
import java.time.Duration;
import java.util.Optional;

/** The restarts of one plugin. Owner: the thread that runs the host's operations. */
final class Restarts {

  /** A plugin that has run for this long gets all its restarts back. */
  static final Duration STABLE = Duration.ofMinutes(10);

  private static final long MAX_DELAY_SECONDS = 16;

  /** Where the plugin is between two failures. */
  enum State {
    /** No failure has been seen since its last start. */
    WATCHED,
    /** The delay before its restart is running. */
    DUE,
    /** It stays failed, unless the max is raised. */
    USED_UP;

    private boolean leadsTo(State next) {
      return this == DUE ? next == WATCHED : next != WATCHED;
    }
  }

  private State state = State.WATCHED;
  private int count;
  private long lastNanos;

  boolean is(State expected) {
    return state == expected;
  }

  int count() {
    return count;
  }

  /** Notes that the plugin is failed; gives the delay before its restart, if one is left. */
  Optional<Duration> failed(int max, long nowNanos) {
    if (state == State.WATCHED && nowNanos - lastNanos >= STABLE.toNanos()) {
      count = 0;
    }
    if (count >= max) {
      moveTo(State.USED_UP);
      return Optional.empty();
    }
    moveTo(State.DUE);
    return Optional.of(Duration.ofSeconds(Backoff.delay(1, MAX_DELAY_SECONDS, ++count)));
  }

  /** Notes that the attempt is over, however it ended. */
  void attempted(long nowNanos) {
    moveTo(State.WATCHED);
    lastNanos = nowNanos;
  }

  private void moveTo(State next) {
    if (!state.leadsTo(next)) {
      throw new IllegalStateException("restarts cannot go from " + state + " to " + next);
    }
    state = next;
  }
}
