package io.natrium.shared.log.task;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * Releases the messages of purged streams, one step in each round. Until then the log takes them
 * for live, so no checkpoint may list them and no sealing may move them. Owner: the log's thread.
 */
public final class PendingReleases {
  private final ArrayDeque<BooleanSupplier> purges = new ArrayDeque<>();
  private final Alarm nextRound;
  private final Runnable onEmpty;

  public PendingReleases(Timers timers, Runnable onEmpty) {
    this.onEmpty = onEmpty;
    nextRound = new Alarm(timers, this::round);
  }

  /** Runs the first step now, and further ones for as long as they return true. */
  public void add(BooleanSupplier step) {
    if (step.getAsBoolean()) {
      purges.add(step);
      nextRound.soon();
    }
  }

  public boolean isEmpty() {
    return purges.isEmpty();
  }

  /** Runs all remaining steps now. */
  public void finish() {
    while (!isEmpty()) {
      step();
    }
  }

  private void round() {
    step();
    if (isEmpty()) {
      onEmpty.run();
    } else {
      nextRound.soon();
    }
  }

  private void step() {
    if (!isEmpty()) {
      boolean hasMore = purges.element().getAsBoolean();
      BooleanSupplier purge = purges.remove();
      if (hasMore) {
        purges.add(purge); // a short one must not wait for a long one
      }
    }
  }
}
