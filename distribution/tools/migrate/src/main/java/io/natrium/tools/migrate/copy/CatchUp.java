package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.read.OriginReader;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Brings the copies of all accounts close to an origin that goes on working. Owner: the main
 * thread.
 *
 * @param uncopied lists the origin's streams that belong to the run and are not among the copies
 */
public record CatchUp(
    List<StreamCopy> copies, Room room, Pass.Consumers consumers, Supplier<List<String>> uncopied)
    implements Pass.Origin {
  /** A round that needs no more than either of these leaves little for a fence. */
  private static final long SMALL_ROUND_BYTES = 1 << 20;

  private static final long SHORT_ROUND_NANOS = 1_000_000_000;
  private static final int MAX_GROWING_ROUNDS = 5;
  private static final int MAX_PASSES = 3;

  /**
   * Copies configurations, messages and removals.
   *
   * @return why the copies are not known to be complete, and may keep what the origin has removed
   */
  public Optional<String> run() {
    each(StreamCopy::refresh);
    each(StreamCopy::defineOrYield);
    for (int passes = 1; ; passes++) {
      // First, since a bucket that has caught up shows by its count that it has no removals.
      append();
      Optional<String> gap = pass();
      if (gap.isEmpty() || passes == MAX_PASSES || !uncopied.get().isEmpty()) {
        return gap;
      }
    }
  }

  private Optional<String> pass() {
    Map<Migration, Instant> times = new HashMap<>();
    copies.forEach(copy -> times.computeIfAbsent(copy.migration(), it -> it.ledger().now()));
    each(StreamCopy::refresh);
    Pass pass = new Pass(copies, room, consumers, this);
    Optional<String> gap = pass.run();
    if (gap.isEmpty()) {
      Workers.each(
          copies,
          copy ->
              copy.completeAt(
                  Objects.requireNonNull(times.get(copy.migration())), consumers.hasAll(copy), ""));
    }
    return gap;
  }

  @Override
  public boolean isContinuous() {
    return false;
  }

  @Override
  public void describe(List<StreamCopy> some) {
    Pass.each(some, room, StreamCopy::refresh);
  }

  @Override
  public Optional<String> gap() {
    return Optional.of(uncopied.get())
        .filter(missing -> !missing.isEmpty())
        .map(missing -> String.join(", ", missing) + " could not be copied");
  }

  /** Any account's, for what they share. */
  private Migration migration() {
    return copies.get(0).migration();
  }

  /** Compares all messages. A copy that differs is set aside and made again. */
  public void verify() {
    long bytes = copies.stream().mapToLong(copy -> copy.origin().bytes()).sum();
    Progress.during(
        migration(),
        "Verifying",
        bytes,
        () ->
            each(
                copy -> {
                  copy.append();
                  copy.migration()
                      .report()
                      .say(copy.name(), copy.verify(OriginReader.Need.MESSAGES));
                }));
  }

  private void append() {
    long shortest = Long.MAX_VALUE;
    int growing = 0;
    while (growing < MAX_GROWING_ROUNDS) {
      long start = System.nanoTime();
      long before = migration().throttle().bytes();
      each(StreamCopy::refresh);
      Progress.during(
          migration(),
          "Copying",
          copies.stream().mapToLong(StreamCopy::lagBytes).sum(),
          () -> each(StreamCopy::append));
      long nanos = System.nanoTime() - start;
      // With many streams or a slow link, even a round that has little to do takes a while.
      if (nanos < SHORT_ROUND_NANOS * (1 + growing)
          || migration().throttle().bytes() - before < SMALL_ROUND_BYTES) {
        return;
      }
      growing += nanos < shortest ? 0 : 1;
      shortest = Math.min(shortest, nanos);
    }
    throw new MigrationException(
        "the origin grows faster than it is copied; raise --rate, or wait for a quieter time");
  }

  private void each(Consumer<StreamCopy> step) {
    Pass.each(copies, room, step);
  }
}
