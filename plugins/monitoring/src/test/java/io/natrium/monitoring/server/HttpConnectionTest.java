package io.natrium.monitoring.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.config.Overlay;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.spi.config.TextFile;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.Certificates;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import io.natrium.testkit.Task;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What peers may do to the monitoring port, and how it does without harm to clients. */
@Timeout(60)
@Tag("slow")
class HttpConnectionTest {

  private static final String HTTP = "port: -1\nhttp: \"127.0.0.1:-1\"\n";

  private static EmbeddedServer start(String config) {
    return EmbeddedServer.start(
        config, builder -> builder.plugin("monitoring", new MonitoringPlugin()));
  }

  private static URI url(NatsServer server) {
    return URI.create(server.ports().of("monitoring").get(0));
  }

  private static Socket open(EmbeddedServer server) throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), url(server.server()).getPort());
  }

  /** All that the server sends until it closes. */
  private static String exchange(EmbeddedServer server, String request) throws IOException {
    try (Socket socket = open(server)) {
      socket.getOutputStream().write(request.getBytes(UTF_8));
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void shouldAnswerRequestsOneAfterAnotherAndAfterTheLastByte() throws IOException {
    try (EmbeddedServer server = start(HTTP)) {
      String answers =
          exchange(
              server,
              "GET /ipqueuesz?queues=none HTTP/1.1\r\n"
                  + "Host: a\r\n\r\n"
                  + "HEAD /varz HTTP/1.1\r\n"
                  + "Host: a\r\n\r\n"
                  + "POST /healthz HTTP/1.1\r\n"
                  + "Host: a\r\n"
                  + "Content-Length: 3\r\n"
                  + "Connection: close\r\n\r\n"
                  + "abc");
      String[] parts = answers.split("HTTP/1.1 200 OK\r\n", -1);
      assertEquals(4, parts.length, answers);
      assertTrue(parts[1].endsWith("\r\n\r\n{}"), answers);
      assertTrue(parts[2].endsWith("\r\n\r\n"), answers);
      assertTrue(parts[3].endsWith("\r\n\r\n{\"status\":\"ok\"}"), answers);
    }
  }

  @Test
  void shouldRefuseLargeHeadersAndWhatIsNoHttp() throws IOException {
    try (EmbeddedServer server = start(HTTP)) {
      String large = "GET /varz HTTP/1.1\r\nA: " + "x".repeat(100_000) + "\r\n\r\n";
      assertTrue(answerTo(server, large).startsWith("HTTP/1.1 431 "));
      assertTrue(answerTo(server, "nonsense\r\n\r\n").startsWith("HTTP/1.1 400 "));
    }
  }

  /** The first line; the server may close while the rest of the request is on its way. */
  private static String answerTo(EmbeddedServer server, String request) throws IOException {
    try (Socket socket = open(server)) {
      try {
        socket.getOutputStream().write(request.getBytes(UTF_8));
      } catch (SocketException expected) {
        // The answer has come before the reset.
      }
      return new String(socket.getInputStream().readNBytes(20), UTF_8);
    }
  }

  @Test
  void shouldCloseTheLongestIdleConnectionForANewOne() throws Exception {
    List<Socket> idle = new ArrayList<>();
    try (EmbeddedServer server = start(HTTP)) {
      idle.add(open(server));
      idle.get(0).getOutputStream().write("GET /livez HTTP/1.1\r\n\r\n".getBytes(UTF_8));
      assertEquals('H', idle.get(0).getInputStream().read());
      for (int i = 0; i < 300; i++) {
        idle.add(open(server));
      }
      // The first one is idle only once its loop has noted the end of the answer.
      Task<byte[]> rest = Task.of(idle.get(0).getInputStream()::readAllBytes);
      Await.until(
          "the first one is closed",
          () -> {
            idle.add(assertDoesNotThrow(() -> open(server)));
            return rest.isDone();
          });
      assertTrue(new String(rest.join(), UTF_8).endsWith("}"));
      assertTrue(exchange(server, "GET /healthz HTTP/1.0\r\n\r\n").startsWith("HTTP/1.1 200"));
      try (RawClient client = server.connect()) {
        assertEquals(1, server.statistics().totalConnections());
      }
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  @Test
  void shouldRedirectUncleanPathsWithinTheServerAndShowNothingWithoutALogin() throws IOException {
    Map<String, String> locations =
        Map.of(
            "//varz",
            "/varz",
            "//",
            "/",
            "/.//jsz?acc=a//../%20",
            "/jsz?acc=a//../%20",
            "/varz//",
            "/varz/",
            "/livez/../../varz/.",
            "/varz",
            "/healthz/../dashboard//app.js",
            "/dashboard/app.js",
            "//\\localhost/é",
            "/%5Clocalhost/%C3%A9",
            "//%2Fvarz",
            "/%2Fvarz",
            "http://localhost//varz",
            "/varz");
    try (EmbeddedServer server = start(HTTP + "monitoring { token: guest }\n")) {
      String end = " HTTP/1.0\r\n\r\n";
      for (Map.Entry<String, String> each : locations.entrySet()) {
        String answer = exchange(server, "GET " + each.getKey() + end);
        assertTrue(answer.startsWith("HTTP/1.1 307 "), answer);
        assertTrue(answer.contains("\r\nLocation: " + each.getValue() + "\r\n"), answer);
        assertTrue(exchange(server, "GET " + each.getValue() + end).startsWith("HTTP/1.1 401 "));
      }
      for (String path :
          List.of("/healthz/%2e%2e/varz", "/livez%2F..%2Fvarz", "http://localhost/varz")) {
        assertTrue(exchange(server, "GET " + path + end).startsWith("HTTP/1.1 401 "), path);
      }
      assertTrue(
          exchange(server, "GET http://localhost/healthz" + end).startsWith("HTTP/1.1 200 "));
    }
  }

  @Test
  void shouldServeBelowItsBasePath() throws IOException {
    try (EmbeddedServer server = start(HTTP + "http_base_path: nats\n")) {
      String end = " HTTP/1.0\r\n\r\n";
      assertTrue(exchange(server, "GET /nats/healthz" + end).endsWith("{\"status\":\"ok\"}"));
      assertTrue(exchange(server, "GET /healthz" + end).startsWith("HTTP/1.1 404 Not Found"));
      assertTrue(exchange(server, "GET /nats" + end).contains("<base href=\"/nats/\">"));
    }
  }

  @Test
  void shouldTakeThePortOfTheCommandLineAndTheHostOfTheFile() {
    try (EmbeddedServer server =
        EmbeddedServer.start(
            "port: -1\nhttp: \"127.0.0.1:1\"\n",
            builder ->
                builder
                    .overlay(Overlay.none().integer("http_port", -1, "monitor_port"))
                    .plugin("monitoring", new MonitoringPlugin()))) {
      assertEquals("127.0.0.1", url(server.server()).getHost());
      assertNotEquals(1, url(server.server()).getPort());
    }
  }

  @Test
  void shouldEncryptWithTheCertificatesOfTheServer(@TempDir Path folder) throws Exception {
    Certificates.install("ec", folder);
    String tls =
        "tls { cert_file: '%s', key_file: '%s', verify: false, timeout: 30 }\n"
            .formatted(folder.resolve("cert.pem"), folder.resolve("key.pem"));
    Path file = Files.writeString(folder.resolve("a.conf"), "port: -1\nhttps_port: -1\n" + tls);
    try (EmbeddedServer server = start(Files.readString(file))) {
      HttpClient http = HttpClient.newBuilder().sslContext(Certificates.trusting()).build();
      URI page = url(server.server()).resolve("/healthz");
      assertEquals("https", page.getScheme());
      HttpResponse<String> answer =
          http.send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString());
      assertEquals("{\"status\":\"ok\"}", answer.body());
    }
  }

  @Test
  void shouldAnswerProbesWhileADocumentTakesLong() throws Exception {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    ServerPlugin slow =
        new ServerPlugin() {
          @Override
          public void start(PluginContext context) {
            context
                .monitoring()
                .describe(
                    "slow",
                    out -> {
                      begun.complete(null);
                      released.join();
                    });
          }
        };
    try (EmbeddedServer server =
            EmbeddedServer.start(
                HTTP,
                builder ->
                    builder.plugin("monitoring", new MonitoringPlugin()).plugin("slow", slow));
        Socket waiting = open(server)) {
      waiting.getOutputStream().write("GET /varz HTTP/1.0\r\n\r\n".getBytes(UTF_8));
      begun.get();
      for (String probe : List.of("/livez", "/readyz", "/healthz")) {
        assertTrue(exchange(server, "GET " + probe + " HTTP/1.0\r\n\r\n").contains(" 200 "), probe);
      }
      released.complete(null);
    }
  }

  @Test
  void shouldNotPromiseCertificatesThatNobodyIsAskedFor(@TempDir Path folder) throws Exception {
    Certificates.install("ec", folder);
    String config =
        "port: -1, https_port: -1, monitoring { verify: true }, tls { cert_file: '%s', key_file: '%s' }"
            .formatted(folder.resolve("cert.pem"), folder.resolve("key.pem"));
    String refusal = assertThrows(RuntimeException.class, () -> start(config)).getMessage();
    assertTrue(refusal.contains("needs \"verify: true\" in the block"), refusal);
  }

  @Test
  void shouldShowANewCertificateToTheFirstConnectionAfterAReload(@TempDir Path folder)
      throws Exception {
    Certificates.install("ec", folder);
    Path certificate = folder.resolve("cert.pem");
    Path file =
        Files.writeString(
            folder.resolve("a.conf"),
            "listen: '127.0.0.1:-1', https_port: -1, tls { cert_file: '%s', key_file: '%s' }"
                .formatted(certificate, folder.resolve("key.pem")));
    try (EmbeddedServer server =
        EmbeddedServer.start(
            "", builder -> builder.configFile(file).plugin("monitoring", new MonitoringPlugin()))) {
      for (String name : List.of("server", "ec")) {
        Certificates.install(name, folder);
        server.server().reload();
        HttpResponse<Void> answer =
            HttpClient.newBuilder()
                .sslContext(Certificates.trusting())
                .build()
                .send(
                    HttpRequest.newBuilder(url(server.server()).resolve("/healthz")).build(),
                    HttpResponse.BodyHandlers.discarding());
        assertEquals(
            TextFile.readCertificates(certificate, Assertions::fail).iterator().next(),
            answer.sslSession().orElseThrow().getPeerCertificates()[0]);
      }
    }
  }
}
