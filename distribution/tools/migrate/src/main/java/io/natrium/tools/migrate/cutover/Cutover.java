package io.natrium.tools.migrate.cutover;

import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.copy.StreamCopy;
import io.natrium.tools.migrate.flow.Flow;
import io.natrium.tools.migrate.flow.StreamRef;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.Ledger;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import io.natrium.tools.migrate.state.TakenOverException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Switches streams whose copies have caught up: all of them, or none. Used once, by the main
 * thread.
 */
public final class Cutover {
  private final Report report;
  private final Supplier<List<StreamRef>> selected;
  private final Map<StreamRef, StreamRecord> records = new LinkedHashMap<>();
  private final Flow flow;
  private final Closing closing;

  /** The stream whose record decides. */
  private final StreamRef first;

  /** This run, and those whose fences it has found and takes over. */
  private final Set<String> runs = new HashSet<>();

  /**
   * Prepares a switch.
   *
   * @param copies by account and name
   * @param accounts see {@link StreamRecord#accounts}
   * @param selected lists the streams that the switch has to include
   */
  public Cutover(
      Map<StreamRef, StreamCopy> copies,
      List<String> accounts,
      Waits waits,
      Supplier<List<StreamRef>> selected) {
    this.selected = selected;
    first = copies.keySet().iterator().next();
    report = first.migration().report();
    String run = first.migration().ledger().run();
    runs.add(run);
    copies.forEach(
        (ref, copy) -> {
          String fencedBy = Configs.fencedBy(copy.origin().config());
          runs.add(fencedBy);
          // The positions of a switch that was undone are outdated.
          StreamRecord record =
              fencedBy.isEmpty() ? ref.record().positions(List.of()) : ref.record();
          records.put(
              ref, record.phase(Phase.FENCED).run(run).accounts(accounts).config(copy.config()));
        });
    flow = new Flow(records);
    closing = new Closing(flow, copies, waits);
  }

  /** Switches, or fails with a reason that also says which side serves clients. */
  public void run() {
    // In order: a former run decides with its first record, and then no longer can.
    records.forEach((ref, record) -> ref.write(record.tail(flow.hasTail(ref))));
    first.migration().throttle().lift();
    report.say("Fencing " + Report.count(records.size(), "stream") + " at the origin");
    try {
      closing.beforeDecision();
      for (StreamRef each : selected.get()) {
        if (!records.containsKey(each)) {
          throw Closing.keepsChanging("stream " + each + " is new");
        }
      }
    } catch (TakenOverException e) {
      throw isAborted() ? undo(e) : e;
    } catch (RuntimeException e) {
      throw undo(e);
    }
    decide(new Opening(flow, report));
    requireNoLatePublishes();
  }

  /** Ctrl-C comes too late from here on. */
  private void decide(Opening opening) {
    try {
      if (!first.record().phase().isDecided()) {
        first.write(first.record().phase(Phase.OPENING));
      }
      opening.copyTails(closing);
      opening.open();
      report.say("The streams were unavailable for " + Report.since(closing.closedSince()));
      closing.reportUnsent();
      opening.finish();
    } catch (TakenOverException e) {
      throw isAborted() ? undo(e) : e;
    } catch (MigrationException e) {
      if (!Thread.interrupted()) {
        throw new MigrationException(
            e.reason() + ". The origin stays fenced: run 'switch' again", e);
      }
      decide(opening);
    }
  }

  private void requireNoLatePublishes() {
    List<String> late;
    try {
      late = closing.latePublishes();
    } catch (MigrationException e) {
      report.say("Warning: cannot look at the origin a last time: " + e.reason());
      return;
    }
    if (!late.isEmpty()) {
      throw new MigrationException(
          String.join("; ", late) + ", which arrived too late; publish them again at the target");
    }
  }

  /** An abort may have ended before this run raised its fence. */
  private boolean isAborted() {
    Ledger now = Ledger.read(List.of(first.migration().target()), Ledger.newRun()).get(0);
    return !first.record().phase().isDecided()
        && now.find(first.name()).map(each -> each.phase() == Phase.ABORTING).orElse(true);
  }

  private MigrationException undo(RuntimeException cause) {
    closing.reportUnsent();
    String reason = cause instanceof MigrationException known ? known.reason() : cause.toString();
    report.say("Undoing the fence");
    try {
      lift();
    } catch (MigrationException e) {
      return new MigrationException(
          reason + ". The origin is still fenced (" + e.reason() + "): run 'switch' or 'abort'",
          cause);
    }
    try {
      flow.streams().forEach(each -> each.write(each.record().phase(Phase.COPYING)));
    } catch (MigrationException e) {
      report.say("Warning: the target still records the fence: " + e.reason());
    }
    return new MigrationException(
        reason + ". The fence is undone, and the origin serves its clients", cause);
  }

  /** Ctrl-C ends a switch, but not its undo. */
  private void lift() {
    Thread.interrupted();
    try {
      Fence.lift(flow, runs::contains);
    } catch (MigrationException e) {
      if (!Thread.currentThread().isInterrupted()) {
        throw e;
      }
      lift();
    }
  }
}
