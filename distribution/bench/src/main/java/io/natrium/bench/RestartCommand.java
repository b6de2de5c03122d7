package io.natrium.bench;

import io.natrium.bench.driver.Restart;
import io.natrium.bench.driver.ServerCommand;
import io.natrium.bench.report.Json;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The command {@code restart}. */
final class RestartCommand {

  private static final Set<String> NAMES =
      Set.of("reference", "natrium", "store", "streams", "messages", "consumers", "runs");

  private RestartCommand() {}

  static int run(List<String> words, PrintStream out) throws IOException {
    Arguments given = new Arguments(words, NAMES, Set.of());
    List<ServerCommand> servers =
        Stream.of("reference", "natrium")
            .filter(given::has)
            .map(label -> ServerCommand.parse(label, given.required(label)))
            .toList();
    Restart restart =
        new Restart(
            Path.of(given.required("store")),
            given.count("streams", 1),
            given.count("messages", 0),
            given.count("consumers", 0));
    try {
      for (ServerCommand server : servers) {
        restart.fill(server);
      }
      for (int run = 0; run < given.count("runs", 3); run++) {
        for (ServerCommand server : servers) {
          out.println(server.label() + " after TERM " + Json.write(restart.once(server, true)));
          out.println(server.label() + " after KILL " + Json.write(restart.once(server, false)));
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupted);
    }
    return 0;
  }
}
