package io.natrium.jetstream.server.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Details of the answers of a single server on which clients of nats-server rely. */
@Timeout(60)
@Tag("slow")
class StreamAnswersTest {

  @TempDir private Path directory;

  private EmbeddedServer start() {
    return EmbeddedServer.start(
        "port: -1, jetstream { store_dir: '%s', max_buffered_msgs: 4 }".formatted(directory),
        builder -> builder.plugin("jetstream", new JetStreamPlugin()));
  }

  private static JsonObject ask(RawClient client, String subject, String body) throws IOException {
    client.sendLines(
        "SUB inbox 1", "PUB " + subject + " inbox " + body.length(), body.replace('\'', '"'));
    Frame frame = client.message();
    assertEquals("inbox", frame.subject());
    JsonObject answer = JsonObject.read(frame.text());
    assertFalse(answer.has("error"), frame.text());
    return answer;
  }

  private static Instant lastTime(RawClient client) throws IOException {
    return Instant.parse(ask(client, "$JS.API.STREAM.INFO.S", "").object("state").text("last_ts"));
  }

  @Test
  void shouldKeepTheTimeOfAMessageThatNobodyWants() throws IOException {
    Instant last;
    try (EmbeddedServer server = start();
        RawClient client = server.connect()) {
      ask(client, "$JS.API.STREAM.CREATE.S", "{'name':'S','retention':'interest'}");
      ask(client, "S", "");
      Instant first = lastTime(client);
      ask(client, "S", "");
      last = lastTime(client);
      assertTrue(last.isAfter(first));
    }
    try (EmbeddedServer server = start();
        RawClient client = server.connect()) {
      assertEquals(last, lastTime(client));
    }
  }

  @Test
  void shouldStaySilentWithNoAckWhenOverloaded() throws IOException {
    try (EmbeddedServer server = start();
        RawClient client = server.connect()) {
      ask(client, "$JS.API.STREAM.CREATE.S", "{'name':'S','no_ack':true}");
      client.send("SUB service 2\r\n" + "PUB S service 0\r\n\r\n".repeat(5000));
      ask(client, "$JS.API.STREAM.PURGE.S", "");
      assertEquals(List.of(), client.flush());
    }
  }

  @Test
  void shouldTakeARepeatedCreationAndABlankObject() throws IOException {
    try (EmbeddedServer server = start();
        RawClient client = server.connect()) {
      ask(client, "$JS.API.STREAM.CREATE.S", "{'name':'S'}");
      for (int i = 0; i < 2; i++) {
        assertEquals(
            "C",
            ask(
                    client,
                    "$JS.API.CONSUMER.CREATE.S.C",
                    "{'stream_name':'S','action':'create','config':{'name':'C'}}")
                .text("name"));
      }
      assertTrue(ask(client, "$JS.API.STREAM.DELETE.S", "{ \n}").flag("success"));
    }
  }
}
