package io.natrium.tools.migrate.balance;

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
class BalanceCommandTest {

  @ParameterizedTest
  @CsvSource({
    "--apply,--server or --context is missing",
    "--apply=no,--apply takes no value",
    "--aply,there is no flag --aply",
    "--user,--user needs a value",
    "-s a --server b,--server is given twice",
    "--password -secret --token --abc --tlsfirst -apply,--server or --context is missing",
    "--pasword=s3cret,there is no flag --pasword",
    "--user a -s3cret,an argument is not a flag",
    "-s=a -server b,--server is given twice",
    "--user a s3cret,an argument is not a flag",
    "-s 127.0.0.1:1 --timeout soon,--timeout must be a time such as 5m"
  })
  void namesAMistakeWithoutRepeatingAValue(String arguments, String reason) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    assertEquals(2, new BalanceCommand(Map.of()).run(List.of(arguments.split(" ", -1)), out, out));
    assertEquals(
        "natrium balance: " + reason, bytes.toString(UTF_8).lines().findFirst().orElseThrow());
  }
}
