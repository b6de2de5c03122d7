package io.natrium.bench;

import io.natrium.bench.driver.BareJvm;
import io.natrium.bench.driver.FirstClients;
import io.natrium.bench.driver.FirstRequests;
import io.natrium.bench.driver.Pinning;
import io.natrium.bench.driver.ServerCommand;
import io.natrium.bench.report.Figures;
import io.natrium.bench.report.Json;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The command {@code first}. */
final class FirstCommand {

  /** CPU time from exec to the first PONG, in runs of {@code java -version}; JDK 25, with cache. */
  private static final Map<String, Integer> BUDGETS = Map.of("first-plain", 12, "first-tls", 30);

  private FirstCommand() {}

  static int run(List<String> words, PrintStream out) throws IOException {
    Arguments given =
        new Arguments(
            words,
            Set.of("reference", "natrium", "before", "rounds", "out", "modes", "java"),
            Set.of());
    List<ServerCommand> servers = new ArrayList<>();
    for (String label : List.of("reference", "before", "natrium")) {
      if (given.has(label)) {
        servers.add(ServerCommand.parse(label, given.required(label)));
      }
    }
    if (servers.isEmpty()) {
      throw new IllegalArgumentException("--reference, --before or --natrium is needed");
    }
    ResultFile file = ResultFile.of(given);
    List<Map<String, Object>> results = new ArrayList<>();
    try {
      new FirstClients(
              servers, given.count("rounds", 5), Pinning.shared(), given.text("modes", ".*"))
          .run(
              result -> {
                if (given.has("java")) {
                  // after each start, since the speed of a shared machine changes within seconds
                  result.put(
                      "of_bare_jvm",
                      Json.number(result, "cpu_ms") / BareJvm.cpuMillis(given.required("java")));
                }
                results.add(result);
              });
      new FirstRequests(servers, Pinning.shared(), given.text("modes", ".*"))
          .run(given.count("rounds", 5), results::add);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupted);
    }
    for (Map<String, Object> result : results) {
      file.add(result);
    }
    Set<Object> modes = new LinkedHashSet<>();
    results.forEach(result -> modes.add(result.get("mode")));
    for (Object mode : modes) {
      for (ServerCommand server : servers) {
        print(mode, server.label(), results, out);
      }
    }
    return given.has("java") && !keepsBudgets(results, out) ? 1 : 0;
  }

  private static boolean keepsBudgets(List<Map<String, Object>> results, PrintStream out) {
    boolean kept = true;
    for (String mode : new TreeSet<>(BUDGETS.keySet())) {
      List<Map<String, Object>> own = select(mode, "natrium", results);
      if (!own.isEmpty()) {
        double ratio = Figures.median(own, "of_bare_jvm");
        out.printf(
            Locale.ROOT,
            "%-11s %.1f times java -version, budget %d%n",
            mode,
            ratio,
            BUDGETS.get(mode));
        kept &= ratio <= BUDGETS.get(mode);
      }
    }
    return kept;
  }

  private static List<Map<String, Object>> select(
      Object mode, String label, List<Map<String, Object>> results) {
    return results.stream()
        .filter(result -> mode.equals(result.get("mode")) && label.equals(result.get("label")))
        .toList();
  }

  private static void print(
      Object mode, String label, List<Map<String, Object>> results, PrintStream out) {
    List<Map<String, Object>> own = select(mode, label, results);
    if (own.get(0).containsKey("from_exec_ms")) {
      out.printf(Locale.ROOT, "%-11s %-9s", mode, label);
      for (String figure : own.get(0).keySet()) {
        if (figure.endsWith("_ms") || figure.equals("attempts")) {
          out.printf(Locale.ROOT, " %s %.0f", figure, Figures.median(own, figure));
        }
      }
      out.println();
      return;
    }
    out.println(
        String.format(
            Locale.ROOT,
            "%-11s %-9s in within 2 s: %.0f of %.0f (fewest %.0f), slowest %.0f ms"
                + " (without TLS %.0f), %.0f ms of CPU",
            mode,
            label,
            Figures.median(own, "in_time"),
            Json.number(own.get(0), "clients"),
            own.stream().mapToDouble(result -> Json.number(result, "in_time")).min().orElse(0),
            Figures.median(own, "slowest_ms"),
            Figures.median(own, "slowest_plain_ms"),
            Figures.median(own, "cpu_ms")));
  }
}
