package io.natrium.tools.migrate;

import io.natrium.tools.migrate.Selection.Candidate;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.copy.Comparison;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Progress;
import io.natrium.tools.migrate.read.OriginReader;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** {@code natrium migrate status}, which changes nothing. Owner: the main thread. */
record Status(Migration migration, Selection selection) {
  void run(boolean verifies) {
    List<Candidate> candidates = selection.candidates();
    table(candidates);
    Findings findings = Findings.of(migration, selection, candidates);
    if (verifies) {
      long bytes =
          candidates.stream()
              .flatMap(each -> each.copy().stream())
              .mapToLong(StreamInfo::bytes)
              .sum();
      Progress.during(
          migration,
          "Verifying",
          bytes,
          () -> Workers.each(candidates, each -> verify(each, findings)));
    }
    findings.print();
    findings.requireSwitchable();
  }

  private void table(List<Candidate> candidates) {
    Map<String, String> rows = new TreeMap<>();
    for (StreamRecord each : selection.records()) {
      rows.put(
          each.stream(),
          columns(
              "-",
              "-",
              "-",
              each.phase() == Phase.COPYING ? "deleted at the origin" : state(each.phase())));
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
          each.name(),
          columns(
              origin.messages(), copied, lag, isNew ? "not copied" : state(each.record().phase())));
    }
    int width =
        rows.keySet().stream().mapToInt(String::length).reduce("STREAM".length(), Math::max);
    BiConsumer<String, String> print =
        (name, rest) -> migration.report().say(name + " ".repeat(width - name.length()) + rest);
    print.accept("STREAM", columns("ORIGIN", "TARGET", "LAG", "STATE"));
    rows.forEach(print);
  }

  private static String columns(Object origin, Object target, Object lag, String state) {
    return " %11s %11s %11s  %s".formatted(origin, target, lag, state);
  }

  private static String state(Phase phase) {
    return switch (phase) {
      case COPYING -> "on standby";
      case FENCED -> "fenced: run switch or abort";
      case OPENING -> "opening: run switch";
      case SWITCHED -> "switched";
      case ABORTING -> "aborting: run abort";
    };
  }

  private void verify(Candidate stream, Findings findings) {
    if (stream.copy().isEmpty()) {
      if (findings.allows(stream)) {
        findings.addProblem(stream.name(), "it has no copy to verify; run 'copy'");
      }
      return;
    }
    StreamInfo copy = stream.copy().get();
    Comparison result = Comparison.of(migration, stream.origin(), copy, OriginReader.Need.MESSAGES);
    if (!result.isEqual()) {
      findings.addProblem(
          stream.name(), result.summary() + "; 'copy --verify' copies the stream again");
      return;
    }
    long surplus = copy.messages() - result.equal();
    long lag = stream.origin().last() - copy.last();
    migration
        .report()
        .say(
            stream.name()
                + ": "
                + result.summary()
                + (surplus > 0 || lag > 0
                    ? "; the sides differ by "
                        + Math.max(0, lag)
                        + " new and "
                        + Math.max(0, surplus)
                        + " removed since the last copy"
                    : ""));
  }
}
