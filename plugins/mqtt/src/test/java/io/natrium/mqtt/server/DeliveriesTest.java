package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.subject.AccountHash;
import io.natrium.testkit.MqttPeer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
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

/** Windows, backlogs and groups: what a client gets that cannot take everything at once. */
@Timeout(120)
@Tag("slow")
class DeliveriesTest {

  private static MqttServer server;

  @BeforeAll
  static void start(@TempDir Path store) {
    server = MqttServer.start(store, "", "max_pending: 16MB");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void shouldDeliverABacklogThatIsLargerThanTheBuffers() throws Exception {
    String large = "x".repeat(1_000_000);
    MqttPeer away = server.connect(4).keep(1).open("backlog");
    away.subscribe("backlog/+", 1);
    away.leave();
    try (MqttPeer publisher = server.connect(4).open("")) {
      for (int i = 10; i < 50; i++) {
        publisher.publish("backlog/" + i, large, 1, true);
      }
    }
    try (MqttPeer back = server.connect(5).keep(100).receiveMaximum(3).open("backlog");
        MqttPeer late = server.connect(4).open("")) {
      late.subscribe("backlog/#", 0); // more than the cache of retained messages holds
      for (int i = 10; i < 50; i++) {
        assertEquals("backlog/" + i, back.receive().topic());
        assertEquals("backlog/" + i, late.receive().topic());
      }
    }
  }

  @Test
  void shouldHaveMoreSessionsThanAStreamHasConsumersByDefault() throws Exception {
    List<MqttPeer> devices = new ArrayList<>();
    for (int i = 0; i < 1100; i++) {
      byte[] connect =
          new MqttPeer.Body()
              .raw(HexFormat.of().parseHex("101000044d5154540400003c"))
              .text("%04d".formatted(i))
              .raw(HexFormat.of().parseHex("8206000100016601"))
              .done();
      devices.add(MqttPeer.raw(server.port(), connect));
      if (devices.size() == 100) {
        for (MqttPeer each : devices) {
          assertEquals(1, each.until(MqttPeer.SUBACK).last());
          each.close();
        }
        devices.clear();
      }
    }
  }

  @Test
  void shouldFreeTheWindowInAnyOrder() throws Exception {
    try (MqttPeer peer = server.connect(5).keep(100).receiveMaximum(2).open("order")) {
      peer.subscribe("order", 2);
      for (int i = 0; i < 4; i++) {
        peer.publish("order", "" + i, i == 0 ? 2 : 1, false);
      }
      int refused = peer.look().id();
      assertEquals("order 1 1", peer.receive().text());
      assertEquals("order 2 1", peer.look().text());
      assertTrue(peer.hasNothing());
      peer.send(MqttPeer.PUBREC, new MqttPeer.Body().number(refused, 2).raw((byte) 0x80).done());
      assertEquals("order 3 1", peer.look().text());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void shouldDropWhatIsTooLargeForTheClient(int expiry) throws Exception {
    try (MqttPeer peer = server.connect(5).keep(expiry).maximumPacket(100).open("")) {
      peer.subscribe("size", 1);
      peer.publish("size", "x".repeat(100), 1, false);
      peer.publish("size", "next", 1, false);
      assertEquals("size next 1", peer.receive().text());
    }
  }

  @Test
  void shouldGiveAGroupsMessageToAMemberThatCanTakeIt() throws Exception {
    try (MqttPeer small = server.connect(5).maximumPacket(100).open("");
        MqttPeer large = server.connect(4).open("")) {
      small.publish("jobs", "retained", 1, true);
      small.subscribe("$share/g/jobs", 1);
      large.subscribe("$share/g/jobs", 1);
      for (int i = 0; i < 8; i++) {
        small.publish("jobs", "x".repeat(100), 1, false);
      }
      for (int i = 0; i < 8; i++) {
        assertEquals(100, large.look().payload().length());
      }
      assertTrue(small.hasNothing());
    }
  }

  @Test
  void shouldKeepAGroupsMessagesWhileItsMembersAreAway() throws Exception {
    try (MqttPeer watcher = server.connect(5).open("")) {
      watcher.subscribe("#", 0x20); // its interest in every subject makes it no member
      MqttPeer member = server.connect(4).keep(1).open("member");
      member.subscribe("$share/g/waiting", 1);
      member.leave();
      watcher.publish("waiting", "x", 1, false);
      try (MqttPeer other = server.connect(4).open("")) {
        other.subscribe("$share/g/waiting", 1);
        assertEquals("waiting x 1", other.receive().text());
      }
      assertEquals("waiting x 0", watcher.receive().text());
      assertTrue(watcher.hasNothing(), "the answers of JetStream are not for it");
    }
  }

  @Test
  void shouldRewindTheConsumerWhenADeliveryIsMissing() throws Exception {
    try (MqttPeer peer = server.connect(5).keep(100).open("gap");
        InternalClient nats = server.nats().server().client("$G")) {
      peer.subscribe("gap", 1);
      String name = keyOf("gap");
      peer.publish("gap", "1", 1, false);
      assertEquals("gap 1 1", peer.look().text());
      String ahead = "$JS.ACK.$MQTT_msgs." + name + ".1.999999.3." + Long.MAX_VALUE + ".0";
      byte[] headers = "NATS/1.0\r\nNmqtt-Pub:1\r\n\r\n".getBytes(UTF_8);
      MessagePublisher stream = nats.publisher();
      stream.publish(
          ("$MQTT.sub." + name).getBytes(UTF_8),
          Message.of("$MQTT.msgs.gap", ahead, headers, new byte[1]));
      stream.flush();
      peer.publish("gap", "2", 1, false);
      assertEquals("gap 2 1", peer.look().text());
    }
  }

  @Test
  void shouldRetainTheLastOfManyQuickPublishes() throws Exception {
    try (MqttPeer peer = server.connect(4).open("")) {
      for (int i = 0; i < 2000; i++) {
        peer.publish("quick", "" + i, 0, true);
      }
      peer.subscribe("quick/#", 1);
      assertEquals("quick 1999 0 retained", peer.receive().text());
      peer.publish("quick", "", 1, true);
      assertEquals("quick  1", peer.receive().text());
      peer.subscribe("quick/#", 1);
      assertTrue(peer.hasNothing());
    }
  }

  private static String keyOf(String clientId) {
    String last = "{'last_by_subj':'$MQTT.sess." + AccountHash.of(clientId) + "'}";
    String data =
        server.ask("$JS.API.STREAM.MSG.GET.$MQTT_sess", last).object("message").text("data");
    return JsonObject.read(new String(Base64.getDecoder().decode(data), UTF_8)).text("key");
  }
}
