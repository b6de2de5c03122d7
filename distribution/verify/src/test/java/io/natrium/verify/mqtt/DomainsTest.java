package io.natrium.verify.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.InternalClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** MQTT where JetStream has a domain (MQTT-12). */
@Timeout(60)
class DomainsTest {
  @TempDir private Path store;

  private MqttServer start(String domain, String block) {
    return MqttServer.start(
        store, block, "jetstream { store_dir: \"%s\", domain: %s }".formatted(store, domain));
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
