package io.natrium.jetstream.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reads the sources, because some endpoints exist only in a running cluster. */
class ReadRuleTest {

  private static final Path SOURCES = Path.of("src/main/java/io/natrium/jetstream");

  private static Set<String> found(Path directory, String regex) throws IOException {
    Set<String> found = new TreeSet<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Pattern.compile(regex)
            .matcher(Files.readString(file))
            .results()
            .forEach(match -> found.add(match.group(1)));
      }
    }
    return found;
  }

  @Test
  void shouldHaveExactlyOneRuleForEveryEndpoint() throws IOException {
    // An endpoint is declared by its path and the number of names behind it.
    Set<String> declared = found(SOURCES.resolve("api"), "\\(\\s*\"([A-Z][A-Z_.]*)\",\\s*\\d");
    List<String> ruled =
        Arrays.stream(ReadRule.values()).flatMap(rule -> rule.paths().stream()).sorted().toList();

    assertEquals(List.copyOf(declared), ruled, "each endpoint needs a ReadRule");
  }

  @Test
  void shouldKnowEveryRequestThatBypassesTheEndpoints() throws IOException {
    assertEquals(
        Set.of("CONSUMER.MSG.NEXT.", "DIRECT.GET.", "STANDBY.APPEND."),
        found(SOURCES, "\"\\$JS\\.API\\.([A-Z][A-Z_.]*)\""),
        "whatever answers a new one has to apply the ReadLimit of the request");
  }

  @Test
  void shouldCloseAnEndpointWithoutARule() {
    Endpoint unknown = Endpoint.request("STREAM.EXPORT", 1, "stream_export", call -> null);

    assertEquals(ReadRule.READS_ALL, ReadRule.of(unknown));
  }
}
