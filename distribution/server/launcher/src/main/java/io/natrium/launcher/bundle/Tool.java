package io.natrium.launcher.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.launcher.os.ExitStatus;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;

/** Runs a program of the bundle that is being made. */
final class Tool {

  private Tool() {}

  /**
   * Runs a command to its end, with further environment variables.
   *
   * @throws IOException with the output if it fails
   */
  static void run(List<String> command, Map<String, String> variables) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(variables);
    Process process = builder.start();
    process.getOutputStream().close();
    try (InputStream in = process.getInputStream()) {
      String output = new String(in.readAllBytes(), UTF_8).strip();
      if (ExitStatus.of(process) != 0) {
        throw new IOException(output.isEmpty() ? command.get(0) + " failed" : output);
      }
    }
  }
}
