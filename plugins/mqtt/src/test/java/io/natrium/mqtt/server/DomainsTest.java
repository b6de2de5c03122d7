package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.subject.Subjects;
import io.natrium.testkit.MqttPeer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT where JetStream has a domain (MQTT-12). */
@Timeout(60)
@Tag("slow")
class DomainsTest {
  @TempDir private Path store;

  private MqttServer start(String domain, String block) {
    return MqttServer.start(
        store, block, "jetstream { store_dir: '%s', domain: %s }".formatted(store, domain));
  }

  @Test
  void shouldFindSessionsHoweverTheDomainIsNamed() throws Exception {
    try (MqttServer server = start("hub", "")) {
      server.connect(4).keep(1).open("device").leave();
      assertEquals(
          List.of("$MQTT.sess.hub.>"),
          server.ask("$JS.API.STREAM.INFO.$MQTT_sess", "").object("config").texts("subjects"));
    }
    try (MqttServer server = start("renamed", "js_domain: renamed");
        MqttPeer device = server.connect(4).keep(1).open("device")) {
      assertTrue(device.hasSession());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldStoreQos2PublishesOfANatsServerLeafNode(boolean ofEarlierRelease) throws Exception {
    try (MqttServer server = start("hub", "")) {
      if (ofEarlierRelease) {
        server.ask(
            "$JS.API.STREAM.CREATE.$MQTT_qos2in",
            "{'name':'$MQTT_qos2in','subjects':['$MQTT.qos2.in.hub.>']}");
      }
      try (MqttPeer device = server.connect(4).keep(1).open("device")) {
        device.subscribe("a", 2);
        device.publish("a", "x", 2, false);
        assertEquals("a x 2", device.receive().text());
      }
      assertEquals(2, server.ask("$MQTT.qos2.in.meter.7", "x").number("seq"));
      List<String> subjects =
          server.ask("$JS.API.STREAM.INFO.$MQTT_qos2in", "").object("config").texts("subjects");
      assertEquals("$MQTT.qos2.in.hub.", subjects.get(0).replace(">", ""), "prefix of any release");
      assertTrue(
          subjects.stream().noneMatch(each -> Subjects.overlap(each, "$MQTT.qos2.in.site.key.7")));
    }
  }

  @Test
  void shouldIgnoreAcknowledgementsOfOtherDomains() throws Exception {
    byte[] foreign = "{\"stream\":\"$MQTT_sess\",\"domain\":\"hub\",\"seq\":99}".getBytes(UTF_8);
    try (MqttServer server = start("leaf", "");
        InternalClient hub = server.nats().server().client("$G")) {
      hub.subscribe("$MQTT.sess.>", null, record -> hub.publish(record.reply(), foreign));
      try (MqttPeer device = server.connect(4).keep(1).open("device")) {
        assertEquals(2, device.subscribe("a", 2));
        device.publish("a", "x", 2, false);
        assertEquals("a x 2", device.receive().text());
      }
    }
  }
}
