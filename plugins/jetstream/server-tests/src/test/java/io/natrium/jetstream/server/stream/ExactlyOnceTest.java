package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.testkit.EmbeddedServer;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamManagement;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each order gives one invoice, while the server is killed and the worker dies at every step. The
 * producer repeats an order with its id. The worker publishes the invoice with an id made of the
 * order's sequence, and then acknowledges the order and waits for the answer.
 */
@Tag("slow")
class ExactlyOnceTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir Path directory;

  private final Random random = new Random();
  private final Set<Long> confirmed = ConcurrentHashMap.newKeySet();
  private final Semaphore progress = new Semaphore(0);
  private final AtomicInteger ordered = new AtomicInteger();
  private ExecutorService clients;
  private Process server;
  private volatile boolean isKilled;

  /** The process that is killed. It prints its URL, and ends with its standard input. */
  static final class Server {
    public static void main(String[] store) throws Exception {
      String config = "port: -1\njetstream { store_dir: '" + store[0] + "' }\n";
      try (EmbeddedServer server =
          EmbeddedServer.start(
              config, builder -> builder.plugin("jetstream", new JetStreamPlugin()))) {
        System.out.println(server.url());
        System.in.readAllBytes();
      }
    }
  }

  @AfterEach
  void stop() throws InterruptedException {
    clients.shutdownNow();
    server.destroyForcibly().waitFor();
  }

  private Connection start() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classes = System.getProperty("java.class.path");
    server =
        new ProcessBuilder(
                java,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes,
                Server.class.getName(),
                directory.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    isKilled = false;
    String url =
        server
            .inputReader()
            .lines()
            .filter(line -> line.startsWith("nats:"))
            .findFirst()
            .orElseThrow();
    Connection client =
        Nats.connect(
            Options.builder()
                .server(url)
                .noReconnect()
                .connectionTimeout(PATIENCE)
                .errorListener(new ErrorListener() {})
                .build());
    JetStreamManagement api = client.jetStreamManagement();
    StreamConfiguration.Builder stream =
        StreamConfiguration.builder().duplicateWindow(Duration.ofHours(1));
    api.addStream(stream.name("invoices").build());
    api.addStream(stream.name("orders").retentionPolicy(RetentionPolicy.WorkQueue).build());
    api.addOrUpdateConsumer(
        "orders", ConsumerConfiguration.builder().durable("worker").ackWait(100).build());
    return client;
  }

  private static void publish(Connection client, String subject, long id, byte[] body)
      throws Exception {
    client.jetStream().publish(subject, new Headers().put("Nats-Msg-Id", "id" + id), body);
  }

  private void order(Connection client) throws Exception {
    publish(client, "orders", ordered.get(), ordered.toString().getBytes(UTF_8));
    ordered.incrementAndGet();
  }

  /**
   * A worker keeps nothing between two orders, so one that returns early is one that died there.
   */
  private void work(Connection client) throws Exception {
    Subscription inbox = client.subscribe(client.createInbox());
    byte[] pull = "{\"batch\":1,\"expires\":100000000}".getBytes(UTF_8);
    client.publish("$JS.API.CONSUMER.MSG.NEXT.orders.worker", inbox.getSubject(), pull);
    Message order = inbox.nextMessage(PATIENCE);
    inbox.unsubscribe();
    if (!order.isJetStream()) {
      return;
    }
    long sequence = order.metaData().streamSequence();
    assertFalse(confirmed.contains(sequence), "an order came again after its confirmation");
    int death = random.nextInt(10);
    if (death > 0) {
      publish(client, "invoices", sequence, order.getData());
    }
    if (death > 1) {
      order.ackSync(PATIENCE);
      confirmed.add(sequence);
      progress.release();
    }
  }

  private interface Step {
    void take() throws Exception;
  }

  private Future<?> untilKilled(Step step) {
    return clients.submit(
        () -> {
          try {
            while (true) {
              step.take();
            }
          } catch (Exception e) {
            if (!isKilled) {
              throw e;
            }
            return null;
          } finally {
            progress.release(1_000); // so that a failure is seen at once
          }
        });
  }

  private static long count(Connection client, String stream) throws Exception {
    return client.jetStreamManagement().getStreamInfo(stream).getStreamState().getMsgCount();
  }

  private void run(int kills) throws Exception {
    for (int kill = 0; kill < kills; kill++) {
      clients = Executors.newFixedThreadPool(2);
      Connection client = start();
      progress.drainPermits();
      Future<?> producer = untilKilled(() -> order(client));
      Future<?> worker = untilKilled(() -> work(client));
      progress.acquire(10 + random.nextInt(30));
      isKilled = true;
      server.destroyForcibly().waitFor();
      clients.shutdownNow();
      producer.get();
      worker.get();
      client.close();
    }
    Connection client = start();
    order(client);
    while (count(client, "orders") > 0) {
      work(client);
    }
    List<Integer> invoices = new ArrayList<>();
    for (long sequence = count(client, "invoices"); sequence > 0; sequence--) {
      byte[] invoice = client.jetStreamManagement().getMessage("invoices", sequence).getData();
      invoices.add(Integer.valueOf(new String(invoice, UTF_8)));
    }
    client.close();
    assertEquals(
        IntStream.range(0, ordered.get()).boxed().toList(), invoices.stream().sorted().toList());
  }

  @Test
  @Timeout(180)
  void shouldWriteOneInvoiceForEachOrder() throws Exception {
    run(2);
  }

  @Test
  @Tag("long")
  @Timeout(1_800)
  void shouldWriteOneInvoiceForEachOrderThroughManyKills() throws Exception {
    run(Integer.getInteger("natrium.kill.rounds", 100));
  }
}
