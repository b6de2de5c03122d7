package io.natrium.mqtt.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.testkit.Await;
import io.natrium.testkit.LogLines;
import io.natrium.testkit.MqttPeer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages as devices send them, beside the streams and NATS clients of their account. */
@Timeout(60)
@Tag("slow")
class DeviceTrafficTest {

  private static MqttServer server;

  @BeforeAll
  static void start(@TempDir Path store) {
    server = MqttServer.start(store, "", "");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void shouldGiveWildcardSubscribersEachMessageOnce() throws IOException {
    server.ask("$JS.API.STREAM.CREATE.HISTORY", "{'name':'HISTORY','subjects':['tele.>']}");
    try (MqttPeer all = server.connect(4).open("");
        MqttPeer stored = server.connect(4).keep(1).open("once");
        RawClient nats = server.nats().connect()) {
      all.subscribe("#", 2);
      nats.subscribe(">", "1");
      nats.flush();
      stored.subscribe("tele/#", 1);
      server.ask("$JS.API.STREAM.CREATE.COPY", "{'name':'COPY','sources':[{'name':'HISTORY'}]}");
      stored.publish("tele/plug", "mqtt", 1, false);
      nats.publish("tele.plug", "nats");
      assertEquals(List.of("tele/plug mqtt 1", "tele/plug nats 1"), stored.receive(2));
      Await.until("the copy has both", () -> server.state("COPY").number("messages") == 2);
      assertEquals(List.of("tele/plug mqtt 1", "tele/plug nats 2"), all.receive(2));
      assertTrue(all.hasNothing());
      // As with nats-server, the deliveries to a user's own source are visible.
      assertEquals(
          4, nats.flush().stream().filter(each -> each.subject().equals("tele.plug")).count());
    }
  }

  @Test
  void shouldGiveAStoredSessionWhatAStreamRepublishes() throws IOException {
    server.ask(
        "$JS.API.STREAM.CREATE.RAW",
        "{'name':'RAW','subjects':['raw.>'],'republish':{'src':'raw.>','dest':'ui.>'}}");
    server.ask("$JS.API.STREAM.CREATE.KEPT", "{'name':'KEPT','subjects':['ui.kept']}");
    try (MqttPeer panel = server.connect(4).keep(1).open("republished");
        MqttPeer device = server.connect(4).open("")) {
      panel.subscribe("ui/#", 1);
      device.publish("raw/kept", "1", 1, false);
      assertEquals("ui/kept 1 1", panel.receive().text());
      device.publish("raw/x", "2", 1, false);
      assertEquals("ui/x 2 1", panel.receive().text());
      assertTrue(panel.hasNothing());
    }
  }

  @Test
  void shouldGiveAStoredSessionWhatANatsClientPassesOn() throws IOException {
    try (MqttPeer panel = server.connect(4).keep(1).open("passed");
        RawClient relay = server.nats().open()) {
      relay.handshake("{\"headers\":true,\"verbose\":false}");
      panel.subscribe("passed/x", 1);
      String headers = "NATS/1.0\r\nNmqtt-Pub:1\r\n\r\n";
      relay.send(
          "HPUB passed.x %d %d\r\n%sx\r\n"
              .formatted(headers.length(), headers.length() + 1, headers)
              .repeat(3));
      assertEquals(List.of("passed/x x 0", "passed/x x 0", "passed/x x 0"), panel.receive(3));
    }
  }

  @Test
  void shouldCarryTopicsWithBlanks() throws IOException {
    String topic = "zigbee/Living Room";
    try (MqttPeer bridge = server.connect(4).open("");
        RawClient nats = server.nats().connect()) {
      MqttPeer away = server.connect(4).keep(1).open("blank");
      assertEquals(2, away.subscribe(topic, 2));
      away.leave();
      nats.subscribe("zigbee.*", "1");
      nats.flush();
      bridge.publish(topic, "on", 2, true);
      assertEquals("zigbee.Living/%20Room", nats.message().subject());
      try (MqttPeer back = server.connect(4).keep(1).open("blank")) {
        assertEquals(topic + " on 2", back.receive().text());
      }
      bridge.subscribe("zigbee/+", 0);
      assertEquals(topic + " on 0 retained", bridge.receive().text());
      nats.publish("zigbee.Living/%20Room", "off");
      assertEquals(topic + " off 0", bridge.receive().text());
      bridge.publish(topic, "", 1, true);
    }
  }

  @ParameterizedTest
  @ValueSource(bytes = {0, 1})
  void shouldKeepThePayloadFormatIndicator(byte value) throws IOException {
    try (MqttPeer client = server.connect(5).open("")) {
      client.subscribe("format", 0);
      client.publish("format", "x", 0, false, new byte[] {1, value});
      assertArrayEquals(new byte[] {1, value}, client.receive().more());
    }
  }

  @Test
  void shouldNameTheDeviceAndTheTopicInTheLog(@TempDir Path folder) throws IOException {
    try (LogLines log = new LogLines(folder);
        MqttPeer device = server.connect(4).open("pump\n7")) {
      device.subscribe("a#", 0);
      device.publish("$NRG/x", "", 0, false);
      device.publish("a/+/\n", "", 0, false);
      assertTrue(device.isClosed());
      log.await(" - \"pump\\n7\" - unable to subscribe to \"a#\"");
      log.await(" - \"pump\\n7\" - Publish Violation");
      log.await(" - \"pump\\n7\" - the topic \"a/+/\\n\"");
      assertEquals(
          3,
          log.lines().stream()
              .filter(line -> line.matches(".* - mid:[1-9]\\d* - \"pump.*"))
              .count());
    }
  }
}
