package io.natrium.kernel.server.limits;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.ManualChannel;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client whose bytes move slowly. In each step, its ping interval and write deadline pass. */
@Tag("slow")
class SlowLinkTest {

  private static final int SIZE = 60_000;
  private static final int STEPS = 10;

  private final ManualChannel channel = new ManualChannel();
  private EmbeddedServer server;
  private StreamHandler client;

  private void connect(String config) {
    CompletableFuture<PluginContext> context = new CompletableFuture<>();
    ServerPlugin plugin = context::complete;
    server =
        EmbeddedServer.start(
            "max_payload: " + SIZE + "\n" + config, builder -> builder.plugin("link", plugin));
    client = context.join().protocols().byName("nats").orElseThrow().accept(channel.peer());
    client.onOpen(channel);
    send("CONNECT {\"verbose\":false}\r\nSUB own 1\r\n");
  }

  @AfterEach
  void stop() {
    client.onClosed(CloseCause.PEER);
    server.close();
  }

  private void send(String text) {
    client.onBytes(text.getBytes(US_ASCII), 0, text.length());
  }

  private void queue(int messages) {
    for (int i = 0; i < messages; i++) {
      send("PUB own " + SIZE + "\r\n" + "x".repeat(SIZE) + "\r\n");
    }
  }

  private void step(long taken) {
    client.outbound().gather(new ByteBuffer[Outbound.MAX_BUFFERS]);
    client.outbound().written(taken);
    channel.runScheduled();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKeepAClientWhileItsMessageArrives(boolean isCompressed) {
    connect("ping_max: 2");
    send(isCompressed ? "" : "PUB other " + SIZE + "\r\n");
    for (int i = 1; i <= STEPS; i++) {
      if (isCompressed) {
        client.onHeldBack(i);
      } else {
        send("x");
      }
      step(client.outbound().pending());
    }
    step(client.outbound().pending());
    assertFalse(channel.isClosed());
    step(client.outbound().pending());
    assertTrue(channel.isClosed(), "nothing more has come");
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", "PUB other 0\r\n\r\n"})
  void shouldCloseAClientThatCouldAnswerAndDoesNot(String input) {
    connect("ping_max: 2");
    send(input.equals("x") ? "SUB " : "");
    for (int i = 0; i < 3; i++) {
      assertFalse(channel.isClosed());
      send(input);
      step(client.outbound().pending());
    }
    assertTrue(channel.isClosed());
  }

  @Test
  void shouldKeepAClientWhoseBacklogAdvances() {
    connect("ping_max: 2, write_timeout: retry");
    queue(3);
    for (int i = 0; i < STEPS; i++) {
      step(1000);
    }
    assertFalse(channel.isClosed());
    step(0);
    assertTrue(channel.isClosed(), "it has taken nothing");
  }

  @ParameterizedTest
  @CsvSource({
    "1,1000,default,false",
    "1,0,default,true",
    "2,1000,default,true",
    "1,1000,close,true"
  })
  void shouldGiveAClientTheTimeForOneMessage(
      int messages, int taken, String policy, boolean isClosed) {
    connect("ping_max: 100, write_timeout: " + policy);
    queue(messages);
    for (int i = 0; i < STEPS && !channel.isClosed(); i++) {
      step(taken);
    }
    assertEquals(isClosed, channel.isClosed());
  }
}
