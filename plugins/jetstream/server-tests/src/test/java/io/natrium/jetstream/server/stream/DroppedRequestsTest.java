package io.natrium.jetstream.server.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests for which the queue of the API has no room. */
@Tag("slow")
class DroppedRequestsTest {

  @Test
  void eachGetsOneAnswer(@TempDir Path store) throws IOException {
    try (EmbeddedServer server =
            EmbeddedServer.start(
                "jetstream { store_dir: '" + store + "', request_queue_limit: 3 }",
                builder -> builder.plugin("jetstream", new JetStreamPlugin()));
        RawClient client = RawClient.greeted(server.server())) {
      StringBuilder requests = new StringBuilder("SUB r.* 1\r\n");
      for (int i = 0; i < 2000; i++) {
        requests.append("PUB $JS.API.STREAM.CREATE.S r." + i + " 12\r\n{\"name\":\"S\"}\r\n");
      }
      client.send(requests.toString());
      Set<String> answered = new HashSet<>();
      int refused = 0;
      while (answered.size() < 2000) {
        Frame answer = client.message();
        assertTrue(answered.add(answer.subject()));
        assertTrue(answer.text().contains("stream_create_response"), answer.text());
        refused += answer.text().contains("\"err_code\":10167") ? 1 : 0;
      }
      assertTrue(refused > 0);
      assertEquals(List.of(), client.flush());
    }
  }
}
