package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What NATS clients learn from an interceptor that refuses with a reason. */
@Tag("slow")
class RefusedPublishesTest {
  private static final Duration WAIT = Duration.ofSeconds(30);
  private static final String ERROR =
      "\"error\":{\"code\":400,\"err_code\":19002,\"description\":\"why\"}}";
  private static EmbeddedServer server;
  private static Connection client;

  /** Judges by the first character of the payload; the rest is the reason. */
  private static final class Judge implements ServerPlugin {
    @Override
    public void start(PluginContext context) {
      context
          .interceptors()
          .register(
              new InterceptorSpec("$G", ">", 0, WAIT, false, false),
              message ->
                  CompletableFuture.completedStage(of(new String(message.payload(), UTF_8))));
    }

    private static Interception of(String body) {
      if (body.startsWith("!")) {
        return new Interception.Refuse(body.substring(1));
      }
      return body.startsWith("?") ? new Interception.Reject(body) : new Interception.Pass();
    }
  }

  @BeforeAll
  static void start(@TempDir Path store) throws Exception {
    server =
        EmbeddedServer.start(
            "jetstream { store_dir: '" + store + "' }",
            builder ->
                builder.plugin("jetstream", new JetStreamPlugin()).plugin("judge", new Judge()));
    client = Nats.connect(server.clientOptions().build());
    client.request(
        "$JS.API.STREAM.CREATE.S",
        bytes("{\"name\":\"S\",\"storage\":\"memory\",\"allow_atomic\":true}"),
        WAIT);
  }

  @AfterAll
  static void stop() throws Exception {
    client.close();
    server.close();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static void assertRefused(String reason, Executable publish) {
    JetStreamApiException refusal = assertThrows(JetStreamApiException.class, publish);
    assertEquals(19002, refusal.getApiErrorCode());
    assertEquals(reason, refusal.getErrorDescription());
  }

  @Test
  void shouldFailPublishesAndPutsWithOneShortLine() throws Exception {
    client
        .keyValueManagement()
        .create(KeyValueConfiguration.builder().name("b").storageType(StorageType.Memory).build());
    assertRefused("why", () -> client.keyValue("b").put("k", "!why"));
    assertRefused("\"ü\"  PING", () -> client.jetStream().publish("S", bytes("!\"ü\"\r\nPING\0")));
    assertRefused("refused", () -> client.jetStream().publish("S", bytes("!\n")));
    assertRefused(
        "😀".repeat(256), () -> client.jetStream().publish("S", bytes("!" + "😀".repeat(999))));
  }

  @Test
  void shouldMarkTheReplyToAPlainRequestOrARead() throws Exception {
    assertEquals(
        "why",
        client.request("a", bytes("!why"), WAIT).getHeaders().getFirst("Nats-Service-Error"));
    for (String read : List.of("$JS.API.DIRECT.GET.S", "$JS.API.CONSUMER.MSG.NEXT.S.C")) {
      assertEquals(
          "403 why", client.request(read, bytes("!why"), WAIT).getStatus().getMessageWithCode());
    }
  }

  private static Headers part(String batch, int sequence) {
    return new Headers().put("Nats-Batch-Id", batch).put("Nats-Batch-Sequence", "" + sequence);
  }

  private static JsonObject commit(String batch, int sequence, String body) throws Exception {
    Message reply =
        client.request("S", part(batch, sequence).put("Nats-Batch-Commit", "1"), bytes(body), WAIT);
    return JsonObject.read(new String(reply.getData(), UTF_8));
  }

  @Test
  void shouldFailAnAtomicBatchUnlessTheMessageIsSentAgain() throws Exception {
    for (int bad = 1; bad <= 4; bad++) {
      for (int i = 1; i < 4; i++) {
        client.publish("S", part("b" + bad, i), bytes(i == bad ? "!why" : "good"));
      }
      assertEquals(
          "why",
          commit("b" + bad, 4, bad == 4 ? "!why" : "good").object("error").text("description"));
    }
    client.publish("S", part("mended", 1), bytes("!why"));
    client.publish("S", part("mended", 1), bytes("good"));
    assertEquals(2, commit("mended", 2, "good").number("seq"));
  }

  private static List<String> told(RawClient raw, String sent) throws IOException {
    raw.send(sent);
    return raw.flush().stream()
        .map(frame -> frame.isMessage() ? frame.text() : frame.line())
        .toList();
  }

  @Test
  void shouldAnswerOnceAndOnlyThePublisher() throws IOException {
    try (RawClient raw = server.open();
        RawClient other = server.connect()) {
      raw.handshake("{\"verbose\":false,\"echo\":false}");
      told(other, "SUB in.> 1\r\n");
      String violation = "-ERR 'Permissions Violation for Publish to \"S\"";
      String request = "PUB S in.a 4\r\n!why\r\n";
      assertEquals(List.of("{" + ERROR), told(raw, "SUB in.a 1\r\nUNSUB 1 1\r\n" + request));
      assertEquals(List.of(violation + ": why'"), told(raw, request));
      assertEquals(List.of(violation + ": why'"), told(raw, "SUB in.> 2\r\nPUB S 4\r\n!why\r\n"));
      assertEquals(List.of(violation + "'"), told(raw, "PUB S in.a 4\r\n?why\r\n"));
      assertEquals(
          List.of("{\"type\":\"err\",\"seq\":7," + ERROR),
          told(raw, "PUB S in.f.10.ok.7.1.$FI 4\r\n!why\r\n"));
      assertTrue(told(raw, "PUB $JS.ACK.S.C in.a 4\r\n!why\r\n").get(0).startsWith("-ERR"));
      assertEquals(List.of(), other.flush().stream().map(Frame::line).toList());
    }
  }
}
