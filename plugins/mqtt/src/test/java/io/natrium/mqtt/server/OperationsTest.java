package io.natrium.mqtt.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reloads, restarts and deleted streams under MQTT clients. */
@Timeout(120)
@Tag("slow")
class OperationsTest {

  @Test
  void shouldApplyReloadedOptions(@TempDir Path store) throws Exception {
    try (MqttServer server = MqttServer.start(store, "", "")) {
      assertThrows(Exception.class, () -> server.reload("js_domain: other", ""));
      server.reload(
          "ack_wait: \"100ms\", max_ack_pending: 1, reject_qos2_publish: true, downgrade_qos2_subscribe: true",
          "");
      try (MqttPeer old = server.connect(4).keep(1).open("old");
          MqttPeer peer = server.connect(5).keep(100).open("new")) {
        assertTrue(peer.connack().hex().endsWith("2401"), "maximum QoS");
        assertEquals(1, old.subscribe("a", 2));
        peer.subscribe("a", 1);
        peer.publish("a", "1", 1, false);
        peer.publish("a", "2", 1, false);
        assertEquals("a 1 1", old.look().text());
        assertEquals("a 1 1 again", old.look().text());
        assertEquals("a 1 1 again", old.look().text());
        assertEquals(List.of("a 1 1", "a 2 1"), peer.receive(2));
        peer.send(0x34, HexFormat.of().parseHex("000161000900"));
        assertEquals(0x9b, peer.until(MqttPeer.DISCONNECT).at(0));
      }
    }
  }

  @Test
  void shouldRemoveRetainedMessagesOfPublishersWithoutPermission(@TempDir Path store)
      throws Exception {
    String users =
        "authorization { users: [{user: a, password: p, permissions: {publish: \"%s\"}} %s] }";
    try (MqttServer server =
            MqttServer.start(store, "", users.formatted(">", ", {user: b, password: p}"));
        MqttPeer limited = server.connect(4).as("a", "p").open("");
        MqttPeer removed = server.connect(4).as("b", "p").open("")) {
      removed.publish("a", "x", 1, true);
      limited.publish("b", "x", 1, true);
      limited.publish("kept", "x", 1, true);
      server.reload("", users.formatted("kept", ""));
      assertTrue(removed.isClosed());
      Await.until(
          "two removals are stored", () -> server.state("$MQTT_rmsgs").number("last_seq") == 5);
      limited.subscribe("#", 0);
      assertEquals("kept x 0 retained", limited.receive().text());
    }
  }

  @Test
  void shouldLetAServiceSubscribeBelowItsSubjectAndAnswer(@TempDir Path store) throws Exception {
    String users =
        "authorization { users: [{user: a, password: p, permissions: {subscribe: \"ask.>\", allow_responses: true}}] }";
    try (MqttServer server = MqttServer.start(store, "", users);
        MqttPeer service = server.connect(5).as("a", "p").open("");
        InternalClient nats = server.nats().server().client("$G")) {
      assertEquals(0, service.subscribe("ask/#", 0));
      nats.publish(Message.of("ask.time", "answer", null, new byte[0]));
      service.receive();
      assertEquals(2, service.publish("answer", "x", 1, false).body().length);
      assertEquals(0x87, service.publish("answer", "x", 1, false).last());
    }
  }

  @Test
  void shouldStoreWillsAtShutdown(@TempDir Path store) throws Exception {
    MqttPeer connected;
    try (MqttServer server = MqttServer.start(store, "", "")) {
      server
          .connect(5)
          .keep(1000)
          .will("will/delayed", "x", 1000)
          .retainWill()
          .open("delayed")
          .cut();
      connected = server.connect(5).will("will/connected", "x").retainWill().open("");
    }
    assertEquals(0x8b, connected.until(MqttPeer.DISCONNECT).at(0));
    try (connected;
        MqttServer server = MqttServer.start(store, "", "");
        MqttPeer peer = server.connect(4).open("")) {
      peer.subscribe("will/+", 0);
      assertEquals("will/connected x 0 retained", peer.receive().text());
      assertTrue(peer.hasNothing());
      server.connect(5).open("delayed").leave();
      assertEquals("will/delayed x 0", peer.receive().text());
    }
  }

  @Test
  void shouldCreateDeletedStreamsAgain(@TempDir Path store) throws Exception {
    try (MqttServer server = MqttServer.start(store, "", "")) {
      for (String stream : List.of("msgs", "rmsgs", "sess", "qos2in", "msgs")) {
        try (MqttPeer peer = server.connect(5).keep(100).open("device")) {
          peer.subscribe("a", 0x22);
          peer.publish("a", stream, 2, true);
          assertEquals("a " + stream + " 2", peer.receive().text());
          peer.subscribe("a", 2);
          assertEquals("a " + stream + " 2 retained", peer.receive().text());
          server.ask("$JS.API.STREAM.DELETE.$MQTT_" + stream, "");
          assertTrue(peer.isClosed());
        }
      }
    }
  }

  @Test
  void shouldCloseWithoutConnackWhereJetStreamIsMissing(@TempDir Path store) throws Exception {
    try (MqttServer server =
            MqttServer.start(store, "", "accounts { A { users: [{user: a, password: a}] } }");
        MqttPeer peer = server.connect(5).as("a", "a").open("")) {
      assertNull(peer.connack());
    }
  }

  @Test
  void shouldNotAcknowledgeWhatAStreamRefuses(@TempDir Path store) throws Exception {
    try (MqttServer server = MqttServer.start(store, "", "")) {
      server.ask(
          "$JS.API.STREAM.CREATE.$MQTT_msgs",
          "{'name':'$MQTT_msgs','subjects':['$MQTT.msgs.>'],'max_msg_size':100}");
      try (MqttPeer peer = server.connect(4).open("")) {
        assertNotNull(peer.publish("a", "x", 1, false));
        assertNull(peer.publish("a", "x".repeat(100), 1, false));
      }
    }
  }

  @Test
  void shouldSpeakOverWebSocket(@TempDir Path store) throws Exception {
    try (MqttServer server =
            MqttServer.start(
                store,
                "",
                "websocket { listen: \"127.0.0.1:-1\", no_tls: true, handshake_timeout: '30s' }");
        MqttPeer witness = server.connect(4).open("")) {
      witness.subscribe("w", 0);
      HttpClient http = HttpClient.newHttpClient();
      for (String path : List.of("/", "/mqtt")) {
        URI url = URI.create(server.nats().server().ports().of("websocket").get(0)).resolve(path);
        WebSocket socket =
            http.newWebSocketBuilder()
                .subprotocols("mqttv3.1", "mqtt")
                .buildAsync(url, new WebSocket.Listener() {})
                .get();
        assertEquals("mqtt", socket.getSubprotocol());
        // CONNECT with a will, a publish, and one with an empty topic; frames end within packets.
        for (String frame :
            List.of("101200044d51", "54540406003c000000017700013230", "040001773130020000")) {
          socket.sendBinary(ByteBuffer.wrap(HexFormat.of().parseHex(frame)), true).get();
        }
        assertEquals(List.of("w 1 0", "w 2 0"), witness.receive(2));
        socket.abort();
      }
    }
  }

  @Test
  void shouldServeAnAccountThatComesBack(@TempDir Path store) throws Exception {
    String accounts = "accounts { %s { jetstream: on, users: [{user: a, password: a}] } }";
    try (MqttServer server = MqttServer.start(store, "", accounts.formatted("A"))) {
      server.connect(4).as("a", "a").keep(1).open("device").leave();
      server.reload("", accounts.formatted("B"));
      server.reload("", accounts.formatted("A"));
      try (MqttPeer peer = server.connect(4).as("a", "a").keep(1).openWhenServed("device")) {
        peer.subscribe("a", 1);
        peer.publish("a", "x", 1, false);
        assertEquals("a x 1", peer.receive().text());
      }
    }
  }
}
