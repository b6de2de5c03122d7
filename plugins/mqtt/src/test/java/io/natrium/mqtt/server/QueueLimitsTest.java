package io.natrium.mqtt.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.kernel.NatsServer;
import io.natrium.mqtt.MqttPlugin;
import io.natrium.spi.subject.AccountHash;
import io.natrium.testkit.Await;
import io.natrium.testkit.LogLines;
import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What expiry and the limits of queues do to the messages of absent sessions. */
@Timeout(120)
@Tag("slow")
class QueueLimitsTest {

  private static final byte[] ONE_SECOND = {2, 0, 0, 0, 1};
  private static final int PUBREL = 0x60;

  @TempDir private Path store;

  @Test
  void shouldRemoveExpiredMessagesUnlessTheirQos2ExchangeHasBegun() throws IOException {
    byte[] begun;
    try (MqttServer server = MqttServer.start(store, "", "");
        MqttPeer source = server.connect(5).open("")) {
      MqttPeer device = device(server, "device");
      source.publish("t", "begun", 2, false, ONE_SECOND);
      begun = new MqttPeer.Body().number(device.look().id(), 2).done();
      device.send(MqttPeer.PUBREC, begun);
      device.until(PUBREL);
      source.publish("t", "sent", 1, false, ONE_SECOND);
      device.look();
      device.leave();
      source.publish("t", "once", 2, false, ONE_SECOND);
      source.publish("t", "at least once", 1, false, ONE_SECOND);
      source.publish("t", "lasts", 1, false);
    }
    try (MqttServer server = MqttServer.start(store, "", "")) {
      awaitStored(server, 2);
      assertEquals(2, dropped(server, "device"));
      try (MqttPeer back = server.connect(5).keep(1000).open("device")) {
        assertArrayEquals(begun, back.until(PUBREL).body());
        assertEquals("t lasts 1", back.receive().text());
      }
    }
  }

  @Test
  void shouldLimitASessionThatLeftBeforeTheLimitWasSet(@TempDir Path folder) throws Exception {
    try (MqttServer server = MqttServer.start(store, "", "")) {
      device(server, "device").leave();
      publish(server, 0, 5);
    }
    try (LogLines log = new LogLines(folder);
        MqttServer server = MqttServer.start(store, "max_queued_messages: 2", "")) {
      awaitStored(server, 2);
      log.await("over a queue limit, the last for client \"device\"");
      publish(server, 5, 8);
      awaitStored(server, 2);
      assertEquals(1, log.lines().stream().filter(line -> line.contains("Dropped")).count());
    }
    try (MqttServer server = MqttServer.start(store, "", "")) {
      publish(server, 8, 9);
      assertEquals(6, dropped(server, "device"));
      try (MqttPeer back = server.connect(5).keep(1000).open("device")) {
        assertEquals(List.of("t 6 1", "t 7 1", "t 8 1"), back.receive(3));
      }
    }
  }

  @Test
  void shouldKeepWhatIsInFlightAndWhatOthersNeed() throws IOException {
    try (MqttServer server = MqttServer.start(store, "max_queued_messages: 1", "");
        MqttPeer connected = device(server, "connected")) {
      MqttPeer device = device(server, "device");
      connected.publish("t", "begun", 2, false);
      int id = device.look().id();
      device.leave();
      publish(server, 0, 4);
      try (MqttPeer back = server.connect(5).keep(1000).open("device")) {
        assertEquals(id, back.receive().id());
        assertEquals("3", back.receive().payload());
      }
      assertEquals(List.of("t begun 2", "t 0 1", "t 1 1", "t 2 1", "t 3 1"), connected.receive(5));
      assertEquals(3, dropped(server, "device"));
      assertEquals(0, dropped(server, "connected"));
    }
  }

  @Test
  void shouldDropOldMessagesOfSessionsAfterAReload() throws Exception {
    try (MqttServer server = MqttServer.start(store, "", "")) {
      MqttPeer device = device(server, "device");
      device.publish("t", "begun", 2, false);
      device.publish("t", "sent", 1, false);
      device.look();
      device.look();
      device.leave();
      publish(server, 0, 3);
      assertThrows(Exception.class, () -> server.reload("max_queued_age: \"1ms\"", ""));
      assertThrows(Exception.class, () -> server.reload("max_queued_messages: -1", ""));
      server.reload("max_queued_age: \"1s\"", "");
      awaitStored(server, 1);
      assertEquals(4, dropped(server, "device"));
      try (MqttPeer back = server.connect(5).keep(1000).open("device")) {
        assertEquals("t begun 2 again", back.receive().text());
        assertTrue(back.hasNothing());
      }
    }
  }

  @Test
  void shouldKeepTheJobsOfAGroupWhileItsMembersReconnect() throws IOException {
    try (MqttServer server = MqttServer.start(store, "max_queued_messages: 1", "")) {
      leaveWorker(server);
      device(server, "device").leave();
      publish(server, 0, 3);
      Await.until("the limit is in force", () -> dropped(server, "device") == 2);
      try (MqttPeer back = server.connect(4).keep(1).open("worker")) {
        assertEquals("t 0 1", back.receive().text());
        assertEquals(List.of("t 1 1", "t 2 1"), back.receive(2));
      }
    }
  }

  @Test
  @Tag("long")
  void shouldDropOldJobsOfAGroupWhoseMembersStayAway() throws Exception {
    try (MqttServer server = MqttServer.start(store, "", "")) {
      leaveWorker(server);
      publish(server, 0, 3);
      server.reload("max_queued_age: \"1s\"", "");
      awaitStored(server, 0);
      try (MqttPeer back = server.connect(4).keep(1).open("worker")) {
        assertTrue(back.hasSession() && back.hasNothing());
      }
    }
  }

  @Test
  void shouldLimitAConnectedSessionThatIsBehindButNoGroupThatWorks() throws IOException {
    try (MqttServer server =
            MqttServer.start(store, "max_queued_messages: 1, max_ack_pending: 1", "");
        MqttPeer behind = device(server, "behind");
        MqttPeer worker = server.connect(4).open("")) {
      worker.subscribe("$share/g/t", 1);
      publish(server, 0, 5);
      assertEquals(List.of("t 0 1", "t 1 1", "t 2 1", "t 3 1", "t 4 1"), worker.receive(5));
      assertEquals(List.of("t 0 1", "t 4 1"), behind.receive(2));
    }
  }

  @Test
  @Tag("long")
  void shouldDropNothingOfAConnectedSessionWhenTheLeaderChanges() throws IOException {
    String mqtt = "listen: \"127.0.0.1:-1\", js_api_timeout: \"30s\", max_queued_messages: 1";
    try (ClusterUnderTest cluster = ClusterUnderTest.of(3, "jetstream {}\nmqtt {" + mqtt + "}")) {
      for (int i = 0; i < 3; i++) {
        cluster.server(i).plugin("jetstream", JetStreamPlugin::new).plugin("mqtt", MqttPlugin::new);
      }
      cluster.start();
      NatsServer at = cluster.server(0).server();
      int port = URI.create(at.ports().of("mqtt").get(0)).getPort();
      try (MqttPeer device = new MqttPeer.Connect(port).version(5).keep(1000).openWhenServed("d")) {
        device.subscribe("t", 1);
        String name =
            MqttServer.ask(at, "$JS.API.CONSUMER.NAMES.$MQTT_msgs", "").texts("consumers").get(0);
        String pause = "$JS.API.CONSUMER.PAUSE.$MQTT_msgs." + name; // builds a backlog
        assertTrue(
            MqttServer.ask(at, pause, "{'pause_until':'2100-01-01T00:00:00Z'}").flag("paused"));
        for (int i = 0; i < 3; i++) {
          device.publish("t", "" + i, 1, false);
        }
        assertTrue(
            MqttServer.ask(at, "$JS.API.STREAM.LEADER.STEPDOWN.$MQTT_msgs", "").flag("success"));
        Await.until("the pause ends", () -> !MqttServer.ask(at, pause, "{}").has("error"));
        assertEquals(List.of("t 0 1", "t 1 1", "t 2 1"), device.receive(3));
      }
    }
  }

  private static MqttPeer device(MqttServer server, String id) throws IOException {
    MqttPeer device = server.connect(5).keep(1000).open(id);
    assertEquals(2, device.subscribe("t", 2));
    return device;
  }

  private static void leaveWorker(MqttServer server) throws IOException {
    MqttPeer worker = server.connect(4).keep(1).open("worker");
    worker.subscribe("$share/g/t", 1);
    worker.leave();
  }

  private static void publish(MqttServer server, int from, int to) throws IOException {
    try (MqttPeer source = server.connect(4).open("")) {
      for (int i = from; i < to; i++) {
        source.publish("t", "" + i, 1, false);
      }
    }
  }

  private static void awaitStored(MqttServer server, long count) {
    Await.until(
        count + " are stored", () -> server.state("$MQTT_msgs").number("messages") == count);
  }

  private static long dropped(MqttServer server, String id) {
    return server.ask("$JS.API.CONSUMER.LIST.$MQTT_msgs", "").objects("consumers").stream()
        .filter(each -> each.text("name").startsWith(AccountHash.of(id)))
        .findAny()
        .orElseThrow()
        .object("delivered")
        .number("dropped");
  }
}
