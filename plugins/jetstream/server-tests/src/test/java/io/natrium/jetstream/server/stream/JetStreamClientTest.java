package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.FetchConsumer;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamSubscription;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.ObjectStore;
import io.nats.client.OrderedConsumerContext;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueWatcher;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.OrderedConsumerConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The official Java client consumes: pull, push, ordered, key/value, objects, and after a restart.
 */
@Timeout(60)
class JetStreamClientTest {

  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final int MESSAGES = 1_000;

  @TempDir Path directory;
  private EmbeddedServer server;
  private Connection client;

  @BeforeEach
  void start() throws Exception {
    server =
        EmbeddedServer.start(
            "port: -1\njetstream { store_dir: '" + directory + "' }\n",
            builder -> builder.plugin("jetstream", new JetStreamPlugin()));
    client = Nats.connect(server.clientOptions().build());
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    server.close();
  }

  private void create(RetentionPolicy retention) throws Exception {
    client
        .jetStreamManagement()
        .addStream(
            StreamConfiguration.builder()
                .name("JOBS")
                .subjects("jobs.>")
                .retentionPolicy(retention)
                .build());
    for (int i = 0; i < MESSAGES; i++) {
      client.jetStream().publishAsync("jobs." + i % 3, text(i));
    }
    client.jetStream().publish("jobs.last", text(MESSAGES));
  }

  private static byte[] text(int number) {
    return Integer.toString(number).getBytes(UTF_8);
  }

  private static int number(Message message) {
    assertNotNull(message, "a message came in time");
    return Integer.parseInt(new String(message.getData(), UTF_8));
  }

  @Test
  void shouldDeliverInOrderByPullPushAndToOrderedConsumers() throws Exception {
    create(RetentionPolicy.Limits);
    ConsumerContext puller =
        client
            .getStreamContext("JOBS")
            .createOrUpdateConsumer(ConsumerConfiguration.builder().durable("PULL").build());
    JetStreamSubscription push =
        client.jetStream().subscribe("jobs.>", PushSubscribeOptions.builder().build());
    OrderedConsumerContext ordered =
        client.getStreamContext("JOBS").createOrderedConsumer(new OrderedConsumerConfiguration());
    for (int i = 0; i <= MESSAGES; i++) {
      Message pulled = puller.next(LIMIT);
      assertEquals(i, number(pulled));
      pulled.ack();
      Message pushed = push.nextMessage(LIMIT);
      assertEquals(i, number(pushed));
      pushed.ack();
    }
    try (FetchConsumer all = ordered.fetchMessages(MESSAGES + 1)) {
      for (int i = 0; i <= MESSAGES; i++) {
        assertEquals(i, number(all.nextMessage()));
      }
    }
  }

  @Test
  void shouldKeepAWorkQueueOverARestart() throws Exception {
    create(RetentionPolicy.WorkQueue);
    ConsumerConfiguration config = ConsumerConfiguration.builder().durable("WORK").build();
    ConsumerContext worker = client.getStreamContext("JOBS").createOrUpdateConsumer(config);
    for (int i = 0; i < 100; i++) {
      worker.next(LIMIT).ackSync(LIMIT);
    }
    stop();
    start();
    worker = client.getStreamContext("JOBS").getConsumerContext("WORK");
    assertEquals(100, worker.getConsumerInfo().getDelivered().getStreamSequence());
    assertEquals(MESSAGES + 1 - 100, worker.getConsumerInfo().getNumPending());
    Message next = worker.next(LIMIT);
    assertEquals(100, number(next));
    next.ackSync(LIMIT);
    long left = client.getStreamContext("JOBS").getStreamInfo().getStreamState().getMsgCount();
    assertEquals(MESSAGES - 100, left);
  }

  @Test
  void shouldTellOfWhatWasPublishedBeforeARequest() throws Exception {
    JetStreamManagement management = client.jetStreamManagement();
    management.addStream(StreamConfiguration.builder().name("JOBS").subjects("jobs.>").build());
    for (int round = 1; round <= 20; round++) {
      for (int i = 0; i < 10; i++) {
        client.publish("jobs.new", new byte[100]);
      }
      client.flush(LIMIT);
      assertEquals(10, management.getStreamInfo("JOBS").getStreamState().getMsgCount());
      client.publish("jobs.new", new byte[100]);
      assertEquals(11, management.purgeStream("JOBS").getPurged());
    }
  }

  @Test
  void shouldWatchKeysAndCarryObjects() throws Exception {
    client
        .keyValueManagement()
        .create(KeyValueConfiguration.builder().name("conf").maxHistoryPerKey(5).build());
    KeyValue keys = client.keyValue("conf");
    keys.put("colour", "red");
    keys.put("colour", "blue");
    keys.put("size", "12");
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    keys.watchAll(
        new KeyValueWatcher() {
          @Override
          public void watch(KeyValueEntry entry) {
            seen.add(entry.getKey() + '=' + entry.getValueAsString());
          }

          @Override
          public void endOfData() {
            seen.add("end");
          }
        });
    Await.until("the watcher has the keys", () -> seen.contains("end"));
    keys.delete("size");
    List<String> all = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      all.add(seen.poll(LIMIT.toSeconds(), TimeUnit.SECONDS));
    }
    assertEquals(List.of("colour=blue", "size=12", "end", "size=null"), all);
    client.objectStoreManagement().create(ObjectStoreConfiguration.builder("files").build());
    ObjectStore files = client.objectStore("files");
    byte[] content = new byte[700_000];
    for (int i = 0; i < content.length; i++) {
      content[i] = (byte) (i * 31);
    }
    files.put("large", new ByteArrayInputStream(content));
    ByteArrayOutputStream got = new ByteArrayOutputStream();
    files.get("large", got);
    assertArrayEquals(content, got.toByteArray());
  }
}
