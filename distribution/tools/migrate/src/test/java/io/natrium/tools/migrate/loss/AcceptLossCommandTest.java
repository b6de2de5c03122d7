package io.natrium.tools.migrate.loss;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class AcceptLossCommandTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--all|--server or --context is missing",
        "--all=false|--all takes no value",
        "--stream S|--account and --stream need each other",
        "--account A --all|--account and --stream need each other",
        "--account A --stream S --all|give only one of --stream, --meta and --all"
      })
  void refusesAnUnclearConsent(String arguments, String reason) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    assertEquals(
        2, new AcceptLossCommand(Map.of()).run(List.of(arguments.split(" ", -1)), out, out));
    assertEquals(
        "natrium accept-loss: " + reason, bytes.toString(UTF_8).lines().findFirst().orElseThrow());
  }
}
