package io.natrium.mqtt.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.junit.ClusterUnderTest;
import io.natrium.mqtt.MqttPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.net.URI;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that move between three servers with replicated streams (MQTT-05, MQTT-12). */
@Timeout(120)
@Tag("slow")
class ClusteredSessionsTest {

  private static ClusterUnderTest cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster =
        ClusterUnderTest.of(
            3, "jetstream {}\nmqtt { listen: \"127.0.0.1:-1\", js_api_timeout: \"30s\" }");
    for (int i = 0; i < 3; i++) {
      cluster.server(i).plugin("jetstream", JetStreamPlugin::new).plugin("mqtt", MqttPlugin::new);
    }
    cluster.start();
    for (int i = 0; i < 3; i++) {
      at(i).openWhenServed("").leave();
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static MqttPeer.Connect at(int server) {
    return new MqttPeer.Connect(
            URI.create(cluster.server(server).server().ports().of("mqtt").get(0)).getPort())
        .version(5);
  }

  private static JsonObject ask(String subject, String body) {
    return MqttServer.ask(cluster.server(0).server(), subject, body);
  }

  @Test
  void shouldHaveThreeReplicas() throws Exception {
    for (String stream : List.of("msgs", "rmsgs", "sess", "qos2in")) {
      assertEquals(
          3,
          ask("$JS.API.STREAM.INFO.$MQTT_" + stream, "").object("config").number("num_replicas"));
    }
  }

  @Test
  void shouldTakeOverACleanSessionAtAnotherServer() throws Exception {
    try (MqttPeer witness = at(0).open("");
        MqttPeer former = at(0).will("over", "x").open("clean")) {
      witness.subscribe("over", 0);
      try (MqttPeer next = at(1).open("clean")) {
        assertEquals(0x8e, former.until(MqttPeer.DISCONNECT).at(0));
        assertEquals("over x 0", witness.receive().text());
        assertTrue(next.hasNothing());
      }
    }
  }

  @Test
  void shouldMoveASessionWithWhatIsInFlight() throws Exception {
    try (MqttPeer former = at(0).keep(1000).open("moves")) {
      former.subscribe("moves", 2);
      former.publish("moves", "received", 2, false);
      former.publish("moves", "sent", 1, false);
      byte[] received = new MqttPeer.Body().number(former.look().id(), 2).done();
      int sent = former.look().id();
      former.send(MqttPeer.PUBREC, received);
      former.until(0x60);
      former.send(
          0x34, new MqttPeer.Body().text("moves").number(9, 2).raw((byte) 0, (byte) 'u').done());
      former.until(MqttPeer.PUBREC);
      try (MqttPeer next = at(1).keep(1000).open("moves")) {
        assertTrue(next.hasSession());
        assertEquals(0x8e, former.until(MqttPeer.DISCONNECT).at(0));
        assertArrayEquals(received, next.until(0x60).body());
        MqttPeer.Received again = next.receive();
        assertEquals("moves sent 1 again", again.text());
        assertEquals(sent, again.id());
        next.send(0x62, HexFormat.of().parseHex("0009"));
        assertEquals("moves u 2", next.receive().text());
      }
    }
  }

  @Test
  void shouldDropADelayedWillWhenItsClientIsBackElsewhere() throws Exception {
    try (MqttPeer witness = at(0).open("")) {
      witness.subscribe("will", 0);
      at(0).keep(1000).will("will", "dropped", 1000).open("resumes").cut();
      at(1).keep(1000).open("resumes").leave();
      at(1).open("resumes").leave();
      at(0).keep(1000).will("will", "published", 1000).open("restarts").cut();
      at(1).open("restarts").leave();
      assertEquals("will published 0", witness.receive().text());
    }
  }

  @Test
  void shouldKeepMessagesForAnAbsentSessionAfterItsStreamWasDeleted() throws Exception {
    MqttPeer absent = at(0).keep(1000).open("absent");
    absent.subscribe("rebuilt", 1);
    absent.publish("rebuilt", "before", 1, false);
    absent.receive();
    absent.leave();
    try (MqttPeer first = at(0).open("");
        MqttPeer second = at(1).open("");
        MqttPeer third = at(2).open("")) {
      assertTrue(ask("$JS.API.STREAM.DELETE.$MQTT_msgs", "").flag("success"));
      assertTrue(first.isClosed() && second.isClosed() && third.isClosed());
    }
    for (int i = 0; i < 3; i++) {
      try (MqttPeer sender = at(i).openWhenServed("")) {
        sender.publish("rebuilt", "from" + i, 1, false);
      }
    }
    try (MqttPeer back = at(2).keep(1000).open("absent")) {
      assertEquals(
          List.of("rebuilt from0 1", "rebuilt from1 1", "rebuilt from2 1"), back.receive(3));
    }
  }

  @Tag("long")
  @Test
  @Timeout(300)
  void shouldDeliverTheOnlyMessageOfAStreamThatWasCreatedAgain() throws Exception {
    String config = "{'name':'AGAIN','subjects':['again'],'storage':'memory'}";
    ask("$JS.API.STREAM.CREATE.AGAIN", config);
    try (MqttPeer device = at(1).keep(1000).open("commanded")) {
      device.subscribe("again", 1);
      for (int round = 0; round < 30; round++) {
        assertTrue(ask("$JS.API.STREAM.DELETE.AGAIN", "").flag("success"));
        ask("$JS.API.STREAM.CREATE.AGAIN", config);
        assertEquals(1, ask("again", "command" + round).number("seq"));
        // A message that comes before the server knows its stream has QoS 0, and may come again.
        String received;
        do {
          received = device.receive().text();
        } while (!received.startsWith("again command" + round + ' '));
      }
    }
    ask("$JS.API.STREAM.DELETE.AGAIN", "");
  }

  @Test
  void shouldShareAcrossServers() throws Exception {
    try (MqttPeer first = at(0).open("");
        MqttPeer second = at(1).open("")) {
      first.subscribe("$share/g/jobs", 1);
      second.publish("jobs", "x", 1, false);
      first.look();
      second.subscribe("$share/g/jobs", 1);
      first.cut();
      assertEquals("jobs x 1", second.receive().text());
    }
  }

  @Test
  void shouldPassTheJobsOfAStuckMemberToAnotherServer() throws Exception {
    try (MqttPeer stuck = at(0).receiveMaximum(1).open("");
        MqttPeer healthy = at(1).receiveMaximum(1).open("")) {
      stuck.subscribe("$share/g/passed", 1);
      for (int i = 0; i < 10; i++) {
        healthy.publish("passed", "" + i, 1, false);
      }
      assertEquals("passed 0 1", stuck.look().text());
      healthy.subscribe("$share/g/passed", 1);
      assertEquals(9, healthy.receive(9).stream().distinct().count());
      assertTrue(stuck.hasNothing());
    }
  }

  @Tag("long")
  @Test
  void shouldKeepSessionsAndRetainedMessagesWhenLeadersChange() throws Exception {
    try (MqttPeer subscriber = at(2).keep(1000).open("stays")) {
      subscriber.subscribe("state", 1);
      for (String stream : List.of("msgs", "rmsgs", "sess")) {
        assertTrue(ask("$JS.API.STREAM.LEADER.STEPDOWN.$MQTT_" + stream, "").flag("success"));
      }
      Await.until(
          "a publish is stored",
          () ->
              assertDoesNotThrow(
                  () -> {
                    try (MqttPeer publisher = at(0).openWhenServed("")) {
                      return publisher.publish("state", "x", 1, true) != null;
                    }
                  }));
      assertEquals("state x 1", subscriber.receive().text());
    }
    try (MqttPeer late = at(1).openWhenServed("")) {
      Await.until(
          "the other server has the retained message",
          () ->
              assertDoesNotThrow(
                  () -> {
                    late.subscribe("state", 0);
                    return !late.hasNothing();
                  }));
    }
  }
}
