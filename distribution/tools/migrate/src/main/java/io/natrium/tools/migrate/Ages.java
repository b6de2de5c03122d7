package io.natrium.tools.migrate;

import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.copy.LostMessages;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.flow.StreamRef;
import io.natrium.tools.migrate.state.Heartbeat;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * {@code natrium migrate status} from the target alone. It changes nothing. Owner: the main thread.
 */
record Ages(List<Selection> accounts, Options options, Report report) {
  /**
   * One line of the table.
   *
   * @param text empty for a copy that was set aside and has been deleted
   * @param age empty if it is unknown, or the copy is incomplete
   * @param counts whether it is part of the standby
   */
  private record Row(StreamRef stream, String text, Optional<Duration> age, boolean counts) {}

  void run() {
    List<Row> rows = new ArrayList<>();
    List<String> uncovered = new ArrayList<>();
    for (Selection account : accounts) {
      account.requireRecords();
      List<Row> own = Workers.map(account.records(), each -> row(account.ref(each.stream())));
      if (own.stream().noneMatch(Row::counts) && accounts.size() > 1) {
        uncovered.add(
            "account " + account.migration().report().account() + " has no copy on standby");
      }
      rows.addAll(own);
    }
    rows.removeIf(each -> each.text().isEmpty());
    if (rows.isEmpty()) {
      throw new MigrationException("the target has no copies; to check an origin, add --from");
    }
    Map<String, String> table = new TreeMap<>();
    rows.forEach(each -> table.put(each.stream().toString(), each.text()));
    Status.print(Status.columns("MESSAGES", "CONSUMERS", "AGE", "STATE"), table, report);
    accounts.stream()
        .flatMap(each -> each.migration().ledger().heartbeat().stream())
        .map(Heartbeat::problem)
        .filter(problem -> !problem.isEmpty())
        .distinct()
        .forEach(problem -> report.say("Warning: the last pass of 'follow' failed: " + problem));
    for (Row each : rows) {
      String lost = LostMessages.describe(each.stream().record());
      if (each.counts() && !lost.isEmpty()) {
        report.say("Warning: " + each.stream() + ": " + lost);
      }
    }
    if (options.maxLag().isPresent() && !uncovered.isEmpty()) {
      throw new MigrationException(String.join("; ", uncovered));
    }
    uncovered.forEach(text -> report.say("Warning: " + text));
    options.maxLag().ifPresent(max -> require(rows.stream().filter(Row::counts).toList(), max));
  }

  private static Row row(StreamRef stream) {
    Migration migration = stream.migration();
    StreamRecord record = stream.record();
    boolean counts = !record.phase().isDecided() && record.phase() != Phase.ASIDE;
    String state = Status.state(record.phase());
    StreamInfo copy = migration.findCopy(record).orElse(null);
    if (copy == null) {
      String text = Status.columns("-", "-", "-", record.phase().isDecided() ? state : "no copy");
      return new Row(stream, record.phase() == Phase.ASIDE ? "" : text, Optional.empty(), counts);
    }
    boolean isIncomplete = record.isIncomplete(copy.last());
    Optional<Duration> age =
        migration
            .ledger()
            .completeAt(record)
            .filter(any -> !isIncomplete)
            .map(time -> Duration.between(time, copy.now()));
    String shown = age.map(Report::age).orElse(isIncomplete ? "incomplete" : "unknown");
    return new Row(
        stream, Status.columns(copy.messages(), copy.consumerCount(), shown, state), age, counts);
  }

  private static void require(List<Row> rows, Duration max) {
    if (rows.isEmpty()) {
      throw new MigrationException("no copy is on standby");
    }
    List<String> late =
        rows.stream()
            .filter(each -> each.age().filter(age -> age.compareTo(max) <= 0).isEmpty())
            .map(each -> each.stream().toString())
            .toList();
    if (!late.isEmpty()) {
      throw new MigrationException("not known to be within --max-lag: " + String.join(", ", late));
    }
  }
}
