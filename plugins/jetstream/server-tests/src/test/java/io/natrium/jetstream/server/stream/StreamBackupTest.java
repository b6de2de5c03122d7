package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.testkit.EmbeddedServer;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamState;
import io.nats.client.impl.Headers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A stream comes back from its backup as it was, with its consumers. */
@Timeout(60)
@Tag("slow")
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
    try (EmbeddedServer server = start();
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

  private EmbeddedServer start() {
    return EmbeddedServer.start(
        "port: -1\njetstream { store_dir: '" + directory + "' }\n",
        builder -> builder.plugin("jetstream", new JetStreamPlugin()));
  }

  /** Each message by its sequence, as its subject and a hash of its payload. */
  private static Map<Long, String> content(Connection client) throws Exception {
    JetStreamManagement streams = client.jetStreamManagement();
    Map<Long, String> found = new TreeMap<>();
    long next = 1;
    for (long left = streams.getStreamInfo("S").getStreamState().getMsgCount(); left > 0; left--) {
      MessageInfo message = streams.getNextMessage("S", next, ">");
      found.put(message.getSeq(), message.getSubject() + Arrays.hashCode(message.getData()));
      next = message.getSeq() + 1;
    }
    return found;
  }

  @ParameterizedTest
  @CsvSource({"file, 1", "file, 3", "memory, 3", "file, -1"})
  void aBucketComesBackAsItWasWhateverBecomesOfItsKeys(String storage, int history)
      throws Exception {
    try (EmbeddedServer server = start();
        Connection client = Nats.connect(server.clientOptions().build())) {
      ask(
          client,
          "CREATE.S",
          "{'name':'S','subjects':['s.>'],'storage':'%s','max_msgs_per_subject':%d,'allow_rollup_hdrs':true}"
              .formatted(storage, history)
              .replace('\'', '"'));
      Random random = new Random(1);
      byte[] value = new byte[60_000];
      for (int i = 0; i < 300; i++) {
        random.nextBytes(value);
        client.request("s." + i % 100, value, LIMIT);
      }
      Map<Long, String> before = content(client);
      Subscription chunks = client.subscribe("backup");
      ask(
          client,
          "SNAPSHOT.S",
          "{\"deliver_subject\":\"backup\",\"chunk_size\":4096,\"window_size\":1}");
      List<byte[]> backup = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        Message chunk = chunks.nextMessage(LIMIT);
        String key = "s." + random.nextInt(100);
        switch (i % 4) {
          case 0 -> ask(client, "PURGE.S", "{\"filter\":\"" + key + "\"}");
          case 1 -> client.request(key, new Headers().put("Nats-Rollup", "sub"), null, LIMIT);
          default -> client.request(key, new byte[1], LIMIT);
        }
        backup.add(chunk.getData());
        client.publish(chunk.getReplyTo(), null);
      }
      String all = history == 1 ? "" : "{\"filter\":\"s.*\"}";
      assertTrue(ask(client, "PURGE.S", all).contains("\"success\":true"));
      assertEquals(Map.of(), content(client));
      backup.addAll(receive(client, chunks));
      client.jetStreamManagement().deleteStream("S");
      restore(client, backup);
      assertEquals(before, content(client));
    }
  }

  @Test
  void aBackupFailsWhenItsBucketIsReplaced() throws Exception {
    try (EmbeddedServer server = start();
        Connection client = Nats.connect(server.clientOptions().build())) {
      String config = "{\"name\":\"S\",\"subjects\":[\"s.>\"],\"max_msgs_per_subject\":1}";
      ask(client, "CREATE.S", config);
      byte[] value = new byte[100_000];
      new Random(1).nextBytes(value);
      for (int key = 1; key <= 8; key++) {
        client.request("s." + key, value, LIMIT);
      }
      Subscription chunks = client.subscribe("backup");
      ask(
          client,
          "SNAPSHOT.S",
          "{\"deliver_subject\":\"backup\",\"chunk_size\":4096,\"window_size\":1}");
      Message chunk = chunks.nextMessage(LIMIT);
      ask(client, "DELETE.S", "");
      ask(client, "CREATE.S", config);
      for (; chunk.getData().length > 0; chunk = chunks.nextMessage(LIMIT)) {
        client.publish(chunk.getReplyTo(), null);
      }
      assertEquals(500, chunk.getStatus().getCode());
    }
  }
}
