package io.natrium.tools.migrate;

import io.natrium.tools.migrate.Selection.Candidate;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.copy.CatchUp;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.copy.StreamCopy;
import io.natrium.tools.migrate.cutover.Cutover;
import io.natrium.tools.migrate.cutover.Fence;
import io.natrium.tools.migrate.cutover.Opening;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The steps that change something. Each goes on from wherever a former run ended. Owner: the main
 * thread.
 */
record Steps(Migration migration, Options options, Selection selection) {
  /** How often a run starts over because a stream was deleted under it. */
  private static final int MAX_RESTARTS = 5;

  private static final int MAX_LEDGER_REPLICAS = 3;

  void copy() {
    requireNone(Phase.FENCED, "a switch is unfinished; run 'switch' or 'abort'");
    requireNone(Phase.OPENING, "a switch is unfinished; run 'switch'");
    long start = System.nanoTime();
    List<StreamCopy> copies = catchUp();
    if (!copies.isEmpty()) {
      migration
          .report()
          .say(
              "Caught up with %s: read %s in %s"
                  .formatted(
                      Report.count(copies.size(), "stream"),
                      Report.size((double) migration.throttle().bytes()),
                      Report.since(start)));
    }
  }

  void switchOver() {
    List<StreamRecord> decided = selection.records(Phase.OPENING);
    if (!decided.isEmpty()) {
      Opening opening = new Opening(migration, decided);
      opening.requireFence();
      opening.refill();
      opening.open();
      opening.finish();
      return;
    }
    if (!selection.records(Phase.FENCED).isEmpty()) {
      migration
          .report()
          .say("Resuming a switch; the origin may stay fenced until 'switch' or 'abort' succeeds");
    }
    List<StreamCopy> copies = catchUp();
    if (!copies.isEmpty()) {
      new Cutover(migration, copies, options.maxWait(), options.drain(), selection::names).run();
    }
  }

  private void requireNone(Phase phase, String reason) {
    if (!selection.records(phase).isEmpty()) {
      throw new MigrationException(reason);
    }
  }

  private List<StreamCopy> catchUp() {
    requireNone(Phase.ABORTING, "an abort is unfinished; run 'abort'");
    for (int restarts = 0; ; restarts++) {
      try {
        return catchUp(selection.candidates());
      } catch (RejectedException e) {
        if (e.code() != RejectedException.STREAM_NOT_FOUND || restarts == MAX_RESTARTS) {
          throw e;
        }
        migration.report().say(e.reason() + "; listing the streams again");
      }
    }
  }

  private List<StreamCopy> catchUp(List<Candidate> candidates) {
    boolean isSwitch = options.step() == Options.Step.SWITCH;
    boolean hadRecords = !selection.records().isEmpty();
    removeDeleted(candidates);
    Findings findings = Findings.of(migration, selection, candidates);
    findings.print();
    if (isSwitch || candidates.isEmpty()) {
      findings.requireSwitchable();
    }
    if (candidates.isEmpty()) {
      if (!hadRecords) {
        throw new MigrationException(
            "the origin has no stream "
                + (options.hasPattern() ? "that matches --streams" : "in this account"));
      }
      migration
          .report()
          .say(
              selection.switched().isEmpty()
                  ? "No stream is left to copy"
                  : "Switched already: " + String.join(", ", selection.switched()));
      return List.of();
    }

    List<StreamCopy> copies = register(candidates.stream().filter(findings::allows).toList());
    // Behind the fence of a run that has died, publishers wait, and that run has verified.
    boolean isFenced =
        copies.stream().anyMatch(copy -> !Configs.fencedBy(copy.origin().config()).isEmpty());
    if (isFenced) {
      migration.throttle().lift();
    }
    CatchUp all = new CatchUp(migration, copies);
    all.run();
    if (options.verifies() || (isSwitch && !isFenced)) {
      all.verify();
      all.run();
    }
    findings.requireNoProblem();
    return copies;
  }

  private void removeDeleted(List<Candidate> candidates) {
    Set<String> present = candidates.stream().map(Candidate::name).collect(Collectors.toSet());
    for (StreamRecord each : selection.records()) {
      if (!each.phase().isDecided()
          && !present.contains(each.stream())
          && migration.origin().findStream(each.stream()).isEmpty()) {
        migration.report().say(each.stream() + ": it was deleted at the origin; removing its copy");
        remove(each);
      }
    }
  }

  private List<StreamCopy> register(List<Candidate> candidates) {
    candidates.stream()
        .mapToLong(each -> Configs.standby(each.origin(), each.record()).number("num_replicas"))
        .max()
        .ifPresent(replicas -> migration.ledger().create(Math.min(MAX_LEDGER_REPLICAS, replicas)));
    Workers.each(candidates, each -> migration.ledger().update(each.record()));
    return candidates.stream().map(each -> new StreamCopy(migration, each.origin())).toList();
  }

  private void remove(StreamRecord record) {
    migration.deleteCopy(record);
    migration.ledger().remove(record.stream());
  }

  void abort() {
    requireNone(
        Phase.OPENING, "the switch is decided and cannot be aborted; run 'switch' to finish it");
    if (selection.records().stream().allMatch(each -> each.phase().isDecided())) {
      requireNone(
          Phase.SWITCHED,
          "the switch is finished and cannot be aborted; see \"Going back\" in docs/guides/coming-from-nats-server.md");
    }
    List<StreamRecord> records =
        selection.records().stream()
            .filter(each -> !each.phase().isDecided())
            .map(each -> each.phase(Phase.ABORTING))
            .toList();
    List<StreamRecord> fenced = records.stream().filter(each -> !each.run().isEmpty()).toList();
    if (!fenced.isEmpty()) {
      selection.identifyOrigin();
    }
    records.forEach(migration.ledger()::write); // in order, as in a switch
    new Fence(migration).lift(fenced, run -> true);
    Workers.each(records, this::remove);
    migration.ledger().deleteIfEmpty();
    migration
        .report()
        .say(
            records.isEmpty()
                ? "There is no migration to abort"
                : "Aborted: the origin has its configuration, and the copies of "
                    + Report.count(records.size(), "stream")
                    + " are removed");
    if (!selection.switched().isEmpty()) {
      migration.report().say("These stay switched: " + String.join(", ", selection.switched()));
    }
  }
}
