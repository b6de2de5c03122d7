package io.natrium.verify.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.chronicle.ChroniclePlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.mqtt.MqttPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.subject.AccountHash;
import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens what releases store since 0.5.0: the history of Raft groups, steps of the clock, wills,
 * shared groups, counts of dropped messages, and the queue of a stream. {@code
 * record_cluster_fixture.py} has recorded it.
 */
@Timeout(300)
@Tag("slow")
class ClusterFixtureTest {
  private static final int RECORDED = 30;

  @TempDir private Path directory;

  private InternalClient client;
  private int mqttPort;

  @ParameterizedTest
  @ValueSource(strings = {"0.5.0", "0.6.0", "0.7.0"})
  void opensTheStoresOfAKilledCluster(String release) throws IOException {
    unpack("natrium-" + release + "-cluster.zip");
    try (ClusterUnderTest cluster = ClusterUnderTest.of(3, this::config)) {
      for (int i = 0; i < 3; i++) {
        cluster.server(i).plugin("jetstream", JetStreamPlugin::new).plugin("mqtt", MqttPlugin::new);
      }
      cluster.server(0).plugin("store-chronicle", ChroniclePlugin::new);
      cluster.start();
      client = cluster.server(0).server().client("$G");
      mqttPort = URI.create(cluster.server(0).server().ports().of("mqtt").get(0)).getPort();

      assertSessions();
      assertWills();
      for (int i = 0; i < 3; i++) {
        lead("test-" + i);
        assertStream();
      }
      assertQueueGoesOn();
    }
  }

  private void assertStream() {
    JsonObject state = api("STREAM.INFO.S", "").object("state");
    assertEquals(RECORDED, state.number("messages"));
    assertFalse(state.has("lost"));
    for (int sequence = 1; sequence <= RECORDED; sequence++) {
      JsonObject message = message("S", "{'seq':" + sequence + "}");
      assertEquals("message " + sequence, payload(message));
      int hour = 12 - (sequence - 1) / 10;
      assertEquals("2025-01-01T" + hour, message.text("time").substring(0, 13));
    }
    // A search that took the dates to ascend would find nothing.
    assertEquals(1, message("S", "{'start_time':'2025-01-01T11:30:00Z'}").number("seq"));
    JsonObject consumer = api("CONSUMER.INFO.S.C", "");
    assertEquals(2, consumer.number("num_ack_pending"));
    assertEquals(RECORDED - 3, consumer.number("num_pending"));
  }

  private void assertSessions() throws IOException {
    try (MqttPeer absent = device().keep(1000).openWhenServed("absent");
        MqttPeer worker = device().keep(1000).openWhenServed("worker")) {
      assertTrue(absent.hasSession() && worker.hasSession());
      assertEquals(List.of("news 5 1", "news 6 1"), absent.receive(2));
      assertEquals(List.of("jobs 0 1", "jobs 1 1"), worker.receive(2));
    }
    assertEquals(
        List.of(5L),
        api("CONSUMER.LIST.$MQTT_msgs", "").objects("consumers").stream()
            .filter(each -> each.text("name").startsWith(AccountHash.of("absent")))
            .map(each -> each.object("delivered").number("dropped"))
            .toList());
  }

  private void assertWills() throws IOException {
    Await.until("the will is published", () -> status("connected").equals("offline"));
    assertEquals("", status("delayed"));
    device().openWhenServed("delayed").leave();
    Await.until("a clean start ends the delay", () -> status("delayed").equals("late"));
  }

  private void assertQueueGoesOn() {
    assertEquals(RECORDED + 1, ask("S", "message " + (RECORDED + 1)).number("seq"));
    List<String> copied = new ArrayList<>();
    try (ChronicleQueue queue = ChronicleQueue.singleBuilder(directory.resolve("queue")).build();
        ExcerptTailer tailer = queue.createTailer()) {
      Await.until(
          "the queue has the new message",
          () -> {
            tailer.readDocument(
                wire -> copied.add(new String(wire.read("payload").bytes(), UTF_8)));
            return copied.size() > RECORDED;
          });
    }
    assertEquals(
        IntStream.rangeClosed(1, RECORDED + 1).mapToObj(each -> "message " + each).toList(),
        copied);
  }

  private void lead(String server) {
    Await.until(
        server + " leads",
        () -> {
          boolean leads = api("STREAM.INFO.S", "").object("cluster").text("leader").equals(server);
          if (!leads) {
            api("STREAM.LEADER.STEPDOWN.S", "{'placement':{'preferred':'" + server + "'}}");
          }
          return leads;
        });
  }

  private MqttPeer.Connect device() {
    return new MqttPeer.Connect(mqttPort).version(5);
  }

  private String status(String device) {
    return payload(message("$MQTT_rmsgs", "{'last_by_subj':'$MQTT.rmsgs.status." + device + "'}"));
  }

  private JsonObject message(String stream, String which) {
    return api("STREAM.MSG.GET." + stream, which).object("message");
  }

  private static String payload(JsonObject message) {
    return new String(Base64.getDecoder().decode(message.text("data")), UTF_8);
  }

  private JsonObject api(String subject, String body) {
    return ask("$JS.API." + subject, body.replace('\'', '"'));
  }

  private JsonObject ask(String subject, String body) {
    return client
        .request(subject, body.getBytes(UTF_8), Duration.ofSeconds(30))
        .thenApply(answer -> JsonObject.read(new String(answer.payload(), UTF_8)))
        .toCompletableFuture()
        .join();
  }

  private String config(int server) {
    String queue =
        "plugins { store-chronicle { queues: [{ stream: S, dir: '%s', max_size: 64MB }] } }"
            .formatted(directory.resolve("queue"));
    return "jetstream { store_dir: '%s' }%nmqtt { listen: '127.0.0.1:-1', js_api_timeout: '30s' }%n%s"
        .formatted(directory.resolve(String.valueOf(server)), server == 0 ? queue : "");
  }

  private void unpack(String fixture) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream(fixture))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (!entry.isDirectory()) {
          Path file = directory.resolve(entry.getName());
          Files.createDirectories(file.getParent());
          Files.copy(zip, file);
        }
      }
    }
  }
}
