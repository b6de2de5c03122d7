package io.natrium.verify.docs;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.verify.docs.KeyScanner.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The tables of keys and errors say what the code says. Each stands below a comment that names its
 * source. With {@code -Dnatrium.docs.write=true} these tests write the tables anew.
 */
class ReferenceTablesTest {
  private static final Path KEYS =
      Repository.ROOT.resolve("distribution/docs/reference/configuration.md");
  private static final Path ERRORS =
      Repository.ROOT.resolve("distribution/docs/reference/errors.md");
  private static final Pattern TABLE = Pattern.compile("(<!-- from: (.*) -->\n\n)((?:\\|.*\n)++)");
  private static final Pattern SOURCES = Pattern.compile("<!-- (?:from|not from): (.*) -->");

  @Test
  void shouldListEveryConfigurationKey() throws IOException {
    List<String> named =
        SOURCES
            .matcher(Files.readString(KEYS))
            .results()
            .flatMap(comment -> words(comment.group(1)))
            .toList();
    Map<String, List<Key>> bySource = new TreeMap<>();
    for (Key key : KeyScanner.scanSources()) {
      String method = key.reader() + "#" + key.method();
      bySource
          .computeIfAbsent(
              named.contains(method) ? method : key.reader(), source -> new ArrayList<>())
          .add(key);
    }

    compare(
        KEYS,
        (sources, old) ->
            keyTable(
                words(sources)
                    .flatMap(source -> bySource.getOrDefault(source, List.of()).stream())
                    .toList(),
                old));
    assertEquals(
        List.of(),
        bySource.keySet().stream().filter(source -> !named.contains(source)).toList(),
        "these read keys; name them in a comment of " + KEYS);
  }

  @Test
  void shouldListEveryErrorOfJetStream() throws IOException {
    String rows =
        Stream.of(ErrorCode.values())
            .sorted(Comparator.comparingInt(ErrorCode::number))
            .map(ReferenceTablesTest::errorRow)
            .collect(joining());

    compare(
        ERRORS, (source, old) -> "| `err_code` | `code` | `description` |\n|---|---|---|\n" + rows);
  }

  private static String errorRow(ErrorCode code) {
    String text = code.with().description();
    String shown =
        text.equals("{}")
            ? "the cause of: " + code.name().toLowerCase(Locale.ROOT).replace('_', ' ')
            : "`" + text.replace("{}", "…") + "`";
    return "| <a id=\"%s\"></a>%<s | %s | %s |\n"
        .formatted(code.number(), code.with().code(), shown);
  }

  /** The column of meanings is written by hand, so each row takes it from the old table. */
  private static String keyTable(List<Key> keys, String old) {
    Map<String, Key> distinct = new TreeMap<>();
    for (Key key : keys) {
      distinct.merge(
          key.names().get(0), key, (first, later) -> first.type().isEmpty() ? later : first);
    }
    StringBuilder table =
        new StringBuilder("| key and aliases | type | meaning |\n|---|---|---|\n");
    distinct.forEach(
        (name, key) -> {
          Matcher row = Pattern.compile("(?m)^\\| `" + name + "`.*\\|(.*)\\|$").matcher(old);
          String meaning = row.find() ? row.group(1).strip() : "";
          table.append(
              "| `%s` | %s | %s |\n"
                  .formatted(String.join("`, `", key.names()), key.type(), meaning));
        });
    return table.toString();
  }

  private static Stream<String> words(String text) {
    return Stream.of(text.split(" "));
  }

  private static void compare(Path page, BinaryOperator<String> table) throws IOException {
    String wanted =
        TABLE
            .matcher(Files.readString(page))
            .replaceAll(
                old ->
                    Matcher.quoteReplacement(
                        old.group(1) + table.apply(old.group(2), old.group(3))));
    if (Boolean.getBoolean("natrium.docs.write")) {
      Files.writeString(page, wanted);
    }
    assertIterableEquals(
        wanted.lines().toList(),
        Files.readAllLines(page),
        page + " is out of date; run this test with -Dnatrium.docs.write=true");
  }
}
