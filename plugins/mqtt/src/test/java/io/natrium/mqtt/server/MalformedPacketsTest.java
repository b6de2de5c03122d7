package io.natrium.mqtt.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Packets that break the protocol end their connection, and nothing else. */
@Timeout(60)
@Tag("slow")
class MalformedPacketsTest {

  private static MqttServer server;

  @BeforeAll
  static void start(@TempDir Path store) {
    server = MqttServer.start(store, "", "");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @ParameterizedTest
  @CsvSource({
    "empty topic, 30, 0000",
    "topic beyond the packet, 30, 00ff61",
    "wildcard in a topic, 30, 0003612f2b",
    "NUL in a topic, 30, 0003610062",
    "surrogate in a topic, 30, 0003eda080",
    "line end in a topic, 30, 0003610d0a",
    "QoS 3, 36, 0001610001",
    "identifier 0, 32, 0001610000",
    "no filter, 82, 0001",
    "empty filter, 82, 0001000000",
    "filter without options, 82, 0001000161",
    "QoS 3 asked for, 82, 000100016103",
    "wrong flags, 80, 000100016100",
    "good-bye with a body, e0, 0000",
    "duplicate with QoS 0, 38, 000161",
    "ping with a body, c0, 00",
    "acknowledgement with a body, 40, 000100",
    "PUBREL with wrong flags, 60, 0001",
    "UNSUBSCRIBE with wrong flags, a0, 0001000161",
    "UNSUBSCRIBE without a filter, a2, 0001",
    "reserved subscription options, 82, 000100016104",
    "packet of a server, d0, ''",
    "second CONNECT, 10, 00044d5154540402003c000161",
  })
  void shouldEndTheConnection(String what, String first, String body) throws IOException {
    MqttPeer.Connect connect = new MqttPeer.Connect(server.port());
    try (MqttPeer peer = connect.open("");
        MqttPeer other = connect.open("")) {
      peer.send(Integer.parseInt(first, 16), HexFormat.of().parseHex(body));
      assertTrue(peer.isClosed(), what);
      assertTrue(other.hasNothing());
    }
  }

  /** A client that lets subjects of its own choice into the lines between servers. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "a\r\nPUB x 1",
        "a\tb",
        "*",
        "a/>",
        "$MQTT/sub/x",
        "$share/g",
        "a#",
        "a+",
        "$share//a",
        "$share/+/a"
      })
  void shouldRefuseFiltersThatNoSubjectCanStandFor(String filter) throws IOException {
    try (MqttPeer peer = new MqttPeer.Connect(server.port()).open("")) {
      assertEquals(0x80, peer.subscribe(filter, 0));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"10ffffff7f", "1080808080", "30020000", "474554202f20", "10020000"})
  void shouldEndWhoBeginsWrong(String bytes) throws IOException {
    try (MqttPeer peer = MqttPeer.raw(server.port(), HexFormat.of().parseHex(bytes))) {
      assertTrue(peer.isClosed());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "alias 0, 300700016103230000, 94",
    "alias above the maximum, 30070001610323ffff, 94",
    "alias without a topic, 3006000003230001, 82",
    "subscription identifier, 3006000161020b01, 82",
    "wildcard in a response topic, 30080001610408000123, 82",
    "content type that is no text, 300800016104030001ff, 81",
    "property twice, 30080001610401010101, 82",
    "properties beyond the packet, 300400016105, 81",
    "unknown property, 4006000100026301, 81",
    "wildcard in a topic, 300400012300, 90",
    "packet above the maximum, 3080808001, 95",
    "shared with No Local, 8210000100000a2473686172652f672f6104, 82",
    "reserved subscription options, 820700010000016140, 81",
    "AUTH, f000, 82",
    "DISCONNECT with flags, e100, 81",
  })
  void shouldTellMqtt5TheReason(String what, String packet, String reason) throws IOException {
    try (MqttPeer peer = server.connect(5).open("")) {
      peer.write(HexFormat.of().parseHex(packet));
      MqttPeer.Packet told = peer.until(MqttPeer.DISCONNECT);
      assertEquals(Integer.parseInt(reason, 16), told.at(0), what);
      assertEquals(31, told.at(2), "a reason string");
      assertNull(peer.next());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "reserved flag, 0403003c000161, ",
    "will QoS without a will, 040a003c000161, ",
    "will retain without a will, 0422003c000161, ",
    "will QoS 3, 041e003c0001610001770000, ",
    "will flag without a will, 0406003c000161, ",
    "wildcard in a will, 0406003c0001610001230000, ",
    "password without a user, 0442003c000161000170, ",
    "user without its flag, 0402003c000161000175, ",
    "identifier that is no text, 0402003c0001ff, ",
    "session without an identifier, 0400003c0000, 0002",
    "reserved flag, 0503003c00000161, 0081",
    "receive maximum 0, 0502003c03210000000161, 0082",
    "enhanced authentication, 0502003c041500016d000161, 008c",
    "wildcard in a will, 0506003c00000161000001230000, 0090",
  })
  void shouldRefuseConnect(String what, String fields, String connack) throws IOException {
    String ping = "c000";
    String packet = "10%02x00044d515454%s%s".formatted(6 + fields.length() / 2, fields, ping);
    try (MqttPeer peer = MqttPeer.raw(server.port(), HexFormat.of().parseHex(packet))) {
      if (connack != null) {
        assertEquals(connack, peer.next().hex().substring(0, 4), what);
      }
      assertNull(peer.next(), what);
    }
  }

  @Test
  void shouldLeaveOutAReasonStringThatDoesNotFit() throws IOException {
    try (MqttPeer peer = server.connect(5).maximumPacket(20).open("small")) {
      peer.send(0xf0);
      assertEquals("8200", peer.next().hex());
    }
  }

  @Test
  void shouldNotAcknowledgeAMessageThatItsHeadersMakeTooLarge() throws IOException {
    try (MqttPeer peer = server.connect(4).open("")) {
      assertNull(peer.publish("large", "x".repeat(1 << 20), 1, false));
    }
  }
}
