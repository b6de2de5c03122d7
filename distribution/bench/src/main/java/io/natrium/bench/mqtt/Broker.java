package io.natrium.bench.mqtt;

import io.natrium.bench.driver.RunningServer;
import io.natrium.bench.driver.ServerCommand;
import io.natrium.bench.load.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The process of a broker with an empty store, and its MQTT port. */
public record Broker(RunningServer server, int port, Path folder) implements AutoCloseable {
  private static final String NATS =
      """
    server_name: bench
    mqtt { listen: "127.0.0.1:%d" }
    jetstream { store_dir: "%s", limits { default_max_consumers: -1 } }
    """;

  /** Without these limits mosquitto drops messages of a flow. It keeps everything in memory. */
  private static final String MOSQUITTO =
      """
    listener %d 127.0.0.1
    allow_anonymous true
    set_tcp_nodelay true
    max_inflight_messages 1024
    max_queued_messages 100000
    log_type error
    """;

  /** Starts one; the label {@code mosquitto} selects that broker's configuration. */
  public static Broker start(String label, String command) throws IOException {
    boolean mosquitto = label.equals("mosquitto");
    ServerCommand words =
        mosquitto
            ? new ServerCommand(label, List.of(command))
            : ServerCommand.parse(label, command);
    Path folder = Files.createTempDirectory("bench-mqtt");
    int port = RunningServer.freePort();
    Path config =
        Files.writeString(
            folder.resolve("broker.conf"),
            mosquitto ? MOSQUITTO.formatted(port) : NATS.formatted(port, folder));
    try {
      return new Broker(
          RunningServer.start(
              words, List.of(), List.of("-c", config.toString()), port, folder.resolve("log")),
          port,
          folder);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupted);
    }
  }

  ServerProcess process() {
    return new ServerProcess(server.pid());
  }

  @Override
  public void close() throws IOException {
    server.close();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    }
  }
}
