package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.contract.PluginJar;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.raft.ReplicatedLog;
import io.natrium.shared.s2.S2InputStream;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.Subscription;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JetStream is replaced while clients publish: what was acknowledged is there afterwards. */
@Timeout(60)
@Tag("slow")
class JetStreamReloadTest {

  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final int PUBLISHERS = 3;
  private static final int RELOADS = 4;

  @TempDir Path directory;

  private final Map<Long, String> acknowledged = new ConcurrentHashMap<>();
  private final Semaphore acknowledgements = new Semaphore(0);
  private volatile boolean isPublishing = true;

  @BeforeEach
  void writeJar() throws IOException {
    PluginJar.of("jetstream", JetStreamPlugin.class)
        .libraryOf(S2InputStream.class)
        .libraryOf(JournalLog.class)
        .libraryOf(ReplicatedLog.class)
        .write(directory, "jetstream.jar");
  }

  @AfterEach
  void stopPublishing() {
    isPublishing = false;
  }

  private static String ask(InternalClient client, String subject, String body) throws Exception {

    return new String(
        client
            .request(subject, body.getBytes(UTF_8), PATIENCE)
            .toCompletableFuture()
            .get()
            .payload(),
        UTF_8);
  }

  private static String publishFirst(InternalClient client) {
    byte[] headers = "NATS/1.0\r\nNats-Msg-Id: first\r\n\r\n".getBytes(UTF_8);
    Message first = Message.of("orders.new", null, headers, "first".getBytes(UTF_8));
    return new String(
        client.request(first, PATIENCE).toCompletableFuture().join().payload(), UTF_8);
  }

  private static String fetch(InternalClient client) throws InterruptedException {
    BlockingQueue<byte[]> payloads = new LinkedBlockingQueue<>();
    Subscription inbox = client.subscribe("inbox", null, got -> payloads.add(got.payload()));
    client.publish(Message.of("$JS.API.CONSUMER.MSG.NEXT.ORDERS.C", "inbox", null, new byte[0]));
    String payload = new String(payloads.take(), UTF_8);
    client.unsubscribe(inbox);
    return payload;
  }

  /** Notes what is acknowledged. Any other outcome ends the publisher, and fails the test. */
  private void publish(NatsServer server, int publisher) {
    try (InternalClient client = server.client("$G")) {
      for (int i = 0; isPublishing; i++) {
        String body = publisher + "-" + i;
        JsonObject answer = JsonObject.read(ask(client, "orders.new", body));
        assertFalse(answer.has("error"), answer::toString);
        acknowledged.put(answer.number("seq"), body);
        acknowledgements.release();
      }
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private void awaitMore() throws InterruptedException {
    acknowledgements.drainPermits();
    acknowledgements.acquire(20);
  }

  @ParameterizedTest
  @ValueSource(strings = {"file", "memory"})
  void shouldLoseNothingThatWasAcknowledged(String storage) throws Exception {
    String config = "jetstream { store_dir: '" + directory.resolve("store") + "' }\n";
    try (NatsServer server =
            NatsServer.builder()
                .configText(config)
                .withoutListener()
                .pluginsDirectory(directory)
                .build()
                .start();
        InternalClient client = server.client("$G")) {
      String stream =
          "{\"name\":\"ORDERS\",\"subjects\":[\"orders.>\"],\"allow_direct\":true,\"storage\":\"%s\"}"
              .formatted(storage);
      String created = ask(client, "$JS.API.STREAM.CREATE.ORDERS", stream);
      assertTrue(created.contains("did_create"), created);
      String consumer = "{\"stream_name\":\"ORDERS\",\"config\":{\"durable_name\":\"C\"}}";
      ask(client, "$JS.API.CONSUMER.CREATE.ORDERS.C", consumer);
      publishFirst(client);
      List<FutureTask<Void>> publishers = new ArrayList<>();
      for (int i = 0; i < PUBLISHERS; i++) {
        int number = i;
        publishers.add(new FutureTask<>(() -> publish(server, number), null));
      }
      publishers.forEach(each -> new Thread(each).start());
      for (int i = 0; i < RELOADS; i++) {
        awaitMore();
        fetch(client);
        Duration grace = i % 2 == 0 ? PATIENCE : Duration.ZERO;
        PluginResult result = server.reloadPlugin("jetstream", grace).join();
        assertEquals(PluginResult.Outcome.DONE, result.outcome(), result.reason());
      }
      awaitMore();
      isPublishing = false;
      for (FutureTask<Void> publisher : publishers) {
        publisher.get();
      }
      assertTrue(publishFirst(client).contains("duplicate"), "the message id is still known");
      assertTrue(acknowledged.size() > 20 * RELOADS);
      String next = ask(client, "$JS.API.DIRECT.GET.ORDERS", "{\"seq\":" + (RELOADS + 1) + "}");
      assertEquals(next, fetch(client), "the consumer goes on");
      for (Map.Entry<Long, String> each : acknowledged.entrySet()) {
        String request = "{\"seq\":" + each.getKey() + "}";
        assertEquals(each.getValue(), ask(client, "$JS.API.DIRECT.GET.ORDERS", request));
      }
    }
  }
}
