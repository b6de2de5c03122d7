package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One pass over the copies of all accounts. It can be interrupted at any moment, because it applies
 * only the removals and acknowledgements that it has found before it read what replaces them.
 * Owner: the main thread.
 *
 * @param copies with descriptions of their origins that are newer than the time of the pass
 */
public record Pass(List<StreamCopy> copies, Room room, Consumers consumers, Origin origin) {
  /** How many queues a job is followed through that moves on faster than they are read. */
  private static final int MAX_STAGES = 16;

  /** How a pass looks at the origin. */
  public interface Origin {
    /** Whether further passes follow, to which a costly search for removals can be left. */
    boolean isContinuous();

    /** Whether finished jobs must stay, because their results may be in another account. */
    default boolean holdsAcks() {
      return false;
    }

    /** Gives some copies a new description of their origins. */
    void describe(List<StreamCopy> some);

    /** Why the origin may have something, at this moment, that the pass could not see. */
    Optional<String> gap();
  }

  /** The consumers that come along. Any thread calls, and one at a time for each copy. */
  public interface Consumers {
    /** For copies that get their consumers in a switch. */
    Consumers NONE = new Consumers() {};

    /** Reads them at the origin, and says whether the copy's differ. */
    default boolean read(StreamCopy copy) {
      return false;
    }

    /** Whether the last description of the origin shows one that was not read, and that matters. */
    default boolean missesOne(StreamCopy copy) {
      return false;
    }

    /** Stores what was read. It needs only the target. */
    default void store(StreamCopy copy) {}

    /** Whether the copy has all that its messages may be waiting for. */
    default boolean hasAll(StreamCopy copy) {
      return false;
    }
  }

  /** Returns why the copies are not known to be complete, and may keep what has been removed. */
  public Optional<String> run() {
    long removedEarly = room.removedEarly();
    List<StreamCopy> changed = select(copies, copy -> !copy.isSettled() || copy.isBehind());
    Failures failures = new Failures(origin.isContinuous());
    failing(
        select(changed, copy -> !origin.holdsAcks() || !copy.origin().isQueue()),
        room,
        failures.deferred(
            copy -> {
              copy.findRemovals(origin.isContinuous());
              return true;
            }));
    List<StreamCopy> progressed =
        failing(copies, room, failures.deferred(copy -> !consumers.read(copy)));
    if (changed.isEmpty() && progressed.isEmpty()) {
      failures.throwFirst();
      return origin.gap();
    }
    Optional<String> outrun = append(failures);
    failures.throwFirst();
    Optional<String> gap =
        origin
            .gap()
            .or(
                () ->
                    Optional.of("the target lacks room")
                        .filter(any -> room.removedEarly() > removedEarly))
            .or(() -> outrun)
            .or(() -> first(select(copies, consumers::missesOne), " has a new consumer"));
    if (gap.isEmpty()) {
      // An interest stream needs its new consumers before the jobs go whose results they wait for.
      // A work queue would strand a job that it still holds below a floor.
      Predicate<StreamCopy> isFirst = copy -> copy.origin().hasRetention("interest");
      each(select(progressed, isFirst), room, consumers::store);
      each(changed, room, StreamCopy::applyRemovals);
      each(select(changed, this::isWorthCounting), room, StreamCopy::requireAll);
      each(select(progressed, isFirst.negate()), room, consumers::store);
    }
    return gap;
  }

  /**
   * A new leader of nats-server may have a finished job again, which no standby needs. A copy that
   * was read beyond its description is left to a later pass.
   */
  private boolean isWorthCounting(StreamCopy copy) {
    return !origin.isContinuous()
        || (!copy.origin().isQueue() && copy.last() <= copy.origin().last());
  }

  /**
   * Appends to the queues, and then to the streams in which results end up. A job that has left a
   * queue before it was read has put its result into another stream, which may be a queue that was
   * read earlier. So each consumer that may have passed a job on takes one more round.
   *
   * @return a stream that may lack a key
   */
  private Optional<String> append(Failures failures) {
    List<StreamCopy> queues = select(copies, copy -> copy.origin().isQueue());
    List<StreamCopy> others = select(copies, copy -> !copy.origin().isQueue());
    Set<StreamCopy> passed = new HashSet<>();
    int left = MAX_STAGES;
    for (int round = 1; left > 0 && !queues.isEmpty(); round++) {
      origin.describe(queues);
      // A job escapes a list of empty queues only by moving in the instant in which that is made.
      boolean areEmpty = queues.stream().allMatch(copy -> copy.origin().messages() == 0);
      left -= areEmpty && origin.isContinuous() ? 2 : 1;
      List<StreamCopy> missed = appendTo(queues, failures.deferred(StreamCopy::appendSeen));
      passed.addAll(missed);
      long stages =
          passed.stream().mapToLong(copy -> Math.max(1, copy.origin().consumerCount())).sum();
      if (missed.isEmpty() || round > stages) {
        break;
      }
    }
    origin.describe(others);
    return first(
        select(
            appendTo(others, failures.deferred(StreamCopy::appendToEnd)),
            copy -> copy.origin().replacesMessages()),
        " changes faster than it is read");
  }

  private List<StreamCopy> appendTo(List<StreamCopy> some, Predicate<StreamCopy> step) {
    List<StreamCopy> behind = select(some, StreamCopy::isBehind);
    List<StreamCopy> failed = new ArrayList<>();
    if (!behind.isEmpty()) {
      Progress.during(
          behind.get(0).migration(),
          "Copying",
          behind.stream().mapToLong(StreamCopy::lagBytes).sum(),
          () -> failed.addAll(failing(behind, room, step)));
    }
    return failed;
  }

  private static Optional<String> first(List<StreamCopy> some, String cause) {
    return some.stream().findFirst().map(it -> it.migration().report().name(it.name()) + cause);
  }

  private static List<StreamCopy> select(List<StreamCopy> some, Predicate<StreamCopy> which) {
    return some.stream().filter(which).toList();
  }

  /** Runs a step for some copies at once. */
  public static void each(List<StreamCopy> some, Room room, Consumer<StreamCopy> step) {
    failing(
        some,
        room,
        copy -> {
          step.accept(copy);
          return true;
        });
  }

  /** Likewise, and returns those for which it says false. */
  private static List<StreamCopy> failing(
      List<StreamCopy> some, Room room, Predicate<StreamCopy> step) {
    Function<StreamCopy, Optional<StreamCopy>> run =
        copy -> Optional.of(copy).filter(it -> !attempt(it, room, step));
    Predicate<StreamCopy> isLight = copy -> room.isForStandby() && copy.isLight();
    List<StreamCopy> heavy = select(some, isLight.negate());
    List<StreamCopy> light = select(some, isLight);
    // A few heavy ones go first among the others, so that they do not wait for them.
    Stream<Optional<StreamCopy>> results =
        heavy.size() <= Workers.THREADS
            ? Workers.mapLight(Stream.concat(heavy.stream(), light.stream()).toList(), run).stream()
            : Stream.concat(
                Workers.mapLight(light, run).stream(), Workers.map(heavy, run).stream());
    return results.flatMap(Optional::stream).toList();
  }

  /**
   * Runs a step, and again on a new copy if the former one cannot follow its origin. For a standby,
   * only a look at all streams can tell whether a new stream means that the origin was emptied.
   */
  private static boolean attempt(StreamCopy copy, Room room, Predicate<StreamCopy> step) {
    try {
      return step.test(copy);
    } catch (DivergedException e) {
      if (e.divergence().isLoss() && !copy.migration().acceptsLoss(copy.name())) {
        throw new MigrationException(
            e.reason() + "; " + Divergence.REMEDY + ", or use --accept-loss", e);
      }
      if (room.isForStandby() && e.divergence().kind() != Divergence.Kind.DIFFERENT) {
        throw e;
      }
      copy.migration().report().say(e.reason() + "; copying it again");
      copy.restart();
      if (room.isForStandby()) { // the next pass also finds that its consumers are gone
        throw e;
      }
      copy.appendToEnd();
      return step.test(copy);
    }
  }
}
