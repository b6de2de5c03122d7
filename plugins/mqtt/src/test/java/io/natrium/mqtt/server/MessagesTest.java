package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages between MQTT clients of both versions, and between them and NATS. */
@Timeout(60)
class MessagesTest {

  private static final int NO_LOCAL = 4;
  private static final int AS_PUBLISHED = 8;
  private static final int ONLY_IF_NEW = 0x10;
  private static final int NEVER = 0x20;

  private static MqttServer server;

  @BeforeAll
  static void start(@TempDir Path store) {
    server = MqttServer.start(store, "", "");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static MqttPeer open(int version, String id) throws IOException {
    return new MqttPeer.Connect(server.port()).version(version).open(id);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  void shouldDeliverWithTheLowerQos(int version) throws IOException {
    try (MqttPeer publisher = open(version, "p");
        MqttPeer subscriber = open(version, "s")) {
      for (int granted = 0; granted <= 2; granted++) {
        String topic = "qos" + version + "/" + granted;
        assertEquals(granted, subscriber.subscribe(topic, granted));
        for (int published = 0; published <= 2; published++) {
          publisher.publish(topic, "x", published, false);
          String expected = topic + " x " + Math.min(granted, published);
          assertEquals(expected, subscriber.receive().text());
        }
      }
      assertTrue(subscriber.hasNothing());
    }
  }

  @Test
  void shouldExchangeMessagesWithNats() throws Exception {
    try (MqttPeer peer = open(5, "peer");
        InternalClient nats = server.nats().server().client("$G")) {
      BlockingQueue<Message> got = new LinkedBlockingQueue<>();
      nats.subscribe("to.nats.>", null, Runnable::run, message -> got.add(message.copy()));
      byte[] properties =
          new MqttPeer.Body()
              .raw((byte) 8)
              .text("answers/here")
              .raw((byte) 0x26)
              .text("Color")
              .text("red")
              .done();
      peer.publish("to/nats/a.b", "hello", 1, false, properties);
      Message message = got.poll(10, TimeUnit.SECONDS);
      assertEquals("to.nats.a//b", message.subject());
      assertEquals("answers.here", message.reply());
      assertTrue(new String(message.headers(), UTF_8).contains("\r\nColor:red\r\n"));

      peer.subscribe("from/+", 1);
      byte[] headers = "NATS/1.0\r\nColor: blue\r\n\r\n".getBytes(UTF_8);
      nats.publish(Message.of("from.nats", "_INBOX.1", headers, "hi".getBytes(UTF_8)));
      MqttPeer.Received received = peer.receive();
      assertEquals("from/nats hi 0", received.text());
      byte[] expected =
          new MqttPeer.Body()
              .raw((byte) 0x26)
              .text("Color")
              .text("blue")
              .raw((byte) 8)
              .text("_INBOX/1")
              .done();
      assertArrayEquals(expected, received.more());
    }
  }

  @Test
  void shouldAnswerRequestsOfNats() throws Exception {
    try (MqttPeer peer = open(5, "responder");
        InternalClient nats = server.nats().server().client("$G")) {
      peer.subscribe("service", 0);
      var answer =
          nats.request("service", "2+2".getBytes(UTF_8), Duration.ofSeconds(20))
              .toCompletableFuture();
      byte[] more = peer.receive().more();
      String topic = new String(more, 3, more.length - 3, UTF_8);
      peer.publish(topic, "4", 0, false);
      assertEquals("4", new String(answer.get().payload(), UTF_8));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  void shouldDeliverOnceForOverlappingFilters(int version) throws IOException {
    try (MqttPeer publisher = open(version, "op");
        MqttPeer subscriber = open(version, "os")) {
      String root = "overlap" + version;
      subscriber.subscribe(root + "/#", 1);
      subscriber.subscribe(root + "/+", 2);
      subscriber.subscribe(root + "/x", 0);
      publisher.publish(root + "/x", "one", 2, false);
      publisher.publish(root, "parent", 2, false);
      assertEquals(List.of(root + "/x one 2", root + " parent 1"), subscriber.receive(2));
      subscriber.unsubscribe(root + "/+");
      publisher.publish(root + "/x", "two", 2, false);
      assertEquals(root + "/x two 1", subscriber.receive().text());
      assertTrue(subscriber.hasNothing());
    }
  }

  @Test
  void shouldNameAllSubscriptionsOfAMessage() throws IOException {
    try (MqttPeer peer = open(5, "identifiers")) {
      peer.subscribe("ids/#", 0, new byte[] {11, 7});
      peer.subscribe("ids/a", 0, new byte[] {11, 8});
      peer.publish("ids/a", "x", 0, false);
      byte[] more = peer.receive().more();
      assertEquals(Set.of((byte) 7, (byte) 8), Set.of(more[1], more[3]));
    }
  }

  @Test
  void shouldHideSystemTopicsFromOpenFilters() throws IOException {
    try (MqttPeer peer = open(4, "system")) {
      peer.subscribe("+/system", 0);
      peer.subscribe("$any/system", 0);
      peer.publish("$any/system", "x", 0, false);
      assertEquals("$any/system x 0", peer.receive().text());
      assertTrue(peer.hasNothing());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  void shouldKeepTheLastRetainedMessage(int version) throws IOException {
    try (MqttPeer publisher = open(version, "rp");
        MqttPeer subscriber = open(version, "rs")) {
      String root = "retained" + version;
      publisher.publish(root + "/a", "old", 1, true);
      publisher.publish(root + "/a", "new", 1, true);
      publisher.publish(root + "/gone", "x", 1, true);
      publisher.publish(root + "/gone", "", 1, true);
      subscriber.subscribe(root + "/#", 1);
      assertEquals(root + "/a new 1 retained", subscriber.receive().text());
      publisher.publish(root + "/a", "live", 1, true);
      assertEquals(root + "/a live 1", subscriber.receive().text());
      assertTrue(subscriber.hasNothing());
    }
  }

  @Test
  void shouldFollowTheOptionsOfSubscriptions() throws IOException {
    try (MqttPeer peer = open(5, "options");
        MqttPeer other = open(5, "others")) {
      other.publish("options/r", "r", 1, true);
      peer.subscribe("options/r", NEVER);
      peer.subscribe("options/r", ONLY_IF_NEW);
      assertTrue(peer.hasNothing());
      peer.unsubscribe("options/r");
      peer.subscribe("options/r", ONLY_IF_NEW);
      assertEquals("options/r r 0 retained", peer.receive().text());

      peer.subscribe("options/local", 1 | NO_LOCAL);
      peer.publish("options/local", "own", 1, false);
      other.publish("options/local", "other", 1, false);
      assertEquals("options/local other 1", peer.receive().text());

      peer.subscribe("options/flag", AS_PUBLISHED);
      other.publish("options/flag", "x", 0, true);
      assertEquals("options/flag x 0 retained", peer.receive().text());
    }
  }

  @Test
  void shouldNotSendBackWhatABridgeHasSent() throws IOException {
    int bridge = 0x84;
    try (MqttPeer peer = open(4, "bridged");
        MqttPeer other = open(bridge, "other.broker.1")) {
      other.subscribe("bridge/#", 1);
      other.publish("bridge/a", "its own", 1, false);
      peer.publish("bridge/a", "ours", 1, true);
      assertEquals("bridge/a ours 1 retained", other.receive().text());
      assertTrue(other.hasNothing());
    }
  }

  @Test
  void shouldCarryPropertiesUnchanged() throws IOException {
    try (MqttPeer publisher = open(5, "props");
        MqttPeer subscriber = open(5, "propss")) {
      subscriber.subscribe("properties", 1);
      MqttPeer.Body body = new MqttPeer.Body().raw((byte) 1, (byte) 1).raw((byte) 3).text("text/x");
      body.raw((byte) 8).text("to/me").raw((byte) 9).data(new byte[] {0, -1, 13});
      for (String name : List.of("b", "a", "b", "a b", "ü", "Nats-X", "")) {
        body.raw((byte) 0x26).text(name).text(" v\r");
      }
      publisher.publish("properties", "x", 1, false, body.done());
      assertArrayEquals(body.done(), subscriber.receive().more());
    }
  }

  @Test
  void shouldWaitForAcknowledgementsOfAClient() throws IOException {
    MqttPeer.Connect connect = new MqttPeer.Connect(server.port()).version(5);
    try (MqttPeer publisher = open(4, "wp");
        MqttPeer subscriber = connect.receiveMaximum(2).open("ws")) {
      subscriber.subscribe("window", 1);
      for (int i = 0; i < 4; i++) {
        publisher.publish("window", "" + i, 1, false);
      }
      MqttPeer.Received first = subscriber.look();
      subscriber.look();
      assertTrue(subscriber.hasNothing());
      subscriber.acknowledge(first);
      assertEquals("window 2 1", subscriber.look().text());
      assertTrue(subscriber.hasNothing());
    }
  }
}
