package io.natrium.tools.migrate;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.check.Candidate;
import io.natrium.tools.migrate.check.Forecast;
import io.natrium.tools.migrate.check.Inventory;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.consumer.Floors;
import io.natrium.tools.migrate.copy.Aside;
import io.natrium.tools.migrate.copy.CatchUp;
import io.natrium.tools.migrate.copy.Divergence;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Pass;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.copy.Room;
import io.natrium.tools.migrate.copy.StreamCopy;
import io.natrium.tools.migrate.cutover.Cutover;
import io.natrium.tools.migrate.cutover.Failover;
import io.natrium.tools.migrate.cutover.Fence;
import io.natrium.tools.migrate.cutover.Opening;
import io.natrium.tools.migrate.cutover.Reversal;
import io.natrium.tools.migrate.finding.Findings;
import io.natrium.tools.migrate.flow.Flow;
import io.natrium.tools.migrate.flow.StreamRef;
import io.natrium.tools.migrate.read.Throttle;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import io.natrium.tools.migrate.state.TakenOverException;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The steps that change something. Each goes on from wherever a former run ended. Owner: the main
 * thread.
 */
record Steps(List<Selection> accounts, Options options, Report report) {
  /** The origin has a stream that it lacked when the run listed them. */
  private static final class NewStreamException extends MigrationException {
    private static final long serialVersionUID = 1L;

    NewStreamException(StreamRef stream) {
      super("stream " + stream + " is new at the origin");
    }
  }

  /** How often a run starts over because a stream was created or deleted under it. */
  private static final int MAX_RESTARTS = 5;

  /** A switch does not rely on an older forecast. */
  private static final Duration FORECAST_AGE = Duration.ofSeconds(30);

  void copy() {
    requireNone(Phase.FENCED, "a switch is unfinished; run 'switch' or 'abort'");
    requireNone(Phase.OPENING, "a switch is unfinished; run 'switch'");
    long start = System.nanoTime();
    Map<StreamRef, StreamCopy> copies = catchUp();
    if (!copies.isEmpty()) {
      report.say(
          "Caught up with %s: read %s in %s"
              .formatted(
                  Report.count(copies.size(), "stream"),
                  Report.size((double) throttle().bytes()),
                  Report.since(start)));
    }
  }

  void switchOver() {
    if (has(Phase.OPENING)) {
      new Opening(new Flow(records(each -> each.phase() == Phase.OPENING)), report)
          .resume(options.waits());
      return;
    }
    if (has(Phase.FENCED)) {
      report.say(
          "Resuming a switch; the origin may stay fenced until 'switch' or 'abort' succeeds");
    }
    Map<StreamRef, StreamCopy> copies = catchUp();
    if (!copies.isEmpty()) {
      new Cutover(copies, Selection.accountNames(accounts), options.waits(), this::selected).run();
    }
  }

  /** All accounts share it. */
  private Throttle throttle() {
    return accounts.get(0).migration().throttle();
  }

  private Map<StreamRef, StreamRecord> records(Predicate<StreamRecord> which) {
    Map<StreamRef, StreamRecord> records = new LinkedHashMap<>();
    for (Selection account : accounts) {
      account.records().stream()
          .filter(which)
          .forEach(each -> records.put(account.ref(each.stream()), each));
    }
    return records;
  }

  private String switched() {
    return accounts.stream()
        .flatMap(each -> each.switched().stream().map(each::ref))
        .map(StreamRef::toString)
        .collect(Collectors.joining(", "));
  }

  private boolean has(Phase phase) {
    return !records(each -> each.phase() == phase).isEmpty();
  }

  private void requireNone(Phase phase, String reason) {
    if (has(phase)) {
      throw new MigrationException(reason);
    }
  }

  private Map<StreamRef, StreamCopy> catchUp() {
    requireNone(Phase.ABORTING, "an abort is unfinished; run 'abort'");
    requireNone(Phase.REVERTING, "a revert is unfinished; run 'revert'");
    for (int restarts = 0; ; restarts++) {
      try {
        boolean hadRecords = !records(any -> true).isEmpty();
        Map<StreamRef, StreamCopy> copies =
            catchUp(
                new Admission(options, this::inventories)
                    .followOrigin(new Findings(report), () -> {}),
                hadRecords,
                restarts < MAX_RESTARTS);
        listAside();
        return copies;
      } catch (NewStreamException e) {
        report.say(e.reason() + "; listing the streams again");
      } catch (RejectedException e) {
        if (e.code() != ApiError.STREAM_NOT_FOUND || restarts == MAX_RESTARTS) {
          throw e;
        }
        report.say(e.reason() + "; listing the streams again");
      }
    }
  }

  private Map<StreamRef, StreamCopy> catchUp(
      List<Inventory> inventories, boolean hadRecords, boolean mayRestart) {
    boolean isSwitch = options.step() == Options.Step.SWITCH;
    boolean isEmpty = inventories.stream().allMatch(each -> each.candidates().isEmpty());
    Findings findings = forecast(inventories);
    if (isSwitch || isEmpty) {
      findings.requireNoProblem("switched");
    }
    if (isEmpty) {
      if (!hadRecords) {
        throw new MigrationException(
            "the origin has no stream "
                + (options.accounts().get(0).streams().isGiven()
                    ? "that matches --streams"
                    : "in this account"));
      }
      report.say(
          switched().isEmpty() ? "No stream is left to copy" : "Switched already: " + switched());
      return Map.of();
    }

    long start = System.nanoTime();
    Room room = new Room(options.isStandby() ? Room.Policy.KEEP : Room.Policy.MAKE);
    Map<StreamRef, StreamCopy> copies = new LinkedHashMap<>();
    for (Inventory account : inventories) {
      for (Candidate each : Admission.register(account, findings)) {
        copies.put(each.ref(), new StreamCopy(account.migration(), each.origin(), room));
      }
    }
    if (copies.isEmpty()) {
      findings.requireNoRefusal();
    }
    CatchUp all =
        new CatchUp(
            List.copyOf(copies.values()),
            room,
            options.isStandby() ? new Floors(false) : Pass.Consumers.NONE,
            () -> uncopied(copies.keySet(), findings, mayRestart));
    // Behind the fence of a run that has died, publishers wait, and that run has verified.
    boolean isFenced =
        copies.values().stream()
            .anyMatch(copy -> !Configs.fencedBy(copy.origin().config()).isEmpty());
    if (isFenced) {
      throttle().lift();
    }
    Optional<String> gap = all.run();
    if (options.verifies() || (isSwitch && !isFenced)) {
      all.verify();
      if (isSwitch && System.nanoTime() - start > FORECAST_AGE.toNanos()) {
        report.say("Checking again");
        forecast(inventories()).requireNoProblem("switched");
      }
      gap = all.run();
    }
    if (!isSwitch) { // whose fence makes the copies final
      gap.ifPresent(this::reportGap);
    }
    findings.requireNoRefusal();
    return copies;
  }

  private void reportGap(String cause) {
    String text = cause + ", so the removals wait for a later copy, and this one is not complete";
    if (options.isStandby()) {
      throw new MigrationException(text);
    }
    report.say("Warning: " + text);
  }

  /** The streams that the run has to include, at this moment. */
  private List<StreamRef> selected() {
    return accounts.stream().flatMap(each -> each.names().stream().map(each::ref)).toList();
  }

  /** The streams without a copy, in which the results of jobs may be. */
  private List<String> uncopied(Set<StreamRef> copied, Findings findings, boolean mayRestart) {
    List<StreamRef> others = selected().stream().filter(each -> !copied.contains(each)).toList();
    for (StreamRef each : others) {
      if (mayRestart && findings.allowsCopy(each)) {
        throw new NewStreamException(each);
      }
    }
    return others.stream().map(StreamRef::toString).toList();
  }

  private Findings forecast(List<Inventory> inventories) {
    Findings findings = new Findings(report);
    if (options.isStandby()) {
      Forecast.ofStandby(inventories, findings);
    } else {
      Forecast.run(inventories, findings);
    }
    findings.print();
    return findings;
  }

  private List<Inventory> inventories() {
    return accounts.stream().map(Selection::inventory).toList();
  }

  private void listAside() {
    Set<StreamRef> aside = records(each -> each.phase() == Phase.ASIDE).keySet();
    if (!aside.isEmpty()) {
      report.say(
          "Set aside at the target, until you delete them or name them in 'open --streams': "
              + aside.stream().map(StreamRef::toString).collect(Collectors.joining(", ")));
    }
  }

  /** Whether abort may delete a copy without asking the origin. */
  private static boolean isDispensable(StreamRef stream) {
    Migration migration = stream.migration();
    return stream.acceptsLoss()
        || migration.acceptsLoss(stream.record().formerName())
        || migration.findCopy(stream.record()).filter(copy -> copy.messages() > 0).isEmpty();
  }

  /** False if the copy is set aside instead, because the origin no longer has its messages. */
  private static boolean remove(StreamRef stream) {
    Migration migration = stream.migration();
    Optional<Divergence> divergence =
        isDispensable(stream) ? Optional.empty() : Divergence.of(migration, stream.name());
    if (divergence.isEmpty()) {
      migration.remove(stream.name());
      return true;
    }
    migration.report().say(stream.name(), divergence.get().cause());
    new Aside(migration, stream.name()).park();
    return false;
  }

  private static void requireOrigin(Migration account) {
    try {
      account.origin().streamNames();
    } catch (MigrationException e) {
      throw new MigrationException(
          e.reason()
              + ". The copies may be the last ones: run 'open', or delete them with --accept-loss",
          e);
    }
  }

  void open(Supplier<List<Selection>> reread) {
    Steps steps = this;
    for (int restarts = 0; ; restarts++) {
      try {
        steps.openOnce();
        return;
      } catch (TakenOverException | RejectedException e) {
        // Until the first copy opens, a 'follow' that still reaches the origin may remove one.
        if (restarts == MAX_RESTARTS
            || (e instanceof RejectedException rejection
                && rejection.code() != ApiError.STREAM_NOT_FOUND)) {
          throw e;
        }
        steps = new Steps(reread.get(), options, report);
        if (steps.has(Phase.FENCED)) {
          throw e; // a switch has taken over
        }
        report.say("Starting again, because the copies have changed: " + e.getMessage());
      }
    }
  }

  private void openOnce() {
    requireNone(Phase.REVERTING, "a revert is unfinished; run 'revert'");
    List<StreamRef> closed = accounts.stream().flatMap(each -> each.closed().stream()).toList();
    if (closed.isEmpty() && has(Phase.SWITCHED)) {
      report.say("Open already: " + switched());
    } else {
      Failover.requireLostOrigin(
          accounts.stream()
              .filter(Selection::reachesOrigin)
              .flatMap(each -> each.closed().stream())
              .toList(),
          report);
      new Failover(closed, Selection.accountNames(accounts), options.gap(), report).run();
    }
    listAside();
  }

  void abort() {
    requireNone(
        Phase.OPENING, "the switch is decided and cannot be aborted; run 'switch' to finish it");
    requireNone(Phase.REVERTING, "a revert is unfinished; run 'revert'");
    Map<StreamRef, StreamRecord> records = records(each -> !each.phase().isDecided());
    records.keySet().removeIf(each -> each.record().phase() == Phase.ASIDE && !isDispensable(each));
    if (records.isEmpty()) {
      requireNone(
          Phase.SWITCHED, "the switch is finished and cannot be aborted; 'revert' takes it back");
    }
    Map<StreamRef, StreamRecord> fenced =
        records(each -> !each.phase().isDecided() && !each.run().isEmpty());
    records.keySet().stream()
        .filter(each -> !isDispensable(each))
        .map(StreamRef::migration)
        .distinct()
        .forEach(Steps::requireOrigin);
    if (!fenced.isEmpty()) {
      accounts.forEach(Selection::identifyOrigin);
    }
    records.forEach(
        (stream, record) -> stream.write(record.phase(Phase.ABORTING))); // in order, as in a switch
    Fence.lift(new Flow(fenced), run -> true);
    int removed = Collections.frequency(Workers.map(records.keySet(), Steps::remove), true);
    accounts.forEach(each -> each.migration().ledger().deleteIfEmpty());
    report.say(
        records.isEmpty()
            ? "There is no migration to abort"
            : "Aborted: the origin has its configuration, and the copies of "
                + Report.count(removed, "stream")
                + " are removed");
    listAside();
    if (!switched().isEmpty()) {
      report.say("These stay switched: " + switched());
    }
  }

  void revert() {
    requireNone(Phase.FENCED, "a switch is unfinished; run 'switch' or 'abort'");
    requireNone(Phase.OPENING, "a switch is unfinished; run 'switch'");
    Map<StreamRef, StreamRecord> records = records(each -> each.phase().isDecided());
    if (records.isEmpty()) {
      throw new MigrationException("the target records no finished switch");
    }
    new Reversal(new Flow(records), new Findings(report), report).run();
  }
}
