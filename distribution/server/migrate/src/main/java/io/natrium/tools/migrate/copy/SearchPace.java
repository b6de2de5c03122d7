package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.api.StreamInfo;
import java.time.Duration;

/**
 * Spaces out the costly searches for the removals of a stream that is followed. A late removal
 * loses nothing. Owner: one thread at a time.
 */
final class SearchPace {
  /** A search up to this cost runs in every pass; see {@link Removals#searchCost}. */
  private static final long CHEAP = 2_000;

  /** A queue repeats the jobs that it keeps too long, so it is worth more. */
  private static final long CHEAP_FOR_QUEUE = 20_000;

  private static final Duration MAX_PAUSE = Duration.ofMinutes(15);

  /** New messages can hide removals from the counts for any time. */
  private static final Duration WITHOUT_SIGN = Duration.ofHours(1);

  private long searchedAt;

  /** Begins at a {@code System.nanoTime()}. */
  SearchPace(long now) {
    searchedAt = now;
  }

  /** Whether to search at a {@code System.nanoTime()}, which then counts as done. */
  boolean admits(StreamInfo copy, StreamInfo origin, long now) {
    long cost = Removals.searchCost(copy, origin);
    long cheap = origin.isQueue() ? CHEAP_FOR_QUEUE : CHEAP;
    if (cost <= cheap) {
      return true;
    }
    // In a busy bucket, the counts differ by the values that the next append replaces anyway.
    boolean hasSign =
        origin.isQueue() || origin.last() == copy.last() || copy.messages() > origin.messages();
    long pause = hasSign ? Math.min(MAX_PAUSE.toSeconds(), cost / cheap) : WITHOUT_SIGN.toSeconds();
    boolean isDue = Duration.ofNanos(now - searchedAt).toSeconds() >= pause;
    searchedAt = isDue ? now : searchedAt;
    return isDue;
  }
}
