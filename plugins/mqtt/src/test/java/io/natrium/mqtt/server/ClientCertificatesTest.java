package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.testkit.Certificates;
import io.natrium.testkit.MqttPeer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each listener judges certificates by its own block {@code tls} (MQTT-11, MQTT-19, RLD-09). */
@Timeout(60)
@Tag("slow")
class ClientCertificatesTest {
  private static final String USERS =
      "authorization { timeout: 30, users: [{user: 'CN=natrium-client'}, {user: other, password: p}] }\n";

  @TempDir private Path store;

  @BeforeEach
  void install() throws Exception {
    Certificates.install("server", store);
    Files.write(store.resolve("ca.pem"), Certificates.bytes("ca-cert.pem"));
  }

  private String mapping(String more) {
    return "tls { cert_file: '%1$s/cert.pem', key_file: '%1$s/key.pem', ca_file: '%1$s/ca.pem'"
            .formatted(store)
        + ", timeout: 30, verify_and_map: true"
        + more
        + " }";
  }

  @Test
  void shouldKnowADeviceByItsCertificateWhileThatIsAllowed() throws Exception {
    try (MqttServer server = MqttServer.start(store, mapping(""), USERS)) {
      MqttPeer.Connect connect =
          server.connect(5).over(Certificates.withClientCertificate().getSocketFactory());
      try (MqttPeer device = connect.open("device");
          MqttPeer other = connect.as("other", "p").open("other")) {
        assertEquals(0, device.connack().at(1));
        assertEquals(0x87, other.connack().at(1));
        server.reload(mapping(", pinned_certs: ['" + "a".repeat(64) + "']"), USERS);
        assertEquals(0x87, device.until(MqttPeer.DISCONNECT).at(0));
      }
    }
  }

  @Test
  void shouldMapAtTheWebSocketListenerAlone() throws Exception {
    String websocket =
        "websocket { listen: '127.0.0.1:-1', handshake_timeout: '30s', " + mapping("") + " }";
    try (MqttServer server = MqttServer.start(store, "", USERS + websocket);
        MqttPeer witness = server.connect(4).as("other", "p").open("")) {
      witness.subscribe("w", 0);
      int port = URI.create(server.nats().server().ports().of("websocket").get(0)).getPort();
      WebSocket socket =
          HttpClient.newBuilder()
              .sslContext(Certificates.withClientCertificate())
              .build()
              .newWebSocketBuilder()
              .buildAsync(URI.create("wss://localhost:" + port), new WebSocket.Listener() {})
              .get();
      socket.sendBinary(ByteBuffer.wrap("CONNECT {}\r\nPUB w 1\r\nx\r\n".getBytes(UTF_8)), true);
      assertEquals("w x 0", witness.receive().text());
      socket.abort();
    }
  }
}
