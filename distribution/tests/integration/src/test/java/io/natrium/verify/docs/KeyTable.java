package io.natrium.verify.docs;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.verify.docs.KeyScanner.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;

/**
 * Writes one table of the configuration reference. Keys, aliases and reloadability come from the
 * code. Types and defaults come from the page and are tried on the code.
 *
 * @param id the name of the table in {@code samples}
 */
record KeyTable(String id, Properties samples, ConfigProbe probe) {
  private static final List<String> HEADER =
      List.of("Key and aliases", "Type", "Default", "Reload", "Meaning");
  private static final int DEFAULT = HEADER.indexOf("Default");
  private static final int RELOAD = HEADER.indexOf("Reload");

  String write(List<Key> keys, String old) {
    List<KeyRow> written = KeyRow.parse(old);
    Map<String, Key> distinct = new TreeMap<>();
    for (Key key : keys) {
      distinct.merge(
          key.names().get(0), key, (first, later) -> first.type().isEmpty() ? later : first);
    }
    Map<String, List<String>> rows = new TreeMap<>();
    assertAll(
        id,
        distinct.values().stream()
            .map(
                key ->
                    () ->
                        rowOf(key, written)
                            .ifPresent(row -> rows.put(row.path(), cells(key, row)))));
    return format(List.copyOf(rows.values()));
  }

  /** A block without aliases needs no row if the rows of its keys name it. */
  private static Optional<KeyRow> rowOf(Key key, List<KeyRow> written) {
    String name = key.names().get(0);
    Optional<KeyRow> found = written.stream().filter(row -> row.name().equals(name)).findFirst();
    boolean isNamedByOthers =
        key.names().size() == 1
            && written.stream().anyMatch(row -> ("." + row.path()).contains("." + name + "."));
    assertTrue(found.isPresent() || isNamedByOthers, "add a row for " + name);
    return found;
  }

  private List<String> cells(Key key, KeyRow row) {
    if (!key.type().isEmpty()) {
      String allowed = samples.getProperty("scanned." + key.type(), key.type());
      assertTrue(row.type().matches(allowed), row.path() + " has the type " + allowed);
    }
    List<String> names = new ArrayList<>(key.names());
    names.set(0, row.path());
    String reload = row.meaning().endsWith("not supported") ? "" : tryOut(row);
    return List.of(
        "`" + String.join("`, `", names) + "`",
        row.type(),
        row.defaultValue(),
        reload,
        row.meaning());
  }

  /** Checks the row's type and default, and returns whether a reload can change the key. */
  private String tryOut(KeyRow row) {
    String without = configuration(row, "");
    String standard =
        row.defaultValue().isEmpty() && row.type().equals("boolean")
            ? "`false`"
            : row.defaultValue();
    if (standard.matches("`[^`]+`") && !samples.containsKey(id + ".raw")) {
      assertTrue(
          probe.giveSameOptions(without, configuration(row, standard.replace("`", ""))),
          row.path() + " does not default to " + standard);
    }
    String value =
        standard.equals("`true`")
            ? "false"
            : sample(row, "").orElse(samples.getProperty("type." + row.type(), ""));
    assertFalse(value.isEmpty(), "add a sample for " + row.path());
    String changed = configuration(row, value);
    if (!row.meaning().startsWith("no effect") && sample(row, ".permits").isEmpty()) {
      assertFalse(probe.giveSameOptions(without, changed), "this changes nothing: " + changed);
    }
    Optional<String> next = sample(row, ".next");
    if (probe.canReload(without, changed)) {
      return "yes";
    }
    return next.isPresent() && probe.canReload(changed, configuration(row, next.get()))
        ? "partly"
        : "no";
  }

  private Optional<String> sample(KeyRow row, String suffix) {
    return Optional.ofNullable(
        samples.getProperty(
            id + "/" + row.path() + suffix, samples.getProperty("/" + row.path() + suffix)));
  }

  private String configuration(KeyRow row, String value) {
    String entry = value.isEmpty() ? "" : row.name() + ": " + value;
    String beside = sample(row, ".beside").orElse("");
    String around = sample(row, ".in").orElse(samples.getProperty(id));
    return around
        .replace("@", "\n" + row.nest(beside + "\n" + entry) + "\n")
        .replace("CERTS", samples.getProperty("CERTS"));
  }

  /** Leaves out the columns that say nothing. */
  private static String format(List<List<String>> rows) {
    boolean allReload = rows.stream().allMatch(row -> row.get(RELOAD).equals("yes"));
    boolean noDefaults = rows.stream().allMatch(row -> row.get(DEFAULT).isEmpty());
    StringBuilder table = new StringBuilder();
    for (int at = -1; at < rows.size(); at++) {
      List<String> cells = new ArrayList<>(at < 0 ? HEADER : rows.get(at));
      if (allReload) {
        cells.remove(RELOAD);
      }
      if (noDefaults) {
        cells.remove(DEFAULT);
      }
      table.append("| ").append(String.join(" | ", cells)).append(" |\n");
      if (at < 0) {
        table.append("|---".repeat(cells.size())).append("|\n");
      }
    }
    return table.toString();
  }
}
