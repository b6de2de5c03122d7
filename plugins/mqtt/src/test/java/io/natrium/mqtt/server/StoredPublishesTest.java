package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.mqtt.MqttPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A PUBACK or PUBCOMP means that the stream of the subject has the message, on any server. */
@Timeout(120)
@Tag("slow")
class StoredPublishesTest {

  private static final String FULL = ",'max_msgs':1,'discard':'new'";
  private static final int PUBREL = 0x62;
  private static final int PUBCOMP = 0x70;

  private static ClusterUnderTest cluster;
  private Application app;

  @BeforeAll
  static void start() {
    cluster =
        ClusterUnderTest.of(
            3,
            i ->
                "jetstream {}\nserver_tags: [t%d]\n".formatted(i)
                    + "mqtt { listen: \"127.0.0.1:-1\", js_api_timeout: \"30s\" }");
    for (int i = 0; i < 3; i++) {
      cluster.server(i).plugin("jetstream", JetStreamPlugin::new).plugin("mqtt", MqttPlugin::new);
    }
    cluster.start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void connect() throws IOException {
    for (int i = 0; i < 3; i++) {
      at(i, 5).openWhenServed("").leave();
    }
    app = new Application(cluster.server(0).server());
  }

  @AfterEach
  void deleteStream() {
    app.api("STREAM.DELETE.S", "");
    app.close();
  }

  private static MqttPeer.Connect at(int server, int version) {
    String address = cluster.server(server).server().ports().of("mqtt").get(0);
    return new MqttPeer.Connect(URI.create(address).getPort()).version(version);
  }

  /** The application and its subscribers are on the stream's server. */
  private void stream(String more) {
    app.stream("CREATE", "S", "s.>", ",'placement':{'tags':['t0']}" + more);
  }

  private static void send(MqttPeer device, int first, String topic, int id, String payload)
      throws IOException {
    MqttPeer.Body body = new MqttPeer.Body().text(topic);
    device.send(first, (id == 0 ? body : body.number(id, 2)).raw(payload.getBytes(UTF_8)).done());
  }

  private static int reason(MqttPeer.Packet ack) {
    return ack.body().length > 2 ? ack.at(2) : 0;
  }

  /** Whether a subscriber got these and no others, going by a later message of the same server. */
  private void assertSeen(int server, List<String> seen, String... payloads) throws IOException {
    try (MqttPeer last = at(server, 4).open("")) {
      last.publish("s/end", "end", 0, false);
      Await.until("the last message comes", () -> seen.contains("end"));
    }
    assertEquals(List.of(payloads), seen.subList(0, seen.indexOf("end")));
  }

  @ParameterizedTest
  @CsvSource({"0,1", "1,1", "0,2", "1,2"})
  void shouldGiveMqtt5AReasonCodeAndSubscribersNothing(int server, int qos) throws IOException {
    List<String> seen = app.watch("s.>", null);
    List<String> shared = app.watch("s.*", "workers");
    try (MqttPeer device = at(server, 5).open("")) {
      stream(FULL); // the server of the device has not heard of it yet
      assertEquals(0, reason(device.publish("s/1", "stored", qos, false)));
      assertEquals(1, app.messages("S"));
      assertEquals(0x97, reason(device.publish("s/1", "refused", qos, true)));
      device.subscribe("s/1", 0);
      assertTrue(device.hasNothing(), "it is not retained");
    }
    assertSeen(server, seen, "stored");
    assertSeen(server, shared, "stored");
  }

  @Test
  void shouldCloseMqtt3AndDeliverOnceHoweverOftenItRetries() throws IOException {
    stream(FULL);
    app.send("s.0", "fills");
    List<String> seen = app.watch("s.>", null);
    try (MqttPeer session = at(2, 4).keep(1).open("session")) {
      session.subscribe("s/1", 1);
      for (int retry = 0; retry < 3; retry++) {
        try (MqttPeer device = at(retry, 4).open("meter")) {
          assertNull(device.publish("s/1", "reading", 1, false));
        }
      }
      app.api("STREAM.PURGE.S", "");
      try (MqttPeer device = at(1, 4).open("meter")) {
        assertEquals(0, reason(device.publish("s/1", "reading", 1, false)));
      }
      assertEquals("s/1 reading 1", session.receive().text());
      session.unsubscribe("s/1");
      assertTrue(session.hasNothing());
    }
    assertSeen(1, seen, "reading");
  }

  @Test
  void shouldAcknowledgeTheOtherPublishesBeforeItCloses() throws IOException {
    stream(FULL);
    try (MqttPeer device = at(1, 4).open("")) {
      MqttPeer.Body all = new MqttPeer.Body();
      for (String topic : List.of("s/1", "s/2", "o/3")) {
        all.raw((byte) 0x32, (byte) 7).text(topic).number(topic.charAt(2) - '0', 2);
      }
      device.write(all.done());
      List<Integer> acknowledged = new ArrayList<>();
      for (MqttPeer.Packet ack = device.next(); ack != null; ack = device.next()) {
        acknowledged.add(ack.at(1));
      }
      assertEquals(List.of(1, 3), acknowledged);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  void shouldKeepAReleasedMessageUntilItsStreamHasRoom(int version) throws IOException {
    stream(FULL);
    app.send("s.0", "fills");
    List<String> seen = app.watch("s.>", null);
    String id = "released" + version;
    try (MqttPeer device = at(1, version).keep(1000).open(id)) {
      send(device, 0x34, "s/1", 7, version == 5 ? "\0once" : "once");
      device.until(MqttPeer.PUBREC);
      device.send(PUBREL, (byte) 0, (byte) 7);
      assertNull(device.until(PUBCOMP));
    }
    app.api("STREAM.PURGE.S", "");
    try (MqttPeer device = at(2, version).keep(1000).open(id)) {
      device.send(PUBREL, (byte) 0, (byte) 7);
      assertEquals(0, reason(device.until(PUBCOMP)));
      assertEquals(1, app.messages("S"));
    }
    assertSeen(2, seen, "once");
  }

  @ParameterizedTest
  @ValueSource(strings = {",'max_msg_size':200", ",'max_bytes':200,'discard':'new'"})
  void shouldSetAsideWhatCanNeverFit(String limit) throws IOException {
    stream(limit);
    String large = "x".repeat(300);
    List<String> seen = app.watch("s.>", null);
    try (MqttPeer modern = at(1, 5).open("");
        MqttPeer device = at(1, 4).open("")) {
      assertEquals(0x83, reason(modern.publish("s/1", large, 1, false)));
      assertEquals(0, reason(device.publish("s/1", large, 1, false)));
    }
    assertEquals(0, app.messages("S"));
    JsonObject kept = app.api("STREAM.MSG.GET.$MQTT_rejects", "{'seq':1}").object("message");
    assertEquals("$MQTT.rejects.s.1", kept.text("subject"));
    assertEquals(large, new String(Base64.getDecoder().decode(kept.text("data")), UTF_8));
    app.api("STREAM.DELETE.$MQTT_rejects", "");
    assertSeen(1, seen, large);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void shouldKeepTheOrderOfAllPublishesAndStoreEachOnce(int server) throws IOException {
    app.stream("CREATE", "S", "s.stored", "");
    List<String> seen = app.watch("s.>", null);
    try (MqttPeer device = at(server, 4).open("")) {
      for (int i = 1; i <= 600; i++) {
        int qos = i % 3 == 0 ? 0 : 1;
        send(device, 0x30 | qos << 1, i % 2 == 0 ? "s/stored" : "s/plain", qos * i, "" + i);
      }
      device.leave();
    }
    String[] all = IntStream.rangeClosed(1, 600).mapToObj(Integer::toString).toArray(String[]::new);
    assertSeen(server, seen, all);
    assertEquals(301, app.send("s.stored", "last").number("seq"));
    for (int sequence = 1; sequence <= 300; sequence += 13) {
      JsonObject got = app.api("STREAM.MSG.GET.S", "{'seq':" + sequence + "}").object("message");
      assertEquals(
          "" + 2 * sequence, new String(Base64.getDecoder().decode(got.text("data")), UTF_8));
    }
  }

  @Test
  void shouldNotRejectAReleasedMessageForTheSizeOfItsId() throws IOException {
    stream(",'max_msg_size':100");
    try (MqttPeer device = at(1, 4).keep(1).open("small")) {
      device.publish("s/1", "x".repeat(30), 2, false);
      assertEquals(1, app.messages("S"));
    }
  }

  @Test
  void shouldStillSendThePubAckToAResponseTopic() throws IOException {
    stream("");
    try (MqttPeer device = at(1, 5).open("")) {
      device.subscribe("answer", 0);
      device.publish("s/1", "x", 1, false, new MqttPeer.Body().raw((byte) 8).text("answer").done());
      assertEquals("{\"stream\":\"S\",\"seq\":1}", device.receive().payload());
      assertEquals(1, app.messages("S"));
    }
  }

  @Test
  void shouldNotWaitForAStreamWithoutAcknowledgements() throws IOException {
    stream(FULL + ",'no_ack':true");
    try (MqttPeer device = at(1, 5).open("")) {
      assertEquals(0, reason(device.publish("s/1", "stored", 1, false)));
      assertEquals(0, reason(device.publish("s/1", "dropped", 1, false)));
    }
  }

  @Test
  void shouldNotWaitForAStreamThatWasJustDeleted() throws IOException {
    try (MqttPeer device = at(1, 4).keep(1).open("quick")) {
      device.subscribe("s/1", 1);
      stream("");
      app.api("STREAM.DELETE.S", "");
      assertEquals(0, reason(device.publish("s/1", "x", 1, false)));
      assertEquals("s/1 x 1", device.receive().text());
      device.unsubscribe("s/1");
    } finally {
      stream("");
    }
  }

  @Test
  void shouldAcknowledgePublishesThatMeetTheDeletionOfTheirStream() throws IOException {
    try (MqttPeer device = at(1, 5).open("")) {
      for (int round = 0; round < 10; round++) {
        stream("");
        CompletableFuture<JsonObject> deletion =
            CompletableFuture.supplyAsync(() -> app.api("STREAM.DELETE.S", ""));
        try {
          do {
            assertEquals(0, reason(device.publish("s/1", "x", 1, false)));
          } while (!deletion.isDone());
        } finally {
          deletion.join();
        }
      }
    } finally {
      stream("");
    }
  }

  /** A subscription and a marker on another server stand for interest that is not withdrawn yet. */
  @Test
  void shouldStopWaitingForAPubAckWhenTheStreamIsDeleted() throws IOException {
    app.stream("CREATE", "S", "held.>", ",'placement':{'tags':['t2']}");
    app.watch("$JSC.PUBACK.held.>", null);
    List<String> seen = app.watch("held.>", null);
    try (MqttPeer device = at(1, 4).open("")) {
      assertEquals(0, reason(device.publish("held/1", "stored", 1, false)));
      Await.until("the interest has crossed the route", () -> seen.contains("stored"));
      cluster.server(2).stop();
      try {
        send(device, 0x32, "held/1", 9, "late");
        assertTrue(device.hasNothing(), "no PUBACK comes");
        Await.until(
            "the stream is deleted", () -> !app.send("$JS.API.STREAM.DELETE.S", "").has("error"));
        assertEquals(9, device.until(MqttPeer.PUBACK).at(1));
        Await.until("subscribers get it", () -> seen.equals(List.of("stored", "late")));
      } finally {
        cluster.server(2).start();
        cluster.awaitHealthy();
        stream("");
      }
    }
  }

  @Test
  void shouldWaitForAStreamWhoseServerIsAwaySinceTheStart() throws IOException {
    app.stream("CREATE", "S", "s.>", ",'placement':{'tags':['t2']}");
    cluster.server(2).stop();
    cluster.server(1).restart();
    try (MqttPeer device = at(1, 4).openWhenServed("")) {
      try {
        assertEquals(0, reason(device.publish("other", "x", 1, false)));
        send(device, 0x32, "s/1", 9, "during");
        assertTrue(device.hasNothing(), "no PUBACK comes");
      } finally {
        cluster.server(2).start();
        cluster.awaitHealthy();
      }
      assertEquals(9, device.until(MqttPeer.PUBACK).at(1));
      assertEquals(1, app.messages("S"));
    }
  }

  @Test
  void shouldWaitWhileTheServerOfTheStreamIsAway() throws IOException {
    app.stream("CREATE", "S", "s.>", ",'placement':{'tags':['t2']}");
    List<String> seen = app.watch("s.>", null);
    try (MqttPeer device = at(1, 4).open("")) {
      device.publish("s/1", "before", 1, false);
      cluster.server(2).stop();
      try {
        send(device, 0x32, "s/1", 9, "during");
        assertTrue(device.hasNothing(), "no PUBACK comes");
        assertEquals(List.of("before"), seen);
      } finally {
        cluster.server(2).start();
        cluster.awaitHealthy();
      }
      assertEquals(9, device.until(MqttPeer.PUBACK).at(1));
      assertEquals(2, app.messages("S"));
    }
  }
}
