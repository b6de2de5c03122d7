package io.natrium.verify.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.junit.ReservedPorts;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.verify.plugins.ScriptedEndpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Documents of a plugin over HTTP, of any size, and what the plugin says of its health. */
@Timeout(60)
@Tag("slow")
class PluginPageTest {

  private final int port = ReservedPorts.next();
  private volatile Optional<HealthCheck.Problem> problem = Optional.empty();
  private volatile Socket early; // asked while the server starts
  private final EmbeddedServer server =
      EmbeddedServer.start(
          "port: -1\nhttp: \"127.0.0.1:" + port + "\"\n",
          builder ->
              builder
                  .plugin("monitoring", new MonitoringPlugin())
                  .plugin("numbers", new Numbers()));

  @AfterEach
  void stop() {
    server.close();
  }

  /** Has a document of as many numbers as are asked for. */
  private final class Numbers implements ServerPlugin {

    @Override
    public void declare(Declaration declaration) {}

    @Override
    public void start(PluginContext context) throws IOException {
      early = ask("/healthz");
      context.monitoring().health("numbers", request -> problem);
      context
          .monitoring()
          .register(
              new ScriptedEndpoint(
                  "NUMBERZ",
                  (request, out) -> {
                    out.beginArray();
                    for (long i = 0; i < request.number("count"); i++) {
                      out.value(i);
                    }
                    out.endArray();
                  }));
    }

    @Override
    public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void stop() {}
  }

  private Socket ask(String page) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.getOutputStream().write(("GET " + page + " HTTP/1.0\r\n\r\n").getBytes(UTF_8));
    return socket;
  }

  private static String answer(Socket socket) throws IOException {
    try (socket) {
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void shouldSendALargeDocumentAsFastAsThePeerTakesIt() throws IOException {
    Socket slow = ask("/numberz?count=1000000");
    assertEquals('H', slow.getInputStream().read()); // the rest waits
    assertTrue(answer(ask("/numberz?count=2")).endsWith("\r\n\r\n[\n  0,\n  1\n]"));
    server.connect().close();
    assertTrue(answer(slow).endsWith("\n  999999\n]"));
  }

  @Test
  void shouldAnswerOnceClientsCanConnect() throws IOException {
    assertTrue(answer(early).endsWith("{\"status\":\"ok\"}"));
  }

  @Test
  void shouldRefuseADocumentThatIsTooLarge() throws IOException {
    String refusal = answer(ask("/numberz?count=9000000000"));
    assertTrue(refusal.startsWith("HTTP/1.1 400 "), refusal);
    assertTrue(refusal.contains("the document is longer than "), refusal);
  }

  @Test
  void shouldCountForTheHealthOfTheServer() throws IOException {
    assertTrue(answer(ask("/healthz")).startsWith("HTTP/1.1 200 "));
    problem = Optional.of(new HealthCheck.Problem("none is left"));
    String unhealthy = answer(ask("/healthz"));
    assertTrue(unhealthy.startsWith("HTTP/1.1 503 "), unhealthy);
    assertTrue(
        unhealthy.endsWith("{\"status\":\"unavailable\",\"error\":\"numbers: none is left\"}"),
        unhealthy);
  }
}
