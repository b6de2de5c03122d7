package io.natrium.verify.config;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.config.ConfigRejectedException;
import io.natrium.tcp.TcpPlugin;
import io.natrium.websocket.WebsocketPlugin;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A test of the configuration reads the certificates that a start would need. */
@Timeout(60)
@Tag("slow")
class TestedCertificatesTest {

  @TempDir Path folder;

  @BeforeEach
  void copyCertificates() throws IOException {
    for (String file : new String[] {"ec-cert.pem", "ec-key.pem", "server-key.pem"}) {
      try (InputStream in = TestedCertificatesTest.class.getResourceAsStream("/tls/" + file)) {
        Files.copy(in, folder.resolve(file));
      }
    }
  }

  private String tls(String certificate, String key, String more) {
    return "tls { cert_file: '%s', key_file: '%s'%s }"
        .formatted(folder.resolve(certificate), folder.resolve(key), more);
  }

  private static void test(String config) {
    NatsServer.builder()
        .configText(config)
        .plugin("tcp", new TcpPlugin())
        .plugin("websocket", new WebsocketPlugin())
        .test();
  }

  private static void assertRefused(String tls, String reason) {
    for (String config :
        new String[] {"port: -1\n" + tls, "port: -1\nwebsocket { port: -1, " + tls + " }"}) {
      String message = assertThrows(ConfigRejectedException.class, () -> test(config)).getMessage();
      assertTrue(message.contains(reason), message);
      assertTrue(message.startsWith("configuration:2:1: "), message);
    }
  }

  @Test
  void shouldTakeThoseThatFit() {
    String tls = tls("ec-cert.pem", "ec-key.pem", "");
    assertDoesNotThrow(() -> test("port: -1\n" + tls + "\nwebsocket { port: -1, " + tls + " }"));
  }

  @Test
  void shouldKnowThatRoutesAlwaysVerify() {
    String tls = tls("ec-cert.pem", "ec-key.pem", ", ocsp_peer: true");
    NatsServer.Builder server =
        NatsServer.builder()
            .configText("port: -1\ncluster { name: a, port: -1, " + tls + " }")
            .plugin("tcp", new TcpPlugin())
            .plugin("cluster", new ClusterPlugin());
    assertDoesNotThrow(server::test);
  }

  @Test
  void shouldRefuseThoseThatAreMissing() {
    assertRefused(tls("none.pem", "ec-key.pem", ""), "none.pem does not exist");
    assertRefused(
        tls("ec-cert.pem", "ec-key.pem", ", verify: true, ca_file: \"/none/ca.pem\""),
        "/none/ca.pem does not exist");
  }

  @Test
  void shouldRefuseTheKeyOfAnotherCertificate() {
    assertRefused(tls("ec-cert.pem", "server-key.pem", ""), "does not belong to the certificate");
  }
}
