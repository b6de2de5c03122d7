package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.read.OriginReader;
import java.util.List;
import java.util.function.Consumer;

/** Brings copies close to an origin that goes on working. Owner: the main thread. */
public record CatchUp(Migration migration, List<StreamCopy> copies) {
  /** A pass that needs no more than either of these leaves little for a fence. */
  private static final long SMALL_PASS_BYTES = 1 << 20;

  private static final long SHORT_PASS_NANOS = 1_000_000_000;
  private static final int MAX_GROWING_PASSES = 5;

  /** Copies configurations, messages and removals. */
  public void run() {
    each(StreamCopy::defineOrYield);
    each(
        copy -> {
          if (copy.lagBytes() > SMALL_PASS_BYTES && copy.last() > 0) {
            copy.prune(); // makes room
          }
        });
    append();
    each(StreamCopy::prune);
    append();
  }

  /** Compares all messages. A copy that differs is set aside and made again. */
  public void verify() {
    long bytes = copies.stream().mapToLong(copy -> copy.origin().bytes()).sum();
    Progress.during(
        migration,
        "Verifying",
        bytes,
        () ->
            each(
                copy -> {
                  copy.append();
                  migration.report().say(copy.name(), copy.verify(OriginReader.Need.MESSAGES));
                }));
  }

  private void append() {
    long shortest = Long.MAX_VALUE;
    int growing = 0;
    while (growing < MAX_GROWING_PASSES) {
      long start = System.nanoTime();
      long before = migration.throttle().bytes();
      each(StreamCopy::refresh);
      Progress.during(
          migration,
          "Copying",
          copies.stream().mapToLong(StreamCopy::lagBytes).sum(),
          () -> each(StreamCopy::append));
      long nanos = System.nanoTime() - start;
      // With many streams or a slow link, even a pass that has little to do takes a while.
      if (nanos < SHORT_PASS_NANOS * (1 + growing)
          || migration.throttle().bytes() - before < SMALL_PASS_BYTES) {
        return;
      }
      growing += nanos < shortest ? 0 : 1;
      shortest = Math.min(shortest, nanos);
    }
    throw new MigrationException(
        "the origin grows faster than it is copied; raise --rate, or wait for a quieter time");
  }

  private void each(Consumer<StreamCopy> step) {
    Workers.each(
        copies,
        copy -> {
          try {
            step.accept(copy);
          } catch (DivergedException e) {
            if (e.divergence().isLoss() && !migration.acceptsLoss(copy.name())) {
              throw new MigrationException(
                  e.reason() + "; " + Divergence.REMEDY + ", or use --accept-loss", e);
            }
            migration.report().say(e.reason() + "; copying it again");
            copy.restart();
            copy.append();
            step.accept(copy);
          }
        });
  }
}
