package io.natrium.mqtt.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.testkit.Await;
import io.natrium.testkit.ManualChannel;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** WebSocket holds a compressed message back until it is whole. */
@Tag("slow")
class SlowUploadTest {

  /** With a keep alive of 1 s. */
  private static final byte[] CONNECT = HexFormat.of().parseHex("100d00044d51545404020001000170");

  @TempDir private Path store;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldTakeAPartOfACompressedMessageAsASignOfLife(boolean arrives) throws Exception {
    CompletableFuture<PluginContext> context = new CompletableFuture<>();
    ServerPlugin plugin = context::complete;
    try (MqttServer ignored = MqttServer.start(store, "", "", Map.of("link", plugin))) {
      ManualChannel channel = new ManualChannel();
      StreamHandler client =
          context.join().protocols().byName("mqtt").orElseThrow().accept(channel.peer());
      client.onOpen(channel);
      client.onBytes(CONNECT, 0, CONNECT.length);
      Await.until(
          "the CONNACK",
          () -> {
            channel.runImmediate();
            return client.outbound().gather(new ByteBuffer[Outbound.MAX_BUFFERS]) > 0;
          });
      client.outbound().written(client.outbound().pending());
      long since = System.nanoTime();
      Await.until(
          "the keep alive is over",
          () -> System.nanoTime() - since > TimeUnit.MILLISECONDS.toNanos(1500));
      if (arrives) {
        client.onHeldBack(1000);
      }
      channel.runScheduled();
      assertEquals(!arrives, channel.isClosed());
      client.onClosed(CloseCause.PEER);
    }
  }
}
