package io.natrium.bench.driver;

import io.natrium.bench.load.ServerProcess;
import io.natrium.bench.net.NatsUrl;
import io.natrium.bench.net.Newcomer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Measures what the first clients of a server meet that has just started: all of them connect at
 * the moment in which it says that it is ready.
 *
 * @param servers what to start, in turn
 * @param rounds how often each; one more comes before them, for the JVM of the clients
 * @param pinning which processors servers run on
 * @param modes regular expression for the modes to run
 */
public record FirstClients(List<ServerCommand> servers, int rounds, Pinning pinning, String modes) {

  /** How long a client waits: the patience of the official clients. */
  private static final int PATIENCE_MILLIS = 2000;

  /** Some clients; each {@code everyTls}th one wants TLS, 0 for none. */
  private record Crowd(String mode, int clients, int everyTls) {

    boolean wantsTls(int client) {
      return everyTls > 0 && client % everyTls == 0;
    }
  }

  private static final List<Crowd> CROWDS =
      List.of(
          new Crowd("first-plain", 1, 0),
          new Crowd("first-tls", 1, 1),
          new Crowd("tls-50", 50, 1),
          new Crowd("tls-200", 200, 1),
          new Crowd("mixed-400", 400, 4));

  /** Runs; each start is a result by itself. Blocks. */
  public void run(Consumer<Map<String, Object>> each) throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("natrium-first");
    SelfSigned certificate = SelfSigned.create(directory);
    Path config = directory.resolve("first.conf");
    Files.writeString(
        config,
        "allow_non_tls: true\ntls { cert_file: \"%s\", key_file: \"%s\" }\n"
            .formatted(certificate.certificate(), certificate.key()));
    for (int round = -1; round < rounds; round++) {
      for (Crowd crowd : CROWDS.stream().filter(one -> one.mode().matches(modes)).toList()) {
        for (ServerCommand server : servers) {
          Map<String, Object> result = once(server, crowd, config);
          result.put("run", round);
          if (round >= 0) {
            each.accept(result);
          }
        }
      }
    }
    for (Path file : List.of(config, certificate.certificate(), certificate.key())) {
      Files.delete(file);
    }
    Files.delete(directory.resolve("bench.p12"));
    Files.delete(directory);
  }

  private Map<String, Object> once(ServerCommand command, Crowd crowd, Path config)
      throws IOException, InterruptedException {
    List<String> more = crowd.everyTls() > 0 ? List.of("-c", config.toString()) : List.of();
    ExecutorService threads = Executors.newFixedThreadPool(crowd.clients());
    CountDownLatch prepared = new CountDownLatch(crowd.clients());
    CountDownLatch ready = new CountDownLatch(1);
    CountDownLatch done = new CountDownLatch(crowd.clients());
    AtomicInteger refused = new AtomicInteger();
    AtomicInteger port = new AtomicInteger();
    long[] nanos = new long[crowd.clients()];
    for (int i = 0; i < crowd.clients(); i++) {
      int client = i;
      boolean tls = crowd.wantsTls(i);
      threads.execute(
          () -> {
            prepared.countDown();
            try {
              ready.await();
              long start = System.nanoTime();
              NatsUrl url = NatsUrl.parse((tls ? "tls" : "nats") + "://127.0.0.1:" + port.get());
              new Newcomer(url, PATIENCE_MILLIS).visit();
              nanos[client] = System.nanoTime() - start;
            } catch (IOException notIn) {
              refused.incrementAndGet();
            } catch (InterruptedException ended) {
              Thread.currentThread().interrupt();
            } finally {
              done.countDown();
            }
          });
    }
    prepared.await();
    RunningServer.Start start = RunningServer.measure(command, pinning.server(), more);
    try (RunningServer server = start.server()) {
      port.set(server.port());
      ready.countDown();
      if (!done.await(60, TimeUnit.SECONDS)) {
        throw new IOException("clients of " + command.label() + " do not come to an end");
      }
      return result(command, crowd, refused.get(), nanos, new ServerProcess(server.pid()));
    } finally {
      threads.shutdownNow();
    }
  }

  private static Map<String, Object> result(
      ServerCommand command, Crowd crowd, int refused, long[] nanos, ServerProcess process) {
    List<Long> late = new ArrayList<>();
    Arrays.stream(nanos)
        .filter(time -> time > TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS))
        .forEach(late::add);
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("label", command.label());
    result.put("mode", crowd.mode());
    result.put("clients", crowd.clients());
    result.put("in_time", crowd.clients() - refused - late.size());
    result.put("slowest_ms", Arrays.stream(nanos).max().orElse(0) / 1e6);
    IntStream plain = IntStream.range(0, nanos.length).filter(client -> !crowd.wantsTls(client));
    result.put("slowest_plain_ms", plain.mapToLong(client -> nanos[client]).max().orElse(0) / 1e6);
    result.put("cpu_ms", process.cpuSeconds() * 1000);
    return result;
  }
}
