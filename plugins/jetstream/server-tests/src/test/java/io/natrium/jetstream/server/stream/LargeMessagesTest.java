package io.natrium.jetstream.server.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Messages that are large for the heap of their server. */
@Tag("slow")
class LargeMessagesTest {
  private static final int HEAP = 32 << 20;
  private static final int LARGEST = (1 << 20) + (64 << 10);

  private static EmbeddedServer server;

  @BeforeAll
  static void start(@TempDir Path store) {
    server =
        EmbeddedServer.start(
            "port: -1, max_payload: 8MB, jetstream { store_dir: '"
                + store
                + "', max_buffered_size: 1MB }",
            builder -> builder.memoryBudget(HEAP).plugin("jetstream", new JetStreamPlugin()));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static JsonObject ask(RawClient client, String subject, String body) throws IOException {
    client.send("PUB " + subject + " r.0 " + body.length() + "\r\n" + body + "\r\n");
    return JsonObject.read(client.message().text());
  }

  private static RawClient withStream(String name) throws IOException {
    RawClient client = server.connect();
    client.send("SUB r.* 1\r\n");
    assertTrue(
        ask(client, "$JS.API.STREAM.CREATE." + name, "{\"name\":\"" + name + "\"}").has("config"));
    return client;
  }

  @Test
  void shouldRefuseForItsSizeWhatCanNeverFitAndStoreWhatCan() throws IOException {
    try (RawClient client = withStream("SIZES")) {
      JsonObject error = ask(client, "SIZES", "x".repeat(LARGEST + 1)).object("error");
      assertEquals(10054, error.number("err_code"));
      assertTrue(error.text("description").endsWith("the server's heap is too small for it"));
      assertEquals(1, ask(client, "SIZES", "x".repeat(LARGEST - 100)).number("seq"));
    }
  }

  @Test
  void shouldRefuseGetsOfWhatWasStoredUnderALargerHeap(@TempDir Path store) throws IOException {
    String config = "port: -1, max_payload: 8MB, jetstream { store_dir: '" + store + "' }";
    for (int heap : new int[] {4 * HEAP, HEAP}) {
      try (EmbeddedServer own =
              EmbeddedServer.start(
                  config,
                  builder ->
                      builder.memoryBudget(heap).plugin("jetstream", new JetStreamPlugin()));
          RawClient client = own.connect()) {
        client.send("SUB r.* 1\r\n");
        if (heap > HEAP) {
          ask(client, "$JS.API.STREAM.CREATE.OLD", "{\"name\":\"OLD\",\"allow_direct\":true}");
          assertEquals(1, ask(client, "OLD", "x".repeat(HEAP / 8 - 1000)).number("seq"));
          assertEquals(2, ask(client, "OLD", "x".repeat(HEAP / 8 + 1)).number("seq"));
          continue;
        }
        assertTrue(ask(client, "$JS.API.STREAM.MSG.GET.OLD", "{\"seq\":1}").has("message"));
        JsonObject refusal = ask(client, "$JS.API.STREAM.MSG.GET.OLD", "{\"seq\":2}");
        assertEquals(10054, refusal.object("error").number("err_code"));
        client.send("PUB $JS.API.DIRECT.GET.OLD r.0 9\r\n{\"seq\":1}\r\n");
        assertTrue(client.message().text().endsWith("\n" + "x".repeat(HEAP / 8 - 1000)));
        client.send("PUB $JS.API.DIRECT.GET.OLD r.0 9\r\n{\"seq\":2}\r\n");
        assertTrue(client.message().text().startsWith("NATS/1.0 500 Message Too Large"));
      }
    }
  }

  @Test
  void shouldAnswerEachGetOnceThoughTheHeapHoldsOneAnswer() throws IOException {
    String payload = "0123456789".repeat(100_000);
    String encoded = Base64.getEncoder().encodeToString(payload.getBytes(StandardCharsets.UTF_8));
    try (RawClient client = withStream("GETS")) {
      assertEquals(1, ask(client, "GETS", payload).number("seq"));
      for (int i = 0; i < 8; i++) {
        client.send("PUB $JS.API.STREAM.MSG.GET.GETS r." + i + " 9\r\n{\"seq\":1}\r\n");
      }
      Set<String> answered = new HashSet<>();
      for (int i = 0; i < 8; i++) {
        Frame answer = client.message();
        assertTrue(answered.add(answer.subject()));
        assertTrue(encoded.equals(JsonObject.read(answer.text()).object("message").text("data")));
      }
      assertEquals(List.of(), client.flush());
    }
  }

  @Test
  void shouldAnswerOtherRequestsForTheStreamWhileGetsWaitForHeap() throws IOException {
    int gets = 60;
    try (RawClient client = withStream("QUEUE")) {
      assertEquals(1, ask(client, "QUEUE", "x".repeat(1_000_000)).number("seq"));
      client.send(
          "PUB $JS.API.STREAM.MSG.GET.QUEUE r.get 9\r\n{\"seq\":1}\r\n".repeat(gets)
              + "PUB $JS.API.STREAM.INFO.QUEUE r.info 0\r\n\r\n");
      List<String> order = new ArrayList<>();
      while (order.size() <= gets) {
        order.add(client.message().subject());
      }
      assertEquals(gets, Collections.frequency(order, "r.get"));
      assertTrue(order.indexOf("r.info") < gets * 2 / 3, order::toString);
    }
  }
}
