package io.natrium.embedded.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JetStreamServerTest {

  @Test
  void keepsItsStreamsInTheDirectoryAndTakesFurtherKeys(@TempDir Path folder) throws Exception {
    Path store = folder.resolve("my data");
    try (NatsServer server = JetStreamServer.start(store)) {
      assertTrue(server.ports().nats().get(0).startsWith("nats://127.0.0.1:"));
      ask(server, "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}");
      assertEquals(1, ask(server, "S", "first").number("seq"));
    }
    try (NatsServer server =
        JetStreamServer.start(store, "server_name: mine\njetstream { domain: here }")) {
      assertEquals("mine", server.identity().name());
      JsonObject ack = ask(server, "S", "second");
      assertEquals(2, ack.number("seq"));
      assertEquals("here", ack.text("domain"));
    }
  }

  private static JsonObject ask(NatsServer server, String subject, String body) throws Exception {
    try (InternalClient client = server.client()) {
      byte[] answer =
          client
              .request(subject, body.getBytes(UTF_8), Duration.ofSeconds(30))
              .toCompletableFuture()
              .get()
              .payload();
      return JsonObject.read(new String(answer, UTF_8));
    }
  }
}
