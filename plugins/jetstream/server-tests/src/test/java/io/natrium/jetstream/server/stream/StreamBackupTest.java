package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.LogLines;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A stream comes back from its backup as it was, with its consumers. */
@Timeout(60)
class StreamBackupTest {

  private static final Duration LIMIT = Duration.ofSeconds(20);

  @TempDir Path directory;

  private static String ask(Connection client, String request, String body) throws Exception {
    Message answer = client.request("$JS.API.STREAM." + request, body.getBytes(UTF_8), LIMIT);
    return new String(answer.getData(), UTF_8);
  }

  /** Receives a backup as clients do: confirms each chunk, and ends with the empty one. */
  private static List<byte[]> backUp(Connection client) throws Exception {
    Subscription chunks = client.subscribe("backup");
    String answer =
        ask(client, "SNAPSHOT.S", "{\"deliver_subject\":\"backup\",\"chunk_size\":1024}");
    assertTrue(answer.contains("\"messages\":499"), answer);
    return receive(client, chunks);
  }

  private static List<byte[]> receive(Connection client, Subscription chunks) throws Exception {
    List<byte[]> received = new ArrayList<>();
    while (true) {
      Message chunk = chunks.nextMessage(LIMIT);
      if (chunk.getData().length == 0) {
        assertEquals(204, chunk.getStatus().getCode());
        return received;
      }
      received.add(chunk.getData());
      if (chunk.getReplyTo() != null) {
        client.publish(chunk.getReplyTo(), null);
      }
    }
  }

  private static String restore(Connection client, List<byte[]> chunks) throws Exception {
    String config = "{\"config\":{\"name\":\"S\",\"subjects\":[\"s.>\"],\"storage\":\"memory\"}}";
    String answer = ask(client, "RESTORE.S", config);
    String to = answer.replaceAll(".*\"deliver_subject\":\"([^\"]*)\".*", "$1");
    for (byte[] chunk : chunks) {
      assertEquals(0, client.request(to, chunk, LIMIT).getData().length);
    }
    return new String(client.request(to, new byte[0], LIMIT).getData(), UTF_8);
  }

  @Test
  void aStreamComesBackWithItsConsumers() throws Exception {
    try (EmbeddedServer server =
            EmbeddedServer.start(
                "port: -1\njetstream { store_dir: '" + directory + "' }\n",
                builder -> builder.plugin("jetstream", new JetStreamPlugin()));
        Connection client = Nats.connect(server.clientOptions().build())) {
      JetStreamManagement streams = client.jetStreamManagement();
      streams.addStream(StreamConfiguration.builder().name("S").subjects("s.>").build());
      for (int i = 0; i < 500; i++) {
        client.jetStream().publish("s." + i % 7, ("message " + i).getBytes(UTF_8));
      }
      streams.deleteMessage("S", 5);
      streams.addOrUpdateConsumer("S", ConsumerConfiguration.builder().durable("C").build());
      client.getStreamContext("S").getConsumerContext("C").next(LIMIT).ackSync(LIMIT);
      StreamState before = streams.getStreamInfo("S").getStreamState();

      List<byte[]> backup = backUp(client);
      assertTrue(ask(client, "RESTORE.S", "{\"config\":{\"name\":\"S\"}}").contains("10130"));
      streams.deleteStream("S");
      Subscription created = client.subscribe("$JS.EVENT.ADVISORY.STREAM.CREATED.S");
      String cut = restore(client, backup.subList(0, 2));
      assertTrue(cut.contains("10062"), cut);
      assertEquals(List.of(), streams.getStreamNames());
      String restored = restore(client, backup);
      assertTrue(restored.contains("\"messages\":499"), restored);

      StreamState after = streams.getStreamInfo("S").getStreamState();
      assertEquals(before.getLastTime(), after.getLastTime());
      assertEquals(500, after.getLastSequence());
      assertEquals("message 499", new String(streams.getMessage("S", 500).getData(), UTF_8));
      assertTrue(new String(created.nextMessage(LIMIT).getData(), UTF_8).contains("\"create\""));
      assertEquals(0, created.getPendingMessageCount());
      ConsumerInfo consumer = streams.getConsumerInfo("S", "C");
      assertEquals(498, consumer.getNumPending());
      assertEquals(501, client.jetStream().publish("s.1", new byte[0]).getSeqno());
    }
  }

  @Test
  void aBackupThatWritersOutrunIsReported() throws Exception {
    try (LogLines log = new LogLines(directory);
        EmbeddedServer server =
            EmbeddedServer.start(
                "port: -1\njetstream { store_dir: '" + directory + "' }\n",
                builder -> builder.plugin("jetstream", new JetStreamPlugin()));
        Connection client = Nats.connect(server.clientOptions().build())) {
      ask(client, "CREATE.S", "{\"name\":\"S\",\"subjects\":[\"s.>\"],\"max_msgs_per_subject\":1}");
      byte[] value = new byte[600_000];
      new Random(1).nextBytes(value);
      for (int key = 1; key <= 8; key++) {
        client.request("s." + key, value, LIMIT);
      }
      Subscription chunks = client.subscribe("backup");
      ask(
          client,
          "SNAPSHOT.S",
          "{\"deliver_subject\":\"backup\",\"chunk_size\":4096,\"window_size\":1}");

      for (int batch = 0; batch < 101; batch++) {
        for (int key = 0; key < 1000; key++) {
          client.publish("s." + batch + "." + key, null);
        }
        client.request("s.8", new byte[1], LIMIT);
        client.publish(chunks.nextMessage(LIMIT).getReplyTo(), null); // keeps the backup alive
      }
      receive(client, chunks);

      log.await("The backup of stream S may lack keys");
    }
  }
}
