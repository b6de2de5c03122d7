package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.subject.AccountHash;
import io.natrium.testkit.Await;
import io.natrium.testkit.MqttPeer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What CONNECT agrees on, and how connections and sessions end. */
@Timeout(120)
@Tag("slow")
class ConnectionsTest {

  private static MqttServer server;

  @BeforeAll
  static void start(@TempDir Path store) {
    server = MqttServer.start(store, "max_keep_alive: \"2m\"", "");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void shouldAssignAnIdentifierAndAKeepAlive() throws Exception {
    try (MqttPeer peer = server.connect(5).keep(10).keepAlive(0).open("")) {
      String connack = peer.connack().hex();
      assertTrue(connack.contains("130078120024"), connack); // 120 s, and a text of 36 bytes
      String assigned =
          new String(HexFormat.of().parseHex(connack.substring(connack.length() - 72)), UTF_8);
      try (MqttPeer again = server.connect(5).keep(10).open(assigned)) {
        assertTrue(again.hasSession());
        assertFalse(again.connack().hex().contains("130078"));
      }
    }
  }

  @Test
  void shouldTakePacketsThatFollowConnectAtOnce() throws Exception {
    String connect = "100d00044d5154540400003c000170";
    String subscribe = "8206000100017001";
    String publish = "3206000170000278";
    try (MqttPeer peer =
        MqttPeer.raw(
            server.port(), HexFormat.of().parseHex(connect + subscribe + publish + "c000"))) {
      assertEquals(0x20, peer.next().kind());
      assertEquals("000101", peer.next().hex());
      assertEquals("0002", peer.until(MqttPeer.PUBACK).hex());
      assertEquals("p x 1", peer.receive().text());
      assertNotNull(peer.until(0xd0));
    }
  }

  @Test
  void shouldPublishForAClientThatDoesNotWaitForAnswers() throws Exception {
    try (MqttPeer witness = server.connect(4).open("");
        MqttPeer hasty = MqttPeer.raw(server.port(), new byte[0])) {
      witness.subscribe("h", 0);
      hasty.write(
          HexFormat.of()
              .parseHex("100c00044d5154540402003c0000" + "300400016831" + "e000" + "300400016832"));
      assertTrue(hasty.finish());
      assertEquals("h 1 0", witness.receive().text());
      assertTrue(witness.hasNothing());
    }
  }

  @Test
  void shouldCloseASilentClientAndRetainItsWill() throws Exception {
    try (MqttPeer witness = server.connect(4).keep(1).open("mourner")) {
      witness.subscribe("silent", 1);
      try (MqttPeer peer =
          server.connect(5).keepAlive(1).will("silent", "gone").retainWill().open("")) {
        assertEquals(0x8d, peer.until(MqttPeer.DISCONNECT).at(0));
      }
      assertEquals("silent gone 1", witness.receive().text());
      witness.subscribe("silent", 1);
      assertEquals("silent gone 1 retained", witness.receive().text());
    }
  }

  @Test
  void shouldDelayAWillWhileTheSessionLasts() throws Exception {
    try (MqttPeer witness = server.connect(4).open("")) {
      witness.subscribe("late", 0);
      server.connect(5).will("late", "no session", 1000).open("").cut();
      assertEquals("late no session 0", witness.receive().text());
      server.connect(5).keep(1000).will("late", "resumed", 1000).open("late").cut();
      server.connect(5).keep(1000).will("late", "clean start", 1000).open("late").cut();
      server.connect(5).open("late").leave();
      assertEquals("late clean start 0", witness.receive().text());
      server.connect(5).keep(1000).will("late", "due", 1).open("due").cut();
      assertEquals("late due 0", witness.receive().text());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0x04, 0x80})
  void shouldPublishTheWillUnlessTheDisconnectIsNormal(int reason) throws Exception {
    try (MqttPeer witness = server.connect(4).open("");
        MqttPeer peer = server.connect(5).will("asked", "x").open("")) {
      witness.subscribe("asked", 0);
      peer.send(MqttPeer.DISCONNECT, (byte) reason);
      assertEquals("asked x 0", witness.receive().text());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  void shouldPublishTheWillOfAStoredSessionThatIsTakenOver(int version) throws Exception {
    String id = "over" + version;
    try (MqttPeer witness = server.connect(4).open("");
        MqttPeer former = server.connect(version).keep(100).will(id, "x").open(id)) {
      witness.subscribe(id, 0);
      server.connect(version).keep(100).open(id).leave();
      assertTrue(former.isClosed());
      assertEquals(id + " x 0", witness.receive().text());
    }
  }

  @Test
  void shouldSlowDownClientsThatShareAnIdentifier() throws Exception {
    List<MqttPeer> twins = new ArrayList<>();
    Await.until(
        "a connection waits for a second",
        () -> {
          long begun = System.nanoTime();
          twins.add(assertDoesNotThrow(() -> server.connect(4).open("twin")));
          assertTrue(twins.size() < 20);
          return System.nanoTime() - begun >= TimeUnit.SECONDS.toNanos(1);
        });
    for (MqttPeer each : twins) {
      each.close();
    }
  }

  @Test
  void shouldResumeASessionForTheLastTimeWithExpiryZero() throws Exception {
    MqttPeer peer = server.connect(5).keep(100).open("last");
    peer.subscribe("last", 1);
    peer.leave();
    try (MqttPeer publisher = server.connect(4).open("")) {
      publisher.publish("last", "x", 1, false);
    }
    peer = server.connect(5).keep(0).open("last");
    assertEquals("last x 1", peer.receive().text());
    peer.send(
        MqttPeer.DISCONNECT,
        HexFormat.of().parseHex("00051100000064")); // too late to ask for 100 s
    assertTrue(peer.isClosed());
    try (MqttPeer again = server.connect(5).keep(100).open("last")) {
      assertFalse(again.hasSession());
    }
  }

  @Test
  void shouldExpireSessionsAndMessages() throws Exception {
    for (int version = 4; version <= 5; version++) {
      MqttPeer away = server.connect(version).keep(1000).open("away" + version);
      away.subscribe("ttl/+", 1);
      away.leave();
    }
    MqttPeer begun = server.connect(5).keep(1000).open("begun");
    begun.subscribe("begun", 2);
    // This one must not expire on its way through the store.
    begun.publish("begun", "x", 2, false, HexFormat.of().parseHex("0200000003"));
    begun.look();
    begun.cut();
    try (MqttPeer brief = server.connect(5).keep(3).open("brief")) {
      brief.publish("ttl/a", "x", 1, true, HexFormat.of().parseHex("0200000001"));
      brief.publish("ttl/b", "x", 1, true, HexFormat.of().parseHex("020000007f"));
    }
    String record = "{'last_by_subj':'$MQTT.sess." + AccountHash.of("brief") + "'}";
    Await.until(
        "the session expires",
        () -> server.ask("$JS.API.STREAM.MSG.GET.$MQTT_sess", record).has("error"));
    try (MqttPeer back = server.connect(5).keep(1000).open("begun")) {
      assertEquals("begun x 2 again", back.receive().text());
    }
    for (int version = 4; version <= 5; version++) {
      try (MqttPeer back = server.connect(version).keep(1000).open("away" + version)) {
        MqttPeer.Received queued = back.receive();
        back.subscribe("ttl/+", 1);
        MqttPeer.Received retained = back.receive();
        assertEquals("ttl/b x 1", queued.text());
        assertEquals("ttl/b x 1 retained", retained.text());
        assertTrue(version == 4 || (queued.more()[4] < 0x7f && retained.more()[4] < 0x7f));
      }
    }
  }

  @Test
  void shouldForgetUnreleasedMessagesWithTheirSession() throws Exception {
    try (MqttPeer witness = server.connect(4).open("");
        MqttPeer first = server.connect(4).keep(1).open("stale")) {
      witness.subscribe("stale", 0);
      first.send(0x34, new MqttPeer.Body().text("stale").number(1, 2).raw((byte) 'x').done());
      first.until(MqttPeer.PUBREC);
      server.connect(4).open("stale").leave();
      assertEquals(0, server.state("$MQTT_qos2in").number("messages"));
      try (MqttPeer second = server.connect(4).keep(1).open("stale")) {
        second.publish("stale", "new", 2, false);
      }
      assertEquals("stale new 0", witness.receive().text());
    }
  }

  @Test
  void shouldKeepTopicAliasesForOneConnection() throws Exception {
    try (MqttPeer peer = server.connect(5).keep(100).open("alias")) {
      peer.subscribe("alias/+", 0);
      for (String topic : List.of("alias/a", "", "alias/b", "")) {
        peer.publish(topic, "x", 0, false, HexFormat.of().parseHex("230040"));
      }
      assertEquals(
          List.of("alias/a x 0", "alias/a x 0", "alias/b x 0", "alias/b x 0"), peer.receive(4));
    }
    try (MqttPeer peer = server.connect(5).keep(100).open("alias")) {
      peer.publish("", "x", 0, false, HexFormat.of().parseHex("230040"));
      assertEquals(0x82, peer.until(MqttPeer.DISCONNECT).at(0));
    }
  }

  @Test
  void shouldAnswerEachFilterAndEachIdentifier() throws Exception {
    try (MqttPeer peer = server.connect(5).open("")) {
      peer.send(0x82, HexFormat.of().parseHex("000700" + "00016102" + "0002612300" + "00016200"));
      assertEquals("000700028f00", peer.next().hex());
      peer.send(0xa2, HexFormat.of().parseHex("000800" + "000161" + "00012b"));
      assertEquals("0008000011", peer.next().hex());
      assertEquals("0001", peer.publish("a", "nobody", 1, false).hex());
      peer.send(0x62, HexFormat.of().parseHex("0009"));
      assertEquals("000992", peer.next().hex());
      assertTrue(peer.hasNothing());
    }
  }

  @Test
  void shouldEndAClientThatExceedsTheReceiveMaximum() throws Exception {
    try (MqttPeer peer = server.connect(5).open("")) {
      for (int id = 1; id <= 1025; id++) {
        peer.send(0x34, new MqttPeer.Body().text("greedy").number(id, 2).raw((byte) 0).done());
      }
      assertEquals(0x93, peer.until(MqttPeer.DISCONNECT).at(0));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void shouldFreeAnIdentifierAfterItsExchange(int expiry) throws Exception {
    try (MqttPeer peer = server.connect(5).keep(expiry).open("")) {
      peer.subscribe("reuse/+", 0);
      for (String topic : List.of("$MQTT/refused", "reuse/1", "reuse/2")) {
        peer.send(0x34, new MqttPeer.Body().text(topic).number(7, 2).raw((byte) 0).done());
        if (peer.until(MqttPeer.PUBREC).last() != 0x87) {
          peer.send(0x62, (byte) 0, (byte) 7);
          peer.until(0x70);
          assertEquals(topic, peer.receive().topic());
        }
      }
    }
  }
}
