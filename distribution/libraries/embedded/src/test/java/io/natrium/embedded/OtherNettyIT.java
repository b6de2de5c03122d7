package io.natrium.embedded;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The class path is that of an application whose bill of materials manages Netty to 4.1, as that of
 * Spring Boot 3 does.
 */
@Timeout(60)
class OtherNettyIT {

  private static final String CONFIG =
      "host: 127.0.0.1, port: -1, websocket { host: 127.0.0.1, port: -1, no_tls: true }";

  @Test
  void servesBesideTheNettyOfTheApplication() throws Exception {
    assertThrows( // came with 4.2
        ClassNotFoundException.class,
        () -> Class.forName("io.netty.channel.SingleThreadIoEventLoop"));
    Class<?> loops = Class.forName("io.netty.channel.nio.NioEventLoopGroup");
    assertTrue(loops.getProtectionDomain().getCodeSource().getLocation().getPath().contains("4.1"));

    try (NatsServer server =
        NatsServer.builder().configText(CONFIG).classPathPlugins().build().start()) {
      URI url = URI.create(server.ports().nats().get(0));
      try (Socket socket = new Socket(url.getHost(), url.getPort())) {
        socket.setSoTimeout(20_000);
        BufferedReader in =
            new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
        assertTrue(in.readLine().startsWith("INFO "));
        String talk = "CONNECT {\"verbose\":false}\r\nSUB a 1\r\nPUB a 5\r\nhello\r\n";
        socket.getOutputStream().write(talk.getBytes(US_ASCII));
        assertEquals("MSG a 1 5", in.readLine());
      }
      assertTrue(greeting(server.ports().of("websocket").get(0)).startsWith("INFO "));
    }
  }

  @Test
  void servesHealthMetricsAndTheDashboard() throws Exception {
    NatsServer.Builder builder =
        NatsServer.builder().configText(CONFIG + ", http_port: -1").classPathPlugins();
    try (NatsServer server = builder.build().start()) {
      URI root = URI.create(server.ports().of("monitoring").get(0) + '/');
      HttpClient http = HttpClient.newHttpClient();
      for (var page :
          Map.of(
                  "healthz",
                  "\"ok\"",
                  "metrics",
                  "jvm_memory_used_bytes",
                  "dashboard/uplot.css",
                  ".uplot")
              .entrySet()) {
        String body =
            http.send(
                    HttpRequest.newBuilder(root.resolve(page.getKey())).build(),
                    HttpResponse.BodyHandlers.ofString())
                .body();
        assertTrue(body.contains(page.getValue()), body);
      }
    }
  }

  private static String greeting(String url) throws Exception {
    CompletableFuture<String> first = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            first.complete(US_ASCII.decode(data).toString());
            return null;
          }
        };
    WebSocket socket =
        HttpClient.newHttpClient()
            .newWebSocketBuilder()
            .buildAsync(URI.create(url), listener)
            .get(20, TimeUnit.SECONDS);
    try {
      return first.get(20, TimeUnit.SECONDS);
    } finally {
      socket.abort();
    }
  }
}
