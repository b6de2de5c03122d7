package io.natrium.mqtt.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.Bystander;
import io.natrium.testkit.MqttPeer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Only JetStream's own answers count, whoever else replies. */
@Timeout(60)
@Tag("slow")
class OtherRepliesTest {
  @TempDir private Path store;

  @Test
  void shouldKeepSessionsAndMessagesBesideASubscriberThatAnswersEverything() throws Exception {
    try (MqttServer server = MqttServer.start(store, "", "");
        InternalClient other = server.nats().server().client("$G")) {
      Bystander.answer(other, ">");
      try (MqttPeer reader = server.connect(4).keep(1).open("reader")) {
        assertEquals(2, reader.subscribe("a", 2));
        reader.leave();
      }
      try (MqttPeer writer = server.connect(4).keep(1).open("writer")) {
        writer.publish("a", "one", 1, false);
        writer.publish("a", "two", 2, false);
        writer.publish("b", "kept", 1, true);
      }
      try (MqttPeer reader = server.connect(4).keep(1).open("reader")) {
        assertEquals("a one 1", reader.receive().text());
        assertEquals("a two 2", reader.receive().text());
        reader.subscribe("b", 0);
        assertTrue(reader.receive().text().startsWith("b kept 0"));
      }
    }
  }
}
