package io.natrium.tools.migrate.finding;

import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.flow.StreamRef;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;

/** The findings of a run, and whether they stop it. Any thread adds, and the main thread reads. */
public final class Findings {
  private record Entry(StreamRef stream, Finding finding, boolean isProblem) {
    String line() {
      return (isProblem ? "Problem: " : "Warning: ")
          + stream.migration().report().name(finding.name())
          + ": "
          + finding.text()
          + (isProblem && finding.kind() == Finding.Kind.MISSED ? ", or use --accept-loss" : "");
    }
  }

  private final Report report;

  private final Set<Entry> entries =
      new ConcurrentSkipListSet<>(
          Comparator.comparing(Entry::isProblem).thenComparing(Entry::line));
  private final Set<StreamRef> refused = ConcurrentHashMap.newKeySet();
  private final Set<String> printed;

  public Findings(Report report) {
    this(report, new HashSet<>());
  }

  /** Leaves out the lines that are in a set, to which it adds its own. */
  public Findings(Report report, Set<String> printed) {
    this.report = report;
    this.printed = printed;
  }

  public void add(Migration account, Finding finding) {
    StreamRef stream = new StreamRef(account, finding.stream());
    boolean isProblem =
        switch (finding.kind()) {
          case NOTE, REPEATED, AT_RISK -> false;
          case MISSED -> !stream.acceptsLoss();
          case BLOCKED, REFUSED -> true;
        };
    entries.add(new Entry(stream, finding, isProblem));
    if (finding.kind() == Finding.Kind.REFUSED) {
      refused.add(stream);
    }
  }

  /** Keeps a stream from being copied, for a finding about its whole account. */
  public void refuse(StreamRef stream) {
    refused.add(stream);
  }

  public boolean allowsCopy(StreamRef stream) {
    return !refused.contains(stream);
  }

  /** Prints what is new, problems last. */
  public void print() {
    for (Entry each : entries) {
      if (printed.add(each.line())) {
        report.say(each.line());
      }
    }
  }

  /** The first problem, without its label. */
  public Optional<String> problem() {
    return entries.stream()
        .filter(Entry::isProblem)
        .findFirst()
        .map(each -> each.line().substring("Problem: ".length()));
  }

  public boolean hasProblem() {
    return entries.stream().anyMatch(Entry::isProblem);
  }

  /** Fails with the names of the streams that cannot be "switched", for example. */
  public void requireNoProblem(String verb) {
    requireNone(entries.stream().filter(Entry::isProblem).map(Entry::stream), verb);
  }

  public void requireNoRefusal() {
    requireNone(refused.stream(), "switched");
  }

  private static void requireNone(Stream<StreamRef> streams, String verb) {
    List<String> names = streams.map(StreamRef::toString).distinct().sorted().toList();
    if (!names.isEmpty()) {
      throw new MigrationException(
          Report.count(names.size(), "stream")
              + " cannot be "
              + verb
              + ": "
              + String.join(", ", names));
    }
  }
}
