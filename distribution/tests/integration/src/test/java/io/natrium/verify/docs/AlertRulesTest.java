package io.natrium.verify.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each shipped alert has a troubleshooting entry, a rule test and a case that provokes it. */
@Tag("slow")
class AlertRulesTest {
  private static final String RULES = "full/src/main/dist/monitoring/alerts.yml";
  private static final String PAGE = "docs/operations/troubleshooting.md";

  @Test
  void shouldLinkEachAlertToItsOwnEntry() throws IOException {
    List<String> alerts = alerts();

    assertEquals(alerts, matches("^### (Natrium\\w+)$", PAGE));
    assertEquals(
        alerts.stream().map(alert -> PAGE + '#' + alert.toLowerCase(Locale.ROOT)).toList(),
        matches("^ +runbook_url: (.+)$", RULES));
  }

  @ParameterizedTest
  @ValueSource(strings = {"**/alerts_*.py", "**/alerts_rules.yml"})
  void shouldNameEachAlertInTheSystemTests(String glob) throws IOException {
    StringBuilder tests = new StringBuilder();
    for (Path file : Repository.files(glob, "distribution/tests/cases")) {
      tests.append(Files.readString(file));
    }

    assertEquals(
        List.of(), alerts().stream().filter(name -> tests.indexOf('"' + name + '"') < 0).toList());
  }

  private static List<String> alerts() throws IOException {
    List<String> alerts = matches("^ +- alert: (.+)$", RULES);
    assertFalse(alerts.isEmpty());
    return alerts;
  }

  private static List<String> matches(String line, String file) throws IOException {
    return Pattern.compile(line, Pattern.MULTILINE)
        .matcher(Files.readString(Repository.ROOT.resolve("distribution").resolve(file)))
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
