package io.natrium.verify.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.natrium.testkit.MqttPeer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills the packaged program while an exchange stands at each of its steps. */
@Timeout(120)
@Tag("slow")
class KilledServerTest {

  @Test
  void shouldGoOnWithEveryExchange(@TempDir Path store) throws Exception {
    assumeTrue(ServerUnderTest.isPackaged(), "this build has not made the distribution");
    Files.writeString(
        store.resolve("server.conf"),
        "listen: \"127.0.0.1:-1\", jetstream { store_dir: store }, mqtt { listen: \"127.0.0.1:-1\", js_api_timeout: \"30s\" }");
    byte[] unreleased = new MqttPeer.Body().text("a").number(9, 2).raw((byte) 'u').done();
    byte[] received;
    int sent;
    try (ServerUnderTest first = start(store);
        MqttPeer peer = connect(first);
        MqttPeer lost = at(first).will("state/lost", "off").retainWill().open("lost");
        MqttPeer back = at(first).keep(1).will("state/back", "off").retainWill().open("back")) {
      at(first).will("state/left", "off").retainWill().open("left").leave();
      at(first).open("left").leave();
      assertTrue(lost.hasNothing() && back.hasNothing());
      peer.subscribe("a", 2);
      peer.publish("a", "received", 2, false);
      received = new MqttPeer.Body().number(peer.look().id(), 2).done();
      peer.send(MqttPeer.PUBREC, received);
      peer.until(0x60);
      peer.send(0x34, unreleased);
      peer.until(MqttPeer.PUBREC);
      peer.publish("a", "sent", 1, true);
      sent = peer.look().id();
      kill(first);
    }
    try (ServerUnderTest second = start(store);
        MqttPeer peer = connect(second)) {
      assertArrayEquals(received, peer.until(0x60).body());
      assertEquals(sent, peer.receive().id());
      peer.send(0x3c, unreleased);
      peer.until(MqttPeer.PUBREC);
      peer.send(0x62, HexFormat.of().parseHex("0009"));
      peer.until(0x70);
      peer.publish("a", "last", 1, false);
      assertEquals(List.of("a u 2", "a last 1"), peer.receive(2));
      peer.subscribe("a", 1);
      assertEquals("a sent 1 retained", peer.receive().text());
      assertWills(second);
      kill(second);
    }
  }

  private static void assertWills(ServerUnderTest server) throws Exception {
    try (MqttPeer back = at(server).keep(1).open("back")) {
      back.subscribe("state/back", 0);
      assertEquals("state/back off 0 retained", back.receive().text());
      back.subscribe("state/left", 0);
      assertTrue(back.hasNothing());
      back.subscribe("state/lost", 0);
      assertTrue(back.receive().text().startsWith("state/lost off"));
    }
  }

  private static ServerUnderTest start(Path folder) throws IOException {
    return new ServerUnderTest(folder, "-XX:TieredStopAtLevel=1", List.of("-c", "server.conf"));
  }

  private static void kill(ServerUnderTest server) throws InterruptedException {
    server.close();
    server.awaitEnd();
  }

  private static MqttPeer connect(ServerUnderTest server) throws Exception {
    return at(server).keep(1).open("device");
  }

  private static MqttPeer.Connect at(ServerUnderTest server) throws Exception {
    String line = server.awaitLine("Listening for MQTT clients on ");
    server.awaitLine("Server is ready");
    return new MqttPeer.Connect(Integer.parseInt(line.substring(line.lastIndexOf(':') + 1)));
  }
}
