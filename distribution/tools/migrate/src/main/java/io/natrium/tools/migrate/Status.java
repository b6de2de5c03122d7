package io.natrium.tools.migrate;

import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.check.Candidate;
import io.natrium.tools.migrate.check.Forecast;
import io.natrium.tools.migrate.check.Inventory;
import io.natrium.tools.migrate.check.OriginChange;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.copy.Comparison;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Progress;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.finding.Finding;
import io.natrium.tools.migrate.finding.Findings;
import io.natrium.tools.migrate.flow.StreamRef;
import io.natrium.tools.migrate.read.OriginReader;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** {@code natrium migrate status}, which changes nothing. Owner: the main thread. */
record Status(List<Selection> accounts, Options options, Report report) {
  void run() {
    List<Inventory> inventories = accounts.stream().map(Selection::inventory).toList();
    List<Candidate> candidates =
        inventories.stream().flatMap(each -> each.candidates().stream()).toList();
    table(candidates);
    Findings findings = new Findings(report);
    inventories.forEach(each -> OriginChange.find(each, findings));
    Forecast.run(inventories, findings);
    if (options.verifies()) {
      long bytes =
          candidates.stream()
              .flatMap(each -> each.copy().stream())
              .mapToLong(StreamInfo::bytes)
              .sum();
      Progress.during(
          accounts.get(0).migration(),
          "Verifying",
          bytes,
          () -> Workers.each(candidates, each -> verify(each, findings)));
    }
    findings.print();
    if (candidates.isEmpty() && findings.hasProblem()) {
      throw new MigrationException("there are problems; see above");
    }
    findings.requireNoProblem("switched");
  }

  private void table(List<Candidate> candidates) {
    Map<String, String> rows = new TreeMap<>();
    Set<StreamRef> present = candidates.stream().map(Candidate::ref).collect(Collectors.toSet());
    for (Selection account : accounts) {
      for (StreamRecord each : account.records()) {
        StreamRef stream = account.ref(each.stream());
        if (!present.contains(stream)) {
          withoutOrigin(stream).ifPresent(row -> rows.put(stream.toString(), row));
        }
      }
    }
    for (Candidate each : candidates) {
      StreamInfo origin = each.origin();
      long copied = each.copy().map(StreamInfo::messages).orElse(0L);
      long lag =
          Math.min(
              origin.messages(),
              Math.max(0, origin.last() - each.copy().map(StreamInfo::last).orElse(0L)));
      boolean isNew = each.copy().isEmpty() && each.record().phase() == Phase.COPYING;
      rows.put(
          each.ref().toString(),
          columns(
              origin.messages(), copied, lag, isNew ? "not copied" : state(each.record().phase())));
    }
    print(columns("ORIGIN", "TARGET", "LAG", "STATE"), rows, report);
  }

  /** Prints a table whose rows begin with the name of a stream. */
  static void print(String heading, Map<String, String> rows, Report report) {
    int width =
        rows.keySet().stream().mapToInt(String::length).reduce("STREAM".length(), Math::max);
    BiConsumer<String, String> print =
        (name, rest) -> report.say(name + " ".repeat(width - name.length()) + rest);
    print.accept("STREAM", heading);
    rows.forEach(print);
  }

  private static Optional<String> withoutOrigin(StreamRef stream) {
    Phase phase = stream.record().phase();
    Optional<String> held =
        stream.migration().findCopy(stream.record()).map(copy -> Long.toString(copy.messages()));
    String state = phase == Phase.COPYING ? "deleted at the origin" : state(phase);
    return phase == Phase.ASIDE && held.isEmpty()
        ? Optional.empty()
        : Optional.of(columns("-", held.orElse("-"), "-", state));
  }

  static String columns(Object origin, Object target, Object lag, String state) {
    return " %11s %11s %11s  %s".formatted(origin, target, lag, state);
  }

  static String state(Phase phase) {
    return switch (phase) {
      case COPYING -> "on standby";
      case FENCED -> "fenced: run switch or abort";
      case OPENING -> "opening: run switch";
      case SWITCHED -> "switched";
      case ABORTING -> "aborting: run abort";
      case REVERTING -> "reverting: run revert";
      case ASIDE -> "set aside";
    };
  }

  private void verify(Candidate stream, Findings findings) {
    Migration migration = stream.ref().migration();
    if (stream.copy().isEmpty()) {
      if (findings.allowsCopy(stream.ref())) {
        findings.add(
            migration,
            Finding.Kind.BLOCKED.of(stream.name(), "it has no copy to verify", "run 'copy'"));
      }
      return;
    }
    StreamInfo copy = stream.copy().get();
    Comparison result = Comparison.of(migration, stream.origin(), copy, OriginReader.Need.MESSAGES);
    if (!result.isEqual()) {
      findings.add(
          migration,
          Finding.Kind.BLOCKED.of(
              stream.name(), result.summary(), "'copy --verify' copies the stream again"));
      return;
    }
    long surplus = copy.messages() - result.equal();
    long lag = stream.origin().last() - copy.last();
    migration
        .report()
        .say(
            stream.name(),
            result.summary()
                + (surplus > 0 || lag > 0
                    ? "; the sides differ by "
                        + Math.max(0, lag)
                        + " new and "
                        + Math.max(0, surplus)
                        + " removed since the last copy"
                    : ""));
  }
}
