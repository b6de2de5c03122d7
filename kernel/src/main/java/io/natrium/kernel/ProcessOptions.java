package io.natrium.kernel;

import io.natrium.kernel.options.ServerOptions;
import java.util.List;
import java.util.Map;
import org.slf4j.LoggerFactory;

/** The options that the program around a server carries out. Thread: any. */
final class ProcessOptions {

  private ProcessOptions() {}

  /** Names those that are set, for a server around which nobody does. */
  static void warnOfIgnored(ServerOptions options) {
    List<String> ignored =
        Map.of(
                "log_file", !options.logging().file().isEmpty(),
                "syslog", options.logging().syslog(),
                "remote_syslog", !options.logging().remoteSyslog().isEmpty(),
                "debug", options.logging().debug(),
                "pid_file", !options.files().pidFile().isEmpty(),
                "ports_file_dir", !options.files().portsFileDir().isEmpty())
            .entrySet()
            .stream()
            .filter(Map.Entry::getValue)
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    if (!ignored.isEmpty()) {
      LoggerFactory.getLogger(NatsServer.class)
          .warn(
              "An embedded server ignores {}: it logs through the application's SLF4J provider, and writes no files about its process",
              String.join(", ", ignored));
    }
  }
}
