package io.natrium.tools.migrate.cutover;

import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.copy.StreamCopy;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.Ledger;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import io.natrium.tools.migrate.state.TakenOverException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Switches streams whose copies have caught up: all of them, or none. Used once, by the main
 * thread.
 */
public final class Cutover {
  private static final Duration POLL = Duration.ofMillis(50);

  /** A fault may use up the time, so the origin is given up only after so many polls too. */
  private static final int MIN_POLLS = 20;

  private static final int MAX_ROUNDS = 4;

  private final Migration migration;
  private final Ledger ledger;
  private final Duration maxWait;
  private final Duration drain;
  private final Supplier<List<String>> selected;
  private final Map<String, FencedStream> streams = new TreeMap<>();
  private final SourcePositions positions;

  /** This run, and those whose fences it has found and takes over. */
  private final Set<String> runs = new HashSet<>();

  /**
   * Prepares a switch.
   *
   * @param maxWait for the origin to become still
   * @param selected lists the streams that the switch has to include
   */
  public Cutover(
      Migration migration,
      List<StreamCopy> copies,
      Duration maxWait,
      Duration drain,
      Supplier<List<String>> selected) {
    this.migration = migration;
    this.maxWait = maxWait;
    this.drain = drain;
    this.selected = selected;
    ledger = migration.ledger();
    runs.add(ledger.run());
    for (StreamCopy copy : copies) {
      streams.put(copy.name(), new FencedStream(migration, copy, streams.keySet()));
      runs.add(Configs.fencedBy(copy.origin().config()));
    }
    positions = new SourcePositions(migration, streams);
  }

  /** Switches, or fails with a reason that also says which side serves clients. */
  public void run() {
    // In the order of the names: a former run decides with its first record, and then no longer
    // can.
    for (FencedStream each : streams.values()) {
      ledger.write(
          each.copy().record().phase(Phase.FENCED).run(ledger.run()).config(each.copy().config()));
    }
    migration.throttle().lift();
    migration.report().say("Fencing " + Report.count(streams.size(), "stream") + " at the origin");
    long start = System.nanoTime();
    try {
      finishCopies();
    } catch (TakenOverException e) {
      throw isAborted() ? undo(e) : e;
    } catch (RuntimeException e) {
      throw undo(e);
    }
    try {
      ledger.write(records().get(0).phase(Phase.OPENING));
      Opening opening = new Opening(migration, records());
      opening.open();
      migration.report().say("The streams were unavailable for " + Report.since(start));
      opening.finish();
    } catch (TakenOverException e) {
      throw isAborted() ? undo(e) : e;
    } catch (MigrationException e) {
      throw new MigrationException(e.reason() + ". The origin stays fenced: run 'switch' again", e);
    }
    requireNoLatePublishes();
  }

  private void requireNoLatePublishes() {
    List<String> late;
    try {
      late =
          Workers.map(streams.values(), FencedStream::latePublishes).stream()
              .flatMap(Optional::stream)
              .toList();
    } catch (MigrationException e) {
      migration.report().say("Warning: cannot look at the origin a last time: " + e.reason());
      return;
    }
    if (!late.isEmpty()) {
      throw new MigrationException(
          String.join("; ", late) + ", which arrived too late; publish them again at the target");
    }
  }

  /** An abort may have ended before this run raised its fence. */
  private boolean isAborted() {
    Ledger now = new Ledger(migration.target());
    return !records().get(0).phase().isDecided()
        && now.find(records().get(0).stream())
            .map(each -> each.phase() == Phase.ABORTING)
            .orElse(true);
  }

  private List<StreamRecord> records() {
    return streams.keySet().stream().map(ledger::get).toList();
  }

  private void finishCopies() {
    for (int round = 1; ; round++) {
      Workers.each(streams.values(), each -> new Fence(migration).pause(each.copy()));
      if (round == 1) {
        long deadline = System.nanoTime() + drain.toNanos();
        Workers.each(
            streams.values(),
            each -> new ConsumerCopies(migration).awaitWorkers(each.copy(), deadline));
      }
      Workers.each(streams.values(), FencedStream::fence);
      awaitStillness();
      Workers.each(streams.values(), FencedStream::finish);
      positions.store();
      Optional<String> change = positions.unknown().or(() -> first(FencedStream::change));
      for (String name : selected.get()) {
        if (!streams.containsKey(name)) {
          throw keepsChanging("stream " + name + " is new");
        }
      }
      if (change.isEmpty()) {
        return;
      }
      if (round == MAX_ROUNDS) {
        throw keepsChanging(change.get());
      }
    }
  }

  private void awaitStillness() {
    long start = System.nanoTime();
    for (int polls = 1; ; polls++) {
      Optional<String> motion = first(FencedStream::follow).or(positions::unknown);
      if (motion.isEmpty()) {
        return;
      }
      if (polls >= MIN_POLLS && System.nanoTime() - start > maxWait.toNanos()) {
        throw keepsChanging(motion.get());
      }
      Retry.sleep(POLL);
    }
  }

  private Optional<String> first(Function<FencedStream, Optional<String>> question) {
    return Workers.map(streams.values(), question).stream().flatMap(Optional::stream).findFirst();
  }

  private static MigrationException keepsChanging(String reason) {
    return new MigrationException("the origin keeps changing: " + reason);
  }

  private MigrationException undo(RuntimeException cause) {

    String reason = cause instanceof MigrationException known ? known.reason() : cause.toString();
    migration.report().say("Undoing the fence");
    try {
      lift();
    } catch (MigrationException e) {
      return new MigrationException(
          reason + ". The origin is still fenced (" + e.reason() + "): run 'switch' or 'abort'",
          cause);
    }
    try {
      records().forEach(each -> ledger.write(each.phase(Phase.COPYING)));
    } catch (MigrationException e) {
      migration.report().say("Warning: the target still records the fence: " + e.reason());
    }
    return new MigrationException(
        reason + ". The fence is undone, and the origin serves its clients", cause);
  }

  /** Ctrl-C ends a switch, but not its undo. */
  private void lift() {
    Thread.interrupted();
    try {
      new Fence(migration).lift(records(), runs::contains);
    } catch (MigrationException e) {
      if (!Thread.currentThread().isInterrupted()) {
        throw e;
      }
      lift();
    }
  }
}
