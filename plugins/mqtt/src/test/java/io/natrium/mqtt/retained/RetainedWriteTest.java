package io.natrium.mqtt.retained;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.Requests;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.EmbeddedServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetainedWriteTest {

  private static EmbeddedServer server;
  private static InternalClient client;
  private static StreamApi api;

  @BeforeAll
  static void start(@TempDir Path store) {
    server =
        EmbeddedServer.start(
            "jetstream { store_dir: '%s' }".formatted(store),
            more -> more.plugin("jetstream", new JetStreamPlugin()));
    client = server.server().client("$G");
    api =
        new StreamApi(
            new Requests(client, "inbox", ForkJoinPool.commonPool()),
            "",
            () -> Duration.ofSeconds(30));
    // No session is stored, so none has to be rebuilt.
    new MqttStreams(api, 1, null, false).open(false).toCompletableFuture().join();
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  private static RetainedWrite write(String topic, String payload) {
    return new RetainedWrite(
        api,
        new RetainedMessages.Retained(
            RetainedRecord.of(Message.of(topic, null, null, payload.getBytes(UTF_8)), 1, "", "a"),
            0));
  }

  private static CompletableFuture<?> begin(
      RetainedWrite write, RetainedWrite former, Fence fence) {
    return write.begin(former, fence, Runnable::run).toCompletableFuture();
  }

  private static String stored(String topic) {
    return new String(
        api.last(MqttStreams.RETAINED, RetainedMessages.PREFIX + topic)
            .toCompletableFuture()
            .join()
            .orElseThrow()
            .message()
            .payload(),
        UTF_8);
  }

  @Test
  void shouldRefuseAWillThatWasHeldUpAfterItsConfirmation() {
    Fence stale =
        new Fence(
            "",
            0,
            CompletableFuture.allOf(),
            () -> CompletableFuture.failedStage(new IllegalStateException("lost")));
    begin(write("frozen", "online"), null, null).join();
    assertThrows(CompletionException.class, begin(write("frozen", "offline"), null, stale)::join);
    assertEquals("online", stored("frozen"));
  }

  @Test
  void shouldStoreAWillAlthoughTheIndexLags() {
    begin(write("lagging", "online"), null, null).join();
    begin(
            write("lagging", "offline"),
            null,
            new Fence("", 0, CompletableFuture.allOf(), CompletableFuture::allOf))
        .join();
    assertEquals("offline", stored("lagging"));
  }

  @Test
  void shouldKeepTheOrderOfATopicWhileAWriteWaitsForItsConfirmation() {
    CompletableFuture<Void> confirmed = new CompletableFuture<>();
    RetainedWrite first = write("order", "first");
    CompletableFuture<?> both =
        CompletableFuture.allOf(
            begin(first, null, new Fence("", 12_345, confirmed, CompletableFuture::allOf)),
            begin(write("order", "second"), first, null));
    confirmed.complete(null);
    both.join();
    assertEquals("second", stored("order"));
  }
}
