package io.natrium.jetstream.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams come back from their backups as they were. */
class BackupTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String API = "$JS.API.STREAM.";

  @TempDir private Path directory;
  private NatsServer server;
  private InternalClient client;

  @BeforeEach
  void start() {
    server =
        NatsServer.builder()
            .configText("jetstream { store_dir: '%s' }".formatted(directory))
            .withoutListener()
            .plugin("jetstream", new JetStreamPlugin())
            .build()
            .start();
    client = server.client("$G");
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private JsonObject ask(String subject, String body) throws Exception {
    return ask(Message.of(subject, null, null, body.getBytes(UTF_8)));
  }

  private JsonObject ask(Message request) throws Exception {
    byte[] answer = client.request(request, PATIENCE).toCompletableFuture().get().payload();
    return JsonObject.read(answer.length == 0 ? "{}" : new String(answer, UTF_8));
  }

  private List<byte[]> backup(String stream) throws Exception {
    return receive(beginBackup(stream));
  }

  /** The window has one chunk, so the backup waits for {@link #receive}. */
  private BlockingDeque<Message> beginBackup(String stream) throws Exception {
    BlockingDeque<Message> chunks = new LinkedBlockingDeque<>();
    client.subscribe("backup", null, message -> chunks.add(message.copy()));
    ask(API + "SNAPSHOT." + stream, "{\"deliver_subject\":\"backup\",\"window_size\":1}");
    return chunks;
  }

  private List<byte[]> receive(BlockingQueue<Message> chunks) throws Exception {
    List<byte[]> all = new ArrayList<>();
    for (Message chunk = chunks.poll(10, TimeUnit.SECONDS); chunk.payloadLength() > 0; ) {
      all.add(chunk.payload());
      if (chunk.replyLength() > 0) {
        client.publish(chunk.reply(), new byte[0]);
      }
      chunk = chunks.poll(10, TimeUnit.SECONDS);
    }
    return all;
  }

  private String beginRestore(String stream, String config) throws Exception {
    return ask(API + "RESTORE." + stream, "{\"config\":" + config + ",\"state\":{}}")
        .text("deliver_subject");
  }

  private JsonObject send(List<byte[]> backup, String to) throws Exception {
    for (byte[] chunk : backup) {
      ask(Message.of(to, null, null, chunk));
    }
    return ask(to, "");
  }

  @Test
  void shouldRestoreWhatConsumersDoNotSeeAndChangeNoSubjects() throws Exception {
    String config =
        """
        {"name":"S","subjects":["s.>"],"retention":"workqueue","allow_msg_schedules":true,
         "subject_transform":{"src":"s.>","dest":"s.new.>"},
         "republish":{"src":">","dest":"again.>"}}\
        """;
    ask(API + "CREATE.S", config);
    ask("s.a", "1");
    String schedule =
        "NATS/1.0\r\nNats-Schedule: @every 1h\r\nNats-Schedule-Target: s.target\r\n\r\n";
    ask(Message.of("s.later", null, schedule.getBytes(UTF_8), new byte[1]));
    List<byte[]> backup = backup("S");
    ask(API + "DELETE.S", "");
    BlockingQueue<String> again = new LinkedBlockingQueue<>();
    client.subscribe("again.>", null, message -> again.add(message.subject()));
    JsonObject restored = send(backup, beginRestore("S", config));
    assertEquals(2, restored.object("state").number("messages"));
    String get = API + "MSG.GET.S";
    assertEquals("s.new.a", ask(get, "{\"seq\":1}").object("message").text("subject"));
    assertEquals("s.new.later", ask(get, "{\"seq\":2}").object("message").text("subject"));
    ask("s.b", "1");
    assertEquals("again.s.new.b", again.poll(10, TimeUnit.SECONDS));
  }

  @Test
  void shouldKeepAKeyThatIsReplacedDuringTheBackup() throws Exception {
    String config =
        """
        {"name":"S","subjects":["s.*"],"max_msgs_per_subject":1,"max_msgs":5,"discard":"new"}""";
    ask(API + "CREATE.S", config);
    byte[] value = new byte[600_000];
    new Random(1).nextBytes(value);
    for (int key = 1; key <= 5; key++) {
      ask(Message.of("s." + key, null, null, value));
    }
    BlockingDeque<Message> chunks = beginBackup("S");
    chunks.addFirst(chunks.poll(30, TimeUnit.SECONDS)); // the backup has begun
    ask("s.1", "new");
    ask("s.5", "new");
    List<byte[]> backup = receive(chunks);
    ask(API + "DELETE.S", "");

    JsonObject state = send(backup, beginRestore("S", config)).object("state");

    assertEquals(5, state.number("messages"));
    assertEquals(5, state.number("last_seq"));
  }

  @Test
  void shouldRestoreMessagesFromBeforeALimitWasLowered() throws Exception {
    ask(API + "CREATE.S", "{\"name\":\"S\"}");
    ask("S", "long");
    List<byte[]> backup = backup("S");
    ask(API + "DELETE.S", "");

    JsonObject restored = send(backup, beginRestore("S", "{\"max_msg_size\":1}"));

    assertEquals(1, restored.object("state").number("messages"));
    assertEquals(10054, ask("S", "long").object("error").number("err_code"));
  }

  @Test
  void shouldNotApplyARollupThatTheStreamHasIgnored() throws Exception {
    BlockingQueue<String> copied = new LinkedBlockingQueue<>();
    client.subscribe("copied", null, message -> copied.add(message.subject()));
    String config =
        "{'name':'S','sources':[{'name':'FIRST'}],'republish':{'src':'FIRST','dest':'copied'}}";
    ask(API + "CREATE.FIRST", "{\"name\":\"FIRST\",\"allow_rollup_hdrs\":true}");
    ask(API + "CREATE.S", config.replace('\'', '"'));
    byte[] rollup = "NATS/1.0\r\nNats-Rollup: all\r\n\r\n".getBytes(UTF_8);
    for (int count = 1; count <= 3; count++) {
      ask(Message.of("FIRST", null, rollup, new byte[1]));
      assertEquals("copied", copied.poll(30, TimeUnit.SECONDS));
    }
    List<byte[]> backup = backup("S");
    ask(API + "DELETE.S", "");

    send(backup, beginRestore("S", "{\"allow_rollup_hdrs\":true}"));

    assertEquals(3, messages());
    stop();
    start();
    assertEquals(3, messages());
    ask(Message.of("S", null, rollup, new byte[1]));
    assertEquals(1, messages());
  }

  private long messages() throws Exception {
    return ask(API + "INFO.S", "").object("state").number("messages");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'max_consumers':1",
        "'consumer_limits':{'max_ack_pending':1,'inactive_threshold':1000000000}",
        "'subjects':['S','to.*']",
        "'mirror_direct':true",
        "'metadata':{'natrium.compression':'best','natrium.local_age':'1h'}",
        "'max_msg_size':5,'sources':[{'name':'LARGE'}]"
      })
  void shouldRestoreWhatANewStreamOrConsumerCouldNotBe(String fields) throws Exception {
    ask(API + "CREATE.LARGE", "{\"name\":\"LARGE\",\"max_msg_size\":9}");
    ask(API + "CREATE.S", "{\"name\":\"S\"}");
    String consumer =
        "{'stream_name':'S','config':{'durable_name':'%s','ack_policy':'all','deliver_subject':'to.%<s'}}"
            .replace('\'', '"');
    ask("$JS.API.CONSUMER.CREATE.S.A", consumer.formatted("A"));
    JsonObject before = ask("$JS.API.CONSUMER.CREATE.S.B", consumer.formatted("B"));
    List<byte[]> backup = backup("S");
    ask(API + "DELETE.S", "");

    JsonObject restored = send(backup, beginRestore("S", '{' + fields.replace('\'', '"') + '}'));

    assertEquals(2, restored.object("state").number("consumer_count"), restored.toString());
    assertEquals(before.object("config"), ask("$JS.API.CONSUMER.INFO.S.B", "").object("config"));
  }

  private long errorOf(String request, String body) throws Exception {
    return ask("$JS.API." + request, body).object("error").number("err_code");
  }

  @Test
  void shouldHideAStreamUntilItIsRestored() throws Exception {
    String config = "{\"name\":\"S\",\"allow_direct\":true}";
    String consumer = "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"C\"}}";
    ask(API + "CREATE.S", config);
    ask("$JS.API.CONSUMER.CREATE.S.C", consumer);
    ask("S", "{}");
    List<byte[]> backup = backup("S");
    ask(API + "DELETE.S", "");
    String upload = beginRestore("S", config);

    for (String request :
        List.of("STREAM.INFO.S", "STREAM.PURGE.S", "STREAM.DELETE.S", "CONSUMER.LIST.S")) {
      assertEquals(10059, errorOf(request, ""), request);
    }
    assertEquals(10059, errorOf("STREAM.UPDATE.S", config));
    assertEquals(10059, errorOf("STREAM.MSG.GET.S", "{\"seq\":1}"));
    assertEquals(10059, errorOf("CONSUMER.CREATE.S.C", consumer));
    assertEquals(10058, errorOf("STREAM.CREATE.S", config));
    assertEquals(10130, errorOf("STREAM.RESTORE.S", "{\"config\":" + config + "}"));
    assertEquals(0, ask(API + "NAMES", "").number("total"));
    assertFalse(client.hasInterest("$JS.API.DIRECT.GET.S"));

    assertEquals(1, send(backup, upload).object("state").number("messages"));
    BlockingQueue<String> deliveries = new LinkedBlockingQueue<>();
    client.subscribe("worker", null, message -> deliveries.add(message.subject()));
    client.publish(Message.of("$JS.API.CONSUMER.MSG.NEXT.S.C", "worker", null, new byte[0]));
    assertEquals("S", deliveries.poll(30, TimeUnit.SECONDS));
  }

  @Test
  void shouldFreeTheNameAfterAFailedRestore() throws Exception {
    ask(API + "CREATE.S", "{\"name\":\"S\"}");
    ask("S", "1");
    List<byte[]> backup = backup("S");
    ask(API + "DELETE.S", "");
    assertTrue(ask(beginRestore("S", "{}"), "").has("error"));
    assertEquals(1, send(backup, beginRestore("S", "{}")).object("state").number("messages"));
  }

  @ParameterizedTest
  @CsvSource({"allow_msg_counter, Nats-Incr: 1", "allow_msg_schedules, Mine: 1"})
  void shouldRestoreASealedStreamWhoseFeatureForbidsDiscardNew(String feature, String header)
      throws Exception {
    String config = "{\"name\":\"S\",\"" + feature + "\":true";
    ask(API + "CREATE.S", config + "}");
    ask(Message.of("S", null, ("NATS/1.0\r\n" + header + "\r\n\r\n").getBytes(UTF_8), new byte[0]));
    Map<String, Object> sealed =
        ask(API + "UPDATE.S", config + ",\"sealed\":true}").object("config").members();
    List<byte[]> backup = backup("S");
    ask(API + "DELETE.S", "");

    JsonObject restored = send(backup, beginRestore("S", new JsonOut().tree(sealed).text()));
    assertEquals(sealed, restored.object("config").members());
    assertEquals(1, restored.object("state").number("messages"));
  }
}
