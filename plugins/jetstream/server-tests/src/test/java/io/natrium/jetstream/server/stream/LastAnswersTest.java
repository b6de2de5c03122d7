package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A server that ends lets its plugins answer what they were sent before it closes the clients. */
@Timeout(60)
@Tag("slow")
class LastAnswersTest {

  /** Acknowledges nothing before it is asked to finish, as a store does that syncs at the end. */
  private static final class LateStore implements ServerPlugin {

    private final Queue<Message> unanswered = new ConcurrentLinkedQueue<>();
    private final CountDownLatch received = new CountDownLatch(2);
    private InternalClient client;

    @Override
    public void start(PluginContext context) {
      client = context.sessions().internal("$G", "store");
      client.subscribe(
          "orders",
          null,
          message -> {
            unanswered.add(message.copy());
            received.countDown();
          });
    }

    @Override
    public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
      return CompletableFuture.runAsync(
          () ->
              unanswered.forEach(
                  message -> client.publish(message.reply(), "stored".getBytes(US_ASCII))));
    }
  }

  @Test
  void shouldReachTheClientsThatWaitForThem() throws Exception {
    LateStore store = new LateStore();
    EmbeddedServer server =
        EmbeddedServer.start("port: -1\n", builder -> builder.plugin("store", store));
    try (RawClient client = server.connect()) {
      client.subscribe("acks", "1");
      client.send("PUB orders acks 1\r\n1\r\nPUB orders acks 1\r\n2\r\n".getBytes(US_ASCII));
      assertTrue(store.received.await(20, TimeUnit.SECONDS));
      // The drain needs the common pool, which may have one thread only.
      CompletableFuture<Void> closed =
          CompletableFuture.runAsync(server::close, task -> new Thread(task).start());
      assertEquals("stored", client.message().text());
      assertEquals("stored", client.message().text());
      assertThrows(IOException.class, client::message);
      closed.join();
    }
  }
}
