package io.natrium.tools.migrate.api;

import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.NoRoomException;
import io.natrium.tools.migrate.client.UnavailableException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Repeats after failures that may pass, until there was no progress for too long. Owner: one
 * thread.
 */
public final class Retry {
  private static final long MAX_PAUSE_MILLIS = 250;
  private static final long NO_ROOM_PAUSE_MILLIS = 1_000;

  private final Duration timeout;
  private long failingSince;
  private int failures;

  Retry(Duration timeout) {
    this.timeout = timeout;
  }

  /** Gives up at the first failure. */
  public static Retry never() {
    return new Retry(Duration.ofNanos(-1));
  }

  public static void sleep(Duration time) {
    try {
      TimeUnit.NANOSECONDS.sleep(time.toNanos());
    } catch (InterruptedException e) {
      throw MigrationException.interrupted(e);
    }
  }

  /**
   * How long to wait for an answer. nats-server drops requests during an election, so it starts
   * short.
   */
  public Duration answerTime() {
    return Duration.ofSeconds(Math.min(15, 3 + 2L * failures));
  }

  public void onProgress() {
    failures = 0;
  }

  /** Whether there was no progress for too long. */
  public boolean isExhausted() {
    return (failures == 0 ? 0 : System.nanoTime() - failingSince) > timeout.toNanos();
  }

  /** Pauses before the next attempt, or gives up with a failure that nobody repeats. */
  public void after(MigrationException failure) {
    if (isExhausted()) {
      throw new MigrationException(failure.reason(), failure);
    }
    if (failures++ == 0) {
      failingSince = System.nanoTime();
    }
    sleep(
        Duration.ofMillis(
            failure instanceof NoRoomException
                ? NO_ROOM_PAUSE_MILLIS * failures
                : Math.min(MAX_PAUSE_MILLIS, 20L * failures)));
  }

  /** Repeats an attempt, which is told how long to wait for its answer. */
  public <T> T run(Function<Duration, T> attempt) {
    while (true) {
      try {
        return attempt.apply(answerTime());
      } catch (UnavailableException e) {
        after(e);
      }
    }
  }
}
