package io.natrium.tools.migrate.cutover;

import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.copy.StreamCopy;
import io.natrium.tools.migrate.flow.Flow;
import io.natrium.tools.migrate.flow.StreamRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Closes the origin's streams stage by stage, and makes their copies final. Owner: the main thread.
 */
final class Closing {
  private static final Duration POLL = Duration.ofMillis(50);

  /** A fault may use up the time, so the origin is given up only after so many polls too. */
  private static final int MIN_POLLS = 20;

  private static final int MAX_ROUNDS = 4;

  private final Flow flow;
  private final Waits waits;
  private final Map<StreamRef, FencedStream> streams = new LinkedHashMap<>();
  private final SourcePositions positions;
  private long closedSince;

  Closing(Flow flow, Map<StreamRef, StreamCopy> copies, Waits waits) {
    this.flow = flow;
    this.waits = waits;
    copies.forEach((ref, copy) -> streams.put(ref, new FencedStream(flow, ref, copy)));
    positions = new SourcePositions(flow, streams);
  }

  private List<FencedStream> select(Predicate<StreamRef> which) {
    return streams.values().stream().filter(each -> which.test(each.ref())).toList();
  }

  /** Does all that can be undone. */
  void beforeDecision() {
    Workers.each(streams.values(), FencedStream::pause);
    long deadline = System.nanoTime() + waits.drain().toNanos();
    Workers.each(streams.values(), each -> each.awaitWorkers(deadline));
    Workers.each(streams.values(), positions::infer);
    Workers.each(streams.values(), each -> each.copy().append()); // publishers have gone on
    closedSince = System.nanoTime();
    close(select(any -> true), 0, Flow.DECIDED - 1, waits.stillness());
  }

  /** The {@code System.nanoTime()} at which the first stream lost its subjects. */
  long closedSince() {
    return closedSince;
  }

  /**
   * Removes the outside sources, and copies what they have brought. Giving up would leave the
   * origin fenced, so it waits longer.
   */
  void afterDecision() {
    List<FencedStream> tails = select(each -> each.record().hasTail());
    close(tails, Flow.DECIDED, Integer.MAX_VALUE, waits.stillness().plus(waits.timeout()));
  }

  private void close(List<FencedStream> among, int from, int to, Duration maxWait) {
    Map<Integer, List<FencedStream>> stages =
        among.stream()
            .filter(each -> flow.closesAt(each.ref()) <= to)
            .collect(
                Collectors.groupingBy(
                    each -> Math.max(from, flow.closesAt(each.ref())),
                    TreeMap::new,
                    Collectors.toList()));
    for (int round = 1; ; round++) {
      List<FencedStream> closed = new ArrayList<>();
      stages.forEach(
          (stage, next) -> {
            select(
                    sender ->
                        flow.receivers(sender).stream()
                            .anyMatch(each -> flow.closesAt(each) == stage))
                .forEach(FencedStream::receiverCloses);
            Workers.each(next, each -> each.fence(stage));
            closed.addAll(next);
            awaitStillness(closed, stage, maxWait);
          });
      finish(among);
      List<FencedStream> dry = dry(among, to);
      Optional<String> change = positions.unknown(dry).or(() -> first(dry, FencedStream::change));
      if (change.isEmpty()) {
        return;
      }
      if (round == MAX_ROUNDS) {
        throw keepsChanging(change.get());
      }
      Workers.each(among, FencedStream::pause);
    }
  }

  private List<FencedStream> dry(List<FencedStream> among, int stage) {
    return among.stream().filter(each -> flow.driesAt(each.ref()) <= stage).toList();
  }

  /** Makes the copies of streams final that are closed already. */
  void finish(Predicate<StreamRef> which) {
    finish(select(which));
  }

  private void finish(List<FencedStream> among) {
    Workers.each(among, FencedStream::finish);
    positions.store(among);
  }

  private void awaitStillness(List<FencedStream> closed, int stage, Duration maxWait) {
    List<FencedStream> dry = dry(closed, stage);
    long start = System.nanoTime();
    for (int polls = 1; ; polls++) {
      Optional<String> motion =
          first(closed, each -> each.follow(stage)).or(() -> positions.unknown(dry));
      boolean isLate = polls >= MIN_POLLS && System.nanoTime() - start > maxWait.toNanos();
      // A source that stays behind, as of a full stream, catches up at the target.
      if (motion.isEmpty() && (isLate || dry.stream().noneMatch(FencedStream::isBehind))) {
        return;
      }
      if (isLate) {
        throw keepsChanging(motion.orElseThrow());
      }
      Retry.sleep(POLL);
    }
  }

  private static Optional<String> first(
      List<FencedStream> among, Function<FencedStream, Optional<String>> question) {
    return Workers.map(among, question).stream().flatMap(Optional::stream).findFirst();
  }

  static MigrationException keepsChanging(String reason) {
    return new MigrationException("the origin keeps changing: " + reason);
  }

  void reportUnsent() {
    streams.values().forEach(FencedStream::reportUnsent);
  }

  List<String> latePublishes() {
    return Workers.map(streams.values(), FencedStream::latePublishes).stream()
        .flatMap(Optional::stream)
        .toList();
  }
}
