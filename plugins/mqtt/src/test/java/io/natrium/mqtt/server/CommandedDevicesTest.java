package io.natrium.mqtt.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A session gets each publish of a NATS client once, whatever happens to its stream. */
@Timeout(120)
@Tag("slow")
class CommandedDevicesTest {

  private static final String TRANSFORM = ",'subject_transform':{'src':'cmd.>','dest':'kept.>'}";

  @TempDir private Path store;
  private MqttServer server;
  private Application app;

  @BeforeEach
  void start() {
    server = MqttServer.start(store, "", "");
    app = new Application(server.nats().server());
  }

  @AfterEach
  void stop() {
    app.close();
    server.close();
  }

  private MqttPeer device() throws IOException {
    return server.connect(4).keep(1).open("device");
  }

  private MqttPeer subscribed(String config) throws IOException {
    app.stream("CREATE", "CMD", "cmd.>", config);
    MqttPeer device = device();
    device.subscribe("cmd/#", 2);
    return device;
  }

  /** Nothing else comes, since a last command follows them. */
  private void assertGets(MqttPeer device, String... payloads) throws IOException {
    app.publish("cmd.end", "end");
    for (String payload : payloads) {
      assertEquals(payload, device.receive().payload());
    }
    assertEquals("cmd/end end 2", device.receive().text());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ",'max_msgs_per_subject':1",
        ",'max_msgs':3",
        ",'max_msgs':3,'discard':'new'",
        ",'max_msg_size':1"
      })
  void shouldDeliverABurstThatTheStreamDoesNotKeep(String limit) throws IOException {
    try (MqttPeer device = subscribed(limit)) {
      String[] burst = IntStream.range(0, 300).mapToObj(Integer::toString).toArray(String[]::new);
      for (String each : burst) {
        app.publish("cmd.door", each);
      }
      assertGets(device, burst);
    }
  }

  @Test
  void shouldAcknowledgeASubscriptionOnlyWhenItsSourceIsConnected() throws IOException {
    try (MqttPeer device = device()) {
      for (int i = 0; i < 20; i++) {
        app.stream("CREATE", "S" + i, "s" + i, "");
        device.subscribe("s" + i, 2);
        assertEquals(i + 1, app.connectedSources());
      }
    }
  }

  @Test
  void shouldSourceALaterStreamBeforeItsFirstPublish() throws IOException {
    try (MqttPeer device = device()) {
      device.subscribe("cmd/#", 2);
      app.stream("CREATE", "OTHER", "other", "");
      app.stream("CREATE", "CMD", "cmd.>", ",'max_msg_size':1");
      app.awaitSources(1);
      app.publish("cmd.door", "open");
      assertGets(device, "open");
    }
  }

  @Test
  void shouldKeepWhatIsPurgedOrDeletedForAnAbsentDevice() throws IOException {
    subscribed("").leave();
    app.send("cmd.1", "purged");
    app.api("STREAM.PURGE.CMD", "");
    app.send("cmd.1", "deleted");
    app.api("STREAM.DELETE.CMD", "");
    app.stream("CREATE", "CMD", "cmd.>", "");
    app.send("cmd.1", "new");
    try (MqttPeer device = device()) {
      assertGets(device, "purged", "deleted", "new");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotRepeatTheCommandsOfARestoredStream(boolean isRestarted) throws IOException {
    List<byte[]> backup;
    try (MqttPeer device = subscribed("")) {
      app.send("cmd.1", "open");
      backup = app.backUp("CMD");
      app.send("cmd.1", "close");
      assertGets(device, "open", "close");
      device.leave();
    }
    app.api("STREAM.DELETE.CMD", "");
    app.awaitSources(0);
    app.restore("CMD", "cmd.>", backup);
    if (isRestarted) {
      stop();
      start();
    }
    assertEquals(2, app.send("cmd.1", "report").number("seq"));
    try (MqttPeer device = device()) {
      assertGets(device, "report");
    }
  }

  @Test
  void shouldDeliverAtOnceWhileTheStreamIsDeleted() throws IOException {
    try (MqttPeer device = subscribed("")) {
      for (int round = 0; round < 20; round++) {
        app.api("STREAM.DELETE.CMD", "");
        app.publish("cmd.1", "live");
        assertEquals("cmd/1 live 0", device.receive().text());
        app.stream("CREATE", "CMD", "cmd.>", "");
        assertGets(device);
      }
    }
  }

  @Test
  void shouldFollowNewSubjectsAtOnce() throws IOException {
    try (MqttPeer device = subscribed("")) {
      for (int round = 0; round < 20; round++) {
        app.api(
            "STREAM.UPDATE.CMD", "{'name':'CMD','subjects':['cmd.end','cmd.%d']}".formatted(round));
        app.publish("cmd." + round, "once");
        assertEquals("cmd/" + round + " once 2", device.receive().text());
        assertGets(device);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {TRANSFORM, ",'retention':'interest'", ",'no_ack':true"})
  void shouldTakeNoEditForAPublish(String edit) throws IOException {
    subscribed("").leave();
    app.send("cmd.1", "before");
    app.stream("UPDATE", "CMD", "cmd.>", edit);
    app.publish("cmd.1", "during");
    Await.until("both are kept", () -> app.messages("$MQTT_msgs") == 2);
    app.stream("UPDATE", "CMD", "cmd.>", "");
    app.send("cmd.1", "after");
    try (MqttPeer device = device()) {
      assertGets(device, "before", "during", "after");
    }
  }

  @Test
  void shouldNotRepeatWhatWasLiveBeforeTheStreamCouldBeASource() throws IOException {
    try (MqttPeer device = subscribed(TRANSFORM.replace("kept.>", "cmd.kept.>"))) {
      app.send("cmd.1", "live");
      assertEquals("cmd/1 live 0", device.receive().text());
      device.leave();
    }
    app.stream("UPDATE", "CMD", "cmd.>", "");
    app.send("cmd.1", "stored");
    stop();
    start();
    try (MqttPeer device = device()) {
      assertGets(device, "stored");
    }
  }

  @Test
  void shouldKeepItsPlaceWhenAnUpdateDropsTheSource() throws IOException {
    try (MqttPeer device = subscribed("")) {
      app.send("cmd.1", "once");
      assertGets(device, "once");
      String definition = "{'name':'$MQTT_msgs','subjects':['$MQTT.msgs.>']%s}";
      for (String verb : List.of("CREATE", "UPDATE")) {
        JsonObject applied = app.api("STREAM." + verb + ".$MQTT_msgs", definition.formatted(""));
        assertEquals(1, applied.object("config").objects("sources").size());
      }
      JsonObject edited =
          app.api(
              "STREAM.UPDATE.$MQTT_msgs", definition.formatted(",'metadata':{'mqtt_rebuilt':''}"));
      assertEquals(List.of(), edited.object("config").objects("sources"));
      app.send("cmd.1", "next");
      assertGets(device, "next");
    }
  }

  @Test
  void shouldTakeNoCopyOrDeadLetterForAPublish() throws IOException {
    app.stream("CREATE", "AUDIT", "audit.>", ",'sources':[{'name':'CMD'}]");
    app.stream("CREATE", "DEAD", "dead.>", "");
    try (MqttPeer device = subscribed("")) {
      device.subscribe("audit/#", 2);
      device.subscribe("dead/#", 2);
      app.api(
          "CONSUMER.CREATE.CMD.worker",
          "{'stream_name':'CMD','config':{'durable_name':'worker','ack_policy':'explicit',"
              + "'deliver_subject':'work','max_deliver':1,'ack_wait':1000000,"
              + "'metadata':{'natrium.dead_letter':'DEAD'}}}");
      app.watch("work", null);
      app.send("cmd.1", "feed");
      Await.until("it is copied", () -> app.messages("AUDIT") + app.messages("DEAD") == 2);
      assertEquals("feed", device.receive().payload());
      for (String subject : List.of("audit.1", "dead.1")) {
        app.send(subject, subject);
        assertEquals(subject, device.receive().payload());
      }
    }
  }

  @Test
  void shouldLeaveDuplicatesToEachStream() throws IOException {
    app.stream("CREATE", "LABELS", "label", "");
    try (MqttPeer device = subscribed("")) {
      device.subscribe("label", 2);
      app.send("label", "label", "Nats-Msg-Id: 42");
      assertEquals("label", device.receive().payload());
      app.send("cmd.1", "first", "Nats-Msg-Id: 42");
      assertTrue(app.send("cmd.1", "again", "Nats-Msg-Id: 42").flag("duplicate"));
      assertGets(device, "first");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotDeliverAnExpiredCommand(boolean isByAge) throws IOException {
    subscribed(",'allow_msg_ttl':true" + (isByAge ? ",'max_age':1000000000" : "")).leave();
    app.send("cmd.1", "late", isByAge ? "A: b" : "Nats-TTL: 1s");
    app.send("cmd.1", "lasting", "Nats-TTL: never");
    Await.until(
        "one has expired", () -> app.messages("CMD") == 1 && app.messages("$MQTT_msgs") == 1);
    try (MqttPeer device = device()) {
      assertEquals("lasting", device.receive().payload());
    }
  }

  @Test
  void shouldGiveWhatItsPublisherSawRefusedToConnectedDevicesOnly() throws IOException {
    String wrong = "Nats-Expected-Last-Sequence: 99";
    try (MqttPeer device = subscribed("")) {
      assertTrue(app.send("cmd.1", "seen", wrong).has("error"));
      assertTrue(app.send("cmd.1", "retried", wrong, "Nats-Msg-Id: 1").has("error"));
      assertGets(device, "seen");
      device.leave();
    }
    Await.until("all is delivered", () -> app.messages("$MQTT_msgs") == 0);
    assertTrue(app.send("cmd.1", "unseen", wrong).has("error"));
    Await.until("it is kept", () -> app.messages("$MQTT_msgs") == 1);
    try (MqttPeer device = device()) {
      assertGets(device);
    }
  }
}
