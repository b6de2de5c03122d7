package io.natrium.verify.docs;

import static java.util.Map.entry;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.BatchLimits;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.kernel.account.AccountOptions;
import io.natrium.kernel.options.LimitOptions;
import io.natrium.shared.raft.LocalPeer;
import io.natrium.testkit.Certificates;
import io.natrium.verify.docs.KeyScanner.Key;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The tables of keys and errors say what the code says. Each stands below a comment that names it.
 * With {@code -Dnatrium.docs.write=true} these tests rewrite the tables.
 */
@Tag("slow")
class ReferenceTablesTest {
  private static final Path KEYS =
      Repository.ROOT.resolve("distribution/docs/reference/configuration.md");
  private static final Path ERRORS =
      Repository.ROOT.resolve("distribution/docs/reference/errors.md");
  private static final Pattern TABLE = Pattern.compile("(<!-- table: (.*) -->\n\n)((?:\\|.*\n)++)");

  /** What the errors mean whose whole description depends on the case. */
  private static final Map<Integer, String> VARYING =
      Map.ofEntries(
          entry(10005, "Too few servers qualify for the replicas"),
          entry(10012, "The consumer cannot be created or updated"),
          entry(10029, "A mirror cannot create its consumer on the origin"),
          entry(10041, "A Raft operation has failed"),
          entry(10045, "A source cannot create its consumer on the origin"),
          entry(10049, "The stream cannot be created"),
          entry(10051, "An operation on the stream, such as a read, has failed"),
          entry(10052, "The stream's configuration is invalid"),
          entry(10057, "The message cannot be deleted"),
          entry(10069, "The stream cannot be updated"),
          entry(10077, "Storing the message has failed, for example because the stream is full"),
          entry(10094, "A policy of the consumer is invalid"),
          entry(10110, "The stream cannot be purged"),
          entry(10111, "The rollup is invalid or not permitted"));

  private final ConfigProbe probe = new ConfigProbe();

  @Test
  void shouldListEveryConfigurationKey(@TempDir Path certificates) throws IOException {
    Properties sources = properties("key-sources");
    Properties samples = properties("key-samples");
    samples.setProperty("CERTS", certificates.toString());
    for (String name : List.of("ca-cert", "ec-cert", "ec-key", "server-cert", "server-key")) {
      Files.write(certificates.resolve(name + ".pem"), Certificates.bytes(name + ".pem"));
    }
    List<String> named = sources.values().stream().flatMap(list -> words((String) list)).toList();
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
        (id, old) ->
            new KeyTable(id, samples, probe)
                .write(
                    words((String) sources.remove(id))
                        .flatMap(source -> bySource.getOrDefault(source, List.of()).stream())
                        .toList(),
                    old));
    assertEquals(Set.of("elsewhere"), sources.stringPropertyNames(), "the page lacks tables");
    assertEquals(
        List.of(),
        bySource.keySet().stream().filter(source -> !named.contains(source)).toList(),
        "these read keys; name them in key-sources.properties");
  }

  /** The options tell these apart from the same value in a file, so KeyTable cannot try them. */
  @Test
  void shouldGiveTheDefaultsThatAreAppliedLater() throws IOException {
    BatchLimits batches = BatchLimits.DEFAULT;
    Map<String, String> wanted =
        Map.of(
            "limits.batch.max_inflight_per_stream",
                batches.atomicOfStream() + " atomic, " + batches.fastOfStream() + " fast",
            "limits.batch.max_inflight_total",
                batches.atomic() + " atomic, " + batches.fast() + " fast",
            "limits.batch.max_msgs", String.valueOf(batches.atomicMessages()),
            "limits.batch.timeout", Duration.ofNanos(batches.timeoutNanos()).toSeconds() + " s",
            "max_control_line", LimitOptions.defaults().maxControlLine() / 1024 + " KiB",
            "raft_heartbeat", LocalPeer.HEARTBEAT.toMillis() + " ms",
            "system_account", AccountOptions.defaults().systemAccount());

    assertEquals(
        wanted,
        TABLE
            .matcher(Files.readString(KEYS))
            .results()
            .flatMap(table -> KeyRow.parse(table.group(3)).stream())
            .filter(row -> wanted.containsKey(row.path()))
            .collect(toMap(KeyRow::path, KeyRow::defaultValue)));
  }

  @Test
  void shouldRefuseAWrongDefault() throws IOException {
    Properties samples = properties("key-samples");
    samples.setProperty("CERTS", "");
    KeyTable table = new KeyTable("top", samples, probe);
    List<Key> keys = List.of(new Key("", "", List.of("port"), "integer"));
    String page = "| Key | Type | Default | Meaning |\n|---|\n| `port` | integer | `4222` | x |";

    assertTrue(table.write(keys, page).endsWith("| `4222` | no | x |\n"));
    assertThrows(AssertionError.class, () -> table.write(keys, page.replace("4222", "4223")));
  }

  @Test
  void shouldListEveryMetadataKey() throws IOException {
    Path source = Repository.files("**/MetadataKeys.java", "plugins/jetstream/src/main").get(0);
    String page = Files.readString(KEYS.resolveSibling("metadata.md"));
    List<String> keys =
        Pattern.compile("[\" ](natrium\\.\\w+)")
            .matcher(Files.readString(source))
            .results()
            .map(key -> key.group(1))
            .toList();

    assertFalse(keys.isEmpty());
    assertEquals(
        List.of(), keys.stream().filter(key -> !page.contains("| `" + key + "`")).toList());
  }

  /** Clients compare these numbers and texts. */
  @Test
  void shouldKeepEveryErrorOfJetStream() throws IOException {
    assertEquals(
        new TreeMap<>(properties("errors")),
        new TreeMap<>(
            Stream.of(ErrorCode.values())
                .collect(
                    toMap(
                        code -> String.valueOf(code.number()),
                        code -> code.with().code() + " " + code.with().description()))));
  }

  @Test
  void shouldListEveryError() throws IOException {
    String rows =
        Stream.of(ErrorCode.values())
            .sorted(Comparator.comparingInt(ErrorCode::number))
            .map(ReferenceTablesTest::errorRow)
            .collect(joining());

    compare(ERRORS, (id, old) -> "| `err_code` | `code` | `description` |\n|---|---|---|\n" + rows);
  }

  private static String errorRow(ErrorCode code) {
    String text = code.with().description();
    String shown =
        text.equals("{}")
            ? requireNonNull(VARYING.get(code.number()), "describe " + code)
            : "`" + text.replace("{}", "…") + "`";
    return "| <a id=\"%s\"></a>%<s | %s | %s |\n"
        .formatted(code.number(), code.with().code(), shown);
  }

  private static Properties properties(String name) throws IOException {
    Properties properties = new Properties();
    try (InputStream in =
        ReferenceTablesTest.class.getResourceAsStream("/docs/" + name + ".properties")) {
      properties.load(in);
    }
    return properties;
  }

  private static Stream<String> words(String text) {
    return Stream.of(text.split(" "));
  }

  private static void compare(Path page, BinaryOperator<String> table) throws IOException {
    Matcher tables = TABLE.matcher(Files.readString(page));
    Map<String, String> written = new TreeMap<>();
    assertAll(
        tables
            .results()
            .map(old -> () -> written.put(old.group(2), table.apply(old.group(2), old.group(3)))));
    assertFalse(written.isEmpty(), page + " has no table");
    String wanted =
        tables.replaceAll(
            old -> Matcher.quoteReplacement(old.group(1) + written.get(old.group(2))));
    if (Boolean.getBoolean("natrium.docs.write")) {
      Files.writeString(page, wanted);
    }
    assertIterableEquals(
        wanted.lines().toList(),
        Files.readAllLines(page),
        page + " is out of date; run this test with -Dnatrium.docs.write=true");
  }
}
