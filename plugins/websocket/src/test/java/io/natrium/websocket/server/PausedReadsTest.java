package io.natrium.websocket.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawWebsocket;
import io.natrium.websocket.WebsocketPlugin;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What comes while the server does not want to read. */
@Timeout(60)
@Tag("slow")
class PausedReadsTest {

  private static final int FRAMES = 20;
  private static final int SIZE = 900_000;

  private final CompletableFuture<Interception> verdict = new CompletableFuture<>();
  private final AtomicInteger asked = new AtomicInteger();

  private EmbeddedServer start() {
    ServerPlugin judge =
        context ->
            context
                .interceptors()
                .register(
                    new InterceptorSpec("$G", "judged", 1, Duration.ofSeconds(90), true, false),
                    message -> {
                      asked.incrementAndGet();
                      return verdict;
                    });
    return EmbeddedServer.start(
        "port: -1\nwebsocket { listen: \"127.0.0.1:-1\", no_tls: true, compression: true }\n",
        more -> more.plugin("websocket", new WebsocketPlugin()).plugin("judge", judge));
  }

  @Test
  void shouldGoOnInOrderWithWhatCameMeanwhile() throws IOException {
    try (EmbeddedServer server = start();
        RawWebsocket client =
            RawWebsocket.open(
                    URI.create(server.server().ports().of("websocket").get(0)).getPort(),
                    "Sec-WebSocket-Extensions: permessage-deflate")
                .handshake()) {
      client.send("SUB number 1\r\nPING\r\n");
      client.line("PONG");
      client.write(frames());
      Await.until("a message is judged", () -> asked.get() == 1);
      verdict.complete(new Interception.Pass());
      for (int i = 0; i < FRAMES; i++) {
        client.line("n%03d".formatted(i));
      }
    }
  }

  private static byte[] frames() throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    int binary = RawWebsocket.FIN | RawWebsocket.BINARY;
    String bulk = "PUB bulk %d\r\n%s\r\n".formatted(SIZE, "0".repeat(SIZE));
    // The server reads more at a time from who sends much.
    all.write(RawWebsocket.frame(binary, bulk.getBytes(ISO_8859_1)));
    all.write(RawWebsocket.frame(binary, "PUB judged 0\r\n\r\n".getBytes(ISO_8859_1)));
    for (int i = 0; i < FRAMES; i++) {
      String text = bulk + "PUB number 4\r\nn%03d\r\n".formatted(i);
      byte[] packed = RawWebsocket.deflate(text.getBytes(ISO_8859_1));
      all.write(RawWebsocket.frame(binary | 0x40, packed));
    }
    return all.toByteArray();
  }
}
