package io.natrium.tools.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** One run of the command, with all that it has printed. */
record Run(int status, String output) {
  /** Ends the command like a kill: it cleans nothing up. */
  static final class Crash extends Error {
    private static final long serialVersionUID = 1L;
  }

  static Run of(List<String> arguments, Map<String, String> environment, Consumer<String> onLine) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out =
        new PrintStream(bytes, true, UTF_8) {
          @Override
          public void println(String line) {
            super.println(line);
            onLine.accept(line);
          }
        };
    return new Run(new MigrateCommand(environment).run(arguments, out, out), bytes.toString(UTF_8));
  }

  void expect(int wanted, String... texts) {
    assertEquals(wanted, status, output);
    for (String text : texts) {
      assertTrue(output.contains(text), output);
    }
  }
}
