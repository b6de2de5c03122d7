package io.natrium.bench.driver;

import io.natrium.bench.load.ServerProcess;
import io.natrium.bench.net.NatsUrl;
import io.natrium.bench.net.Newcomer;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;

/**
 * Measures how long one client waits that uses JetStream, MQTT or TLS the moment a server says that
 * it is ready. Each start has a new store. Thread: that of {@link #run}.
 */
public final class FirstRequests {

  /**
   * The modes: a stream and its first PubAck; an MQTT CONNACK; asynchronous publishes on new
   * subjects; a client with a certificate; a TLS client that retries from the exec on.
   */
  private static final List<String> MODES =
      List.of("js-stream", "js-mqtt", "js-burst", "tls-mutual", "tls-retry");

  private static final int BURST = 110_000;
  private static final int PATIENCE_MILLIS = 30_000;
  private static final int RETRY_MILLIS = 100;
  private static final int MOST_ATTEMPTS = 300;

  private final List<ServerCommand> servers;
  private final Pinning pinning;
  private final List<String> modes;
  private Path directory;
  private SelfSigned certificate;
  private KeyManager[] keys;

  /**
   * Prepares the runs.
   *
   * @param servers what to start, in turn
   * @param modes regular expression for the modes to run
   */
  public FirstRequests(List<ServerCommand> servers, Pinning pinning, String modes) {
    this.servers = servers;
    this.pinning = pinning;
    this.modes = MODES.stream().filter(mode -> mode.matches(modes)).toList();
  }

  /** Runs; each start is a result by itself. One more round comes first, for this JVM. Blocks. */
  public void run(int rounds, Consumer<Map<String, Object>> each)
      throws IOException, InterruptedException {
    if (modes.isEmpty()) {
      return;
    }
    directory = Files.createTempDirectory("natrium-first");
    try {
      certificate = SelfSigned.create(directory);
      keys = certificate.keys();
      for (int round = -1; round < rounds; round++) {
        for (String mode : modes) {
          for (ServerCommand server : servers) {
            Map<String, Object> result = once(server, mode);
            result.put("run", round);
            if (round >= 0) {
              each.accept(result);
            }
          }
        }
      }
    } finally {
      delete(directory);
    }
  }

  private Map<String, Object> once(ServerCommand command, String mode)
      throws IOException, InterruptedException {
    int port = RunningServer.freePort();
    int mqttPort = RunningServer.freePort();
    Path store = Files.createDirectory(directory.resolve("store"));
    Path config = Files.writeString(directory.resolve("first.conf"), config(mode, store, mqttPort));
    Newcomer client = new Newcomer(NatsUrl.parse("tls://127.0.0.1:" + port), PATIENCE_MILLIS, keys);
    FutureTask<Integer> retrying = new FutureTask<>(() -> retry(client));
    if (mode.equals("tls-retry")) {
      new Thread(retrying, "retrying").start();
    }
    Map<String, Object> result = new LinkedHashMap<>(Map.of("mode", mode));
    result.put("label", command.label());
    try {
      RunningServer.Start start =
          RunningServer.measure(command, pinning.server(), List.of("-c", config.toString()), port);
      long ready = System.nanoTime();
      try (RunningServer server = start.server()) {
        ServerProcess process = new ServerProcess(server.pid());
        double readyCpu = process.cpuSeconds();
        result.put("ready_ms", start.readyMillis());
        switch (mode) {
          case "js-mqtt" -> FirstUser.connectDevice(mqttPort, PATIENCE_MILLIS);
          case "tls-mutual" -> client.visit();
          case "tls-retry" -> result.put("attempts", retrying.get());
          default -> useStream(port, mode.equals("js-burst"), ready, result);
        }
        double millis = (System.nanoTime() - ready) / 1e6;
        result.put("after_ready_ms", millis);
        result.put("from_exec_ms", start.readyMillis() + millis);
        result.put("cpu_after_ready_ms", (process.cpuSeconds() - readyCpu) * 1000);
        result.put("cpu_ms", process.cpuSeconds() * 1000);
        return result;
      }
    } catch (ExecutionException e) {
      throw new IOException(command.label() + " lets no client in", e.getCause());
    } finally {
      retrying.cancel(true);
      delete(store);
    }
  }

  private String config(String mode, Path store, int mqttPort) {
    if (mode.startsWith("tls")) {
      Path own = certificate.certificate();
      return "tls { cert_file: '%s', key_file: '%s', ca_file: '%s', verify: %s }\n"
          .formatted(own, certificate.key(), own, mode.equals("tls-mutual"));
    }
    return "server_name: first\njetstream { store_dir: '%s' }\n".formatted(store)
        + (mode.equals("js-mqtt") ? "mqtt { listen: '127.0.0.1:" + mqttPort + "' }\n" : "");
  }

  private static void useStream(int port, boolean isBurst, long ready, Map<String, Object> result)
      throws IOException {
    try (FirstUser user = new FirstUser(port, PATIENCE_MILLIS)) {
      user.createStream();
      result.put("created_ms", (System.nanoTime() - ready) / 1e6);
      double longest = user.publish(isBurst ? BURST : 1);
      if (isBurst) {
        result.put("longest_stall_ms", longest);
      }
    }
  }

  /** Connects until it is let in, and returns the number of attempts. */
  private static int retry(Newcomer client) throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        client.visit();
        return attempt;
      } catch (ConnectException notYet) {
        if (attempt == MOST_ATTEMPTS) {
          throw notYet;
        }
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      }
    }
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
