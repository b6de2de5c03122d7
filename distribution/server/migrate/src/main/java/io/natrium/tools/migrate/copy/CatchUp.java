package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.read.OriginReader;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Brings the copies of all accounts close to an origin that goes on working. It can be interrupted
 * at any moment, because a pass applies only the removals that it has found before it read their
 * replacements. Owner: the main thread.
 *
 * @param uncopied lists the origin's streams that belong to the run and are not among the copies
 */
public record CatchUp(List<StreamCopy> copies, Room room, Supplier<List<String>> uncopied) {
  /** A round that needs no more than either of these leaves little for a fence. */
  private static final long SMALL_ROUND_BYTES = 1 << 20;

  private static final long SHORT_ROUND_NANOS = 1_000_000_000;
  private static final int MAX_GROWING_ROUNDS = 5;
  private static final int MAX_PASSES = 3;

  /** How many queues a job is followed through that moves on faster than they are read. */
  private static final int MAX_STAGES = 16;

  /**
   * Copies configurations, messages and removals.
   *
   * @return why the copies are not known to be complete, and may keep what the origin has removed
   */
  public Optional<String> run() {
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
    Instant time = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    long removedEarly = room.removedEarly();
    each(StreamCopy::findRemovals);
    followJobs();
    Optional<String> gap = appendToEnds();
    List<String> missing = uncopied.get();
    if (!missing.isEmpty()) {
      return Optional.of(String.join(", ", missing) + " could not be copied");
    }
    if (room.removedEarly() > removedEarly) {
      return Optional.of("the target lacks room");
    }
    if (gap.isEmpty()) {
      each(StreamCopy::applyRemovals);
      each(StreamCopy::requireAll);
      Workers.each(copies, copy -> copy.completeAt(time));
    }
    return gap;
  }

  /**
   * Appends to the queues. A job that has left one before it was read has put its result into
   * another stream, which may be a queue that was read earlier. So each consumer that may have
   * passed a job on takes one more round.
   */
  private void followJobs() {
    List<StreamCopy> queues = copies.stream().filter(copy -> copy.origin().isQueue()).toList();
    Set<StreamCopy> passed = new HashSet<>();
    for (int round = 1; round <= MAX_STAGES; round++) {
      List<StreamCopy> missed = failing(queues, StreamCopy::append);
      passed.addAll(missed);
      long stages =
          passed.stream().mapToLong(copy -> Math.max(1, copy.origin().consumerCount())).sum();
      if (missed.isEmpty() || round > stages) {
        return;
      }
    }
  }

  /** Appends to the streams in which results end up, and names one that may lack a key. */
  private Optional<String> appendToEnds() {
    List<StreamCopy> others = copies.stream().filter(copy -> !copy.origin().isQueue()).toList();
    return failing(others, StreamCopy::appendToEnd).stream()
        .filter(copy -> copy.origin().replacesMessages())
        .findFirst()
        .map(
            copy ->
                copy.migration().report().name(copy.name()) + " changes faster than it is read");
  }

  /** Runs a step for some copies, and returns those for which it says false. */
  private static List<StreamCopy> failing(List<StreamCopy> some, Predicate<StreamCopy> step) {
    return Workers.map(some, copy -> Optional.of(copy).filter(it -> !attempt(it, step))).stream()
        .flatMap(Optional::stream)
        .toList();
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
    failing(
        copies,
        copy -> {
          step.accept(copy);
          return true;
        });
  }

  /** Runs a step, and again on a new copy if the former one cannot follow its origin. */
  private static boolean attempt(StreamCopy copy, Predicate<StreamCopy> step) {
    try {
      return step.test(copy);
    } catch (DivergedException e) {
      if (e.divergence().isLoss() && !copy.migration().acceptsLoss(copy.name())) {
        throw new MigrationException(
            e.reason() + "; " + Divergence.REMEDY + ", or use --accept-loss", e);
      }
      copy.migration().report().say(e.reason() + "; copying it again");
      copy.restart();
      copy.appendToEnd();
      return step.test(copy);
    }
  }
}
