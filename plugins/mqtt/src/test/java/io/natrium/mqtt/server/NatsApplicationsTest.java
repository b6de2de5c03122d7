package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT clients beside streams, services, mappings, imports and Sparkplug B. */
@Timeout(120)
@Tag("slow")
class NatsApplicationsTest {

  private static MqttServer server;

  @BeforeAll
  static void start(@TempDir Path store) {
    server = MqttServer.start(store, "", "mappings { \"old.*\": \"new.$1\" }");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void shouldGiveNatsMessagesThatAStreamStoresTheQosOfTheSubscription(@TempDir Path store)
      throws Exception {
    try (MqttServer first = MqttServer.start(store, "", "")) {
      first.ask("$JS.API.STREAM.CREATE.ORDERS", "{'name':'ORDERS','subjects':['orders.>']}");
      first.ask("orders.0", "before");
      try (MqttPeer stored = first.connect(5).keep(1000).open("stored");
          MqttPeer clean = first.connect(4).open("");
          MqttPeer member = first.connect(4).open("")) {
        stored.subscribe("orders/+", 2);
        clean.subscribe("orders/+", 1);
        member.subscribe("$share/g/orders/+", 1);
        clean.publish("orders/1", "mqtt", 1, false);
        first.ask("orders.2", "nats");
        assertEquals(List.of("orders/1 mqtt 1", "orders/2 nats 2"), stored.receive(2));
        assertEquals(List.of("orders/1 mqtt 1", "orders/2 nats 1"), clean.receive(2));
        assertEquals(List.of("orders/1 mqtt 1", "orders/2 nats 1"), member.receive(2));
        stored.leave();
      }
    }
    try (MqttServer second = MqttServer.start(store, "", "")) {
      second.ask("orders.3", "away");
      try (MqttPeer back = second.connect(5).keep(1000).open("stored")) {
        assertEquals("orders/3 away 2", back.receive().text());
      }
      second.ask("$JS.API.STREAM.DELETE.ORDERS", "");
      Await.until(
          "the source is gone",
          () ->
              second
                  .ask("$JS.API.STREAM.INFO.$MQTT_msgs", "")
                  .object("config")
                  .objects("sources")
                  .isEmpty());
    }
  }

  @Test
  void shouldNoticeAStreamThatComesAfterTheSubscription() throws Exception {
    try (MqttPeer peer = server.connect(4).keep(1).open("early")) {
      peer.subscribe("later", 1);
      server.ask("$JS.API.STREAM.CREATE.LATER", "{'name':'LATER','subjects':['later']}");
      server.ask("later", "x");
      assertEquals("later x 1", peer.receive().text());
    }
  }

  @Test
  void shouldLeaveWorkQueuesToTheirWorkers() throws Exception {
    server.ask(
        "$JS.API.STREAM.CREATE.WORK",
        "{'name':'WORK','subjects':['work'],'retention':'workqueue'}");
    try (MqttPeer peer = server.connect(4).keep(1).open("onlooker")) {
      peer.subscribe("work", 1);
      server.ask("work", "x");
      assertEquals("work x 0", peer.receive().text());
      assertEquals(1, server.state("WORK").number("messages"));
    }
  }

  @Test
  void shouldBringCorrelationDataBackFromANatsService() throws Exception {
    try (MqttPeer peer = server.connect(5).open("");
        InternalClient nats = server.nats().server().client("$G")) {
      nats.subscribe(
          "time", null, request -> nats.publish(request.reply(), "noon".getBytes(UTF_8)));
      peer.subscribe("answers/+", 0);
      byte[] correlation = HexFormat.of().parseHex("090003ff002e");
      peer.publish(
          "time",
          "",
          0,
          false,
          new MqttPeer.Body().raw((byte) 8).text("answers/me").raw(correlation).done());
      MqttPeer.Received answer = peer.receive();
      assertEquals("answers/me noon 0", answer.text());
      assertArrayEquals(correlation, answer.more());
    }
  }

  @Test
  void shouldSendOnlyValidPacketsForAnyNatsMessage() throws Exception {
    try (MqttPeer peer = server.connect(5).open("");
        InternalClient nats = server.nats().server().client("$G")) {
      peer.subscribe("odd/+", 0);
      nats.publish("odd.c++", new byte[0]);
      byte[] headers = "NATS/1.0\r\nContent-Type: a\r\nContent-Type: b\r\n\r\n".getBytes(UTF_8);
      nats.publish(Message.of("odd.twice", "c#", headers, new byte[0]));
      assertArrayEquals(HexFormat.of().parseHex("03000161"), peer.receive().more());
    }
  }

  @Test
  void shouldStoreAndRetainTheMappedSubject() throws Exception {
    try (MqttPeer peer = server.connect(4).keep(1).open("mapped")) {
      peer.subscribe("new/+", 2);
      peer.publish("old/1", "x", 1, false);
      peer.publish("old/2", "x", 2, true);
      server.connect(4).will("old/3", "x").retainWill().open("").cut();
      assertEquals(List.of("new/1 x 1", "new/2 x 2", "new/3 x 1"), peer.receive(3));
      peer.subscribe("new/+", 0);
      assertEquals(List.of("new/2 x 0 retained", "new/3 x 0 retained"), peer.receive(2));
    }
  }

  @Test
  void shouldWaitForAStreamBehindAServiceImport(@TempDir Path store) throws Exception {
    String accounts =
        """
        accounts {
          CENTER { jetstream: on, exports: [{service: "site.>"}] }
          SITE { jetstream: on, users: [{user: site, password: site}]
                 imports: [{service: {account: CENTER, subject: "site.a.>"}, to: "up.>"}] }
        }
        """;
    String config = "{'name':'ALL','subjects':['site.>'],'max_msgs':1,'discard':'new'}";
    try (MqttServer own = MqttServer.start(store, "", accounts);
        InternalClient center = own.nats().server().client("CENTER");
        MqttPeer device = own.connect(5).as("site", "site").open("")) {
      center
          .request(
              "$JS.API.STREAM.CREATE.ALL",
              config.replace('\'', '"').getBytes(UTF_8),
              Duration.ofSeconds(30))
          .toCompletableFuture()
          .join();
      assertEquals(2, device.publish("up/1", "stored", 1, false).body().length);
      assertEquals(0x97, device.publish("up/1", "refused", 1, false).at(2));
    }
  }

  @Test
  void shouldDeliverImportedMessagesToAStoredSession(@TempDir Path store) throws Exception {
    String accounts =
        """
    accounts {
      A { jetstream: on, users: [{user: a, password: a}], exports: [{stream: news}] }
      B { jetstream: {max_consumers: 1}, users: [{user: b, password: b}]
          imports: [{stream: {account: A, subject: news}, prefix: a}] }
    }
    """;
    try (MqttServer own = MqttServer.start(store, "", accounts);
        MqttPeer publisher = own.connect(4).as("a", "a").open("same");
        MqttPeer subscriber = own.connect(4).as("b", "b").keep(1).open("same");
        MqttPeer surplus = own.connect(5).as("b", "b").keep(100).open("surplus")) {
      subscriber.subscribe("a/news", 1);
      assertEquals(0x97, surplus.subscribe("a/news", 1), "the account has no further consumer");
      assertEquals(0, surplus.subscribe("a/news", 0));
      publisher.publish("news", "x", 1, false);
      assertEquals("a/news x 1", subscriber.receive().text());
      assertEquals("a/news x 0", surplus.receive().text());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"spBv1.0/plant/NBIRTH/node", "spBv1.0/plant/DBIRTH/node/pump"})
  void shouldRetainSparkplugBirthsAsCertificates(String topic) throws Exception {
    String certificate = "$sparkplug/certificates/" + topic;
    try (MqttPeer node = server.connect(4).open("");
        MqttPeer host = server.connect(4).open("")) {
      host.subscribe(certificate, 0);
      node.publish(topic, "born", 0, false);
      assertEquals(certificate + " born 0 retained", host.receive().text());
      host.subscribe(topic, 0);
      host.subscribe(certificate, 0);
      assertEquals(certificate + " born 0 retained", host.receive().text());
    }
  }

  @Test
  void shouldSetTheTimeOfASparkplugDeath() throws Exception {
    String topic = "spBv1.0/plant/NDEATH/node";
    try (MqttPeer host = server.connect(4).open("")) {
      host.subscribe(topic, 0);
      server.connect(4).will(topic, "\22\1m\10\1\30\7").open("").cut();
      String packet = host.next().hex();
      assertTrue(packet.matches(".*12016d08([89a-f].){5}[0-7].1807"), packet);
      host.publish(topic, "{}", 0, false);
      assertEquals("{}", host.receive().payload());
    }
  }
}
