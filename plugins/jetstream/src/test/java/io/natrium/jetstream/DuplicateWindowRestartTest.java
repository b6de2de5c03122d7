package io.natrium.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.StoreContent;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restarted server knows the ids of messages that it no longer has. */
class DuplicateWindowRestartTest {

  private static final int IDS = 6_000;

  @ParameterizedTest
  @ValueSource(strings = {"", "key: k"})
  void shouldKnowEveryIdOfTheWindow(String keys, @TempDir Path directory) throws Exception {
    try (StoreServer server = new StoreServer(directory).start(keys)) {
      server.api("STREAM.CREATE.S", "{'name':'S','max_msgs':1}");
      for (int id = 1; id <= IDS; id++) {
        byte[] headers = ("NATS/1.0\r\nNats-Msg-Id: " + id + "\r\n\r\n").getBytes(UTF_8);
        server.client().publish(Message.of("S", null, headers, new byte[0]));
      }
      server.ask("S", "secret");
      server.api("STREAM.MSG.DELETE.S", "{'seq':" + (IDS + 1) + "}"); // asks for a checkpoint
      StoreServer.await(() -> !StoreContent.has(server.store(), "secret"));
      server.start(keys).start(keys);
      for (int id = 1; id <= IDS; id += 857) {
        JsonObject answer = server.ask("S", "Nats-Msg-Id: " + id, new byte[0]);
        assertEquals(id, answer.number("seq"));
        assertTrue(answer.has("duplicate"));
      }
    }
  }
}
