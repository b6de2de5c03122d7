package io.natrium.bench.embedded;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.bench.report.Json;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.Registration;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.link.LinkAccount;
import io.natrium.spi.link.LinkPort;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.link.LinkSpec;
import io.natrium.spi.link.WriteRule;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.TlsInfo;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/**
 * Loses a link with many interests while requests are answered, several times, and prints the
 * requests' times before and during the loss: {@code InterestRun COUNT}.
 */
public final class InterestRun implements ServerPlugin {

  private static final int WARM_UP = 20_000;
  private static final int ROUNDS = 9;
  private static final long BEFORE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final Loop loop = new Loop();
  private PluginContext context;

  private InterestRun() {}

  /** Measures. */
  public static void main(String[] words) {
    int count = Integer.parseInt(words[0]);
    InterestRun plugin = new InterestRun();
    try (NatsServer server =
            NatsServer.builder().withoutListener().plugin("links", plugin).build().start();
        InternalClient service = server.client();
        InternalClient client = server.client()) {
      service.subscribe(
          "time", null, Runnable::run, asked -> service.publish(asked.reply(), new byte[8]));
      requestWhile(client, done -> done < WARM_UP);
      double[] before = new double[ROUNDS];
      double[] during = new double[ROUNDS];
      for (int round = 0; round < ROUNDS; round++) {
        long own = server.statistics().subscriptions();
        LinkPort link = plugin.link(count);
        long began = System.nanoTime();
        before[round] = requestWhile(client, done -> System.nanoTime() - began < BEFORE_NANOS);
        plugin.loop.execute(link::ended);
        during[round] = requestWhile(client, done -> server.statistics().subscriptions() > own);
      }
      Map<String, Object> line = new LinkedHashMap<>();
      line.put("interests", count);
      line.put("p99_us", median(before));
      line.put("p99_us_during", median(during));
      System.out.println(Json.write(line));
    } finally {
      plugin.loop.threads.shutdownNow();
    }
  }

  private static double median(double[] values) {
    Arrays.sort(values);
    return values[values.length / 2];
  }

  /**
   * Gives the time that 99 of 100 requests do not exceed, in microseconds.
   *
   * @param more whether to go on after so many requests
   */
  private static double requestWhile(InternalClient client, IntPredicate more) {
    long[] nanos = new long[1 << 12];
    int count = 0;
    while (more.test(count)) {
      long began = System.nanoTime();
      client.request("time", new byte[8], PATIENCE).toCompletableFuture().join();
      if (count == nanos.length) {
        nanos = Arrays.copyOf(nanos, count * 2);
      }
      nanos[count++] = System.nanoTime() - began;
    }
    Arrays.sort(nanos, 0, count);
    return nanos[count * 99 / 100] / 1000.0;
  }

  @Override
  public void start(PluginContext started) {
    context = started;
  }

  private LinkPort link(int count) {
    return CompletableFuture.supplyAsync(
            () -> {
              LinkPort link =
                  context
                      .links()
                      .open(
                          new LinkSpec(
                              LinkRole.ROUTE, (name, headers) -> new byte[0], WriteRule.SERVER),
                          new Channel(loop));
              LinkAccount account = link.account("$G");
              for (int i = 0; i < count; i++) {
                account.interest(("devices." + i % 1000 + '.' + i).getBytes(US_ASCII), null, 1);
              }
              return link;
            },
            loop)
        .join();
  }

  /** One thread in place of a transport's loop. */
  private static final class Loop implements IoLoop {

    private final ScheduledExecutorService threads = Executors.newSingleThreadScheduledExecutor();

    @Override
    public void execute(Runnable task) {
      threads.execute(task);
    }

    @Override
    public boolean inLoop() {
      return false;
    }

    @Override
    public Registration schedule(Runnable task, long delay, TimeUnit unit) {
      var scheduled = threads.schedule(task, delay, unit);
      return () -> scheduled.cancel(false);
    }
  }

  /** A channel that sends nothing. */
  private record Channel(IoLoop loop) implements StreamChannel {

    @Override
    public PeerInfo peer() {
      return new PeerInfo("none", "", 0, Map.of());
    }

    @Override
    public void requestFlush() {
      // Nobody is there.
    }

    @Override
    public void pauseReads() {
      // Nothing is read.
    }

    @Override
    public void resumeReads() {
      // Nothing is read.
    }

    @Override
    public CompletionStage<TlsInfo> startTls(TlsOptions tls, boolean asClient, byte[] received) {
      return CompletableFuture.failedStage(new UnsupportedOperationException("no TLS here"));
    }

    @Override
    public Optional<TlsInfo> tls() {
      return Optional.empty();
    }

    @Override
    public void close(boolean flushFirst) {
      // It has no end.
    }
  }
}
