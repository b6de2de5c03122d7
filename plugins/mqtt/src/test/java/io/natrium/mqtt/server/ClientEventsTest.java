package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.MqttPeer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the system account hears of MQTT clients. */
@Timeout(60)
@Tag("slow")
class ClientEventsTest {

  private static final String ACCOUNTS =
      """
      accounts { PLANT { jetstream: on, users: [{user: device, password: p}] }, SYS {} }
      system_account: SYS
      """;

  @Test
  void shouldNameTheClientIdentifier(@TempDir Path store) throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    try (MqttServer server = MqttServer.start(store, "", ACCOUNTS);
        InternalClient system = server.nats().server().client("SYS")) {
      for (String kind : List.of("CONNECT", "DISCONNECT")) {
        system.subscribe(
            "$SYS.ACCOUNT.PLANT." + kind,
            null,
            event -> events.add(new String(event.payload(), UTF_8)));
      }
      new MqttPeer.Connect(server.port()).as("device", "p").open("pump7").close();
      for (int i = 0; i < 2; i++) {
        assertEquals("pump7", JsonObject.read(events.take()).object("client").text("client_id"));
      }
    }
  }
}
