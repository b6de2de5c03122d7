package io.natrium.chronicle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.config.ConfigRejectedException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server copies the stream {@code S} into a queue. */
@Timeout(60)
@Tag("slow")
class QueueCopierTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir private Path folder;
  @AutoClose private NatsServer server;
  @AutoClose private PlainTailer tailer;
  private InternalClient client;

  private NatsServer.Builder configure(String queues) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("server.conf"),
            "jetstream { store_dir: '%s' }\nplugins { store-chronicle { queues: [%s] } }"
                .formatted(folder.resolve("store"), queues));
    return NatsServer.builder()
        .configFile(file)
        .withoutListener()
        .plugin("jetstream", new JetStreamPlugin())
        .plugin("store-chronicle", new ChroniclePlugin());
  }

  private String queue() {
    return "{ stream: S, dir: '"
        + folder.resolve("queue")
        + "', max_size: 64MB, allow_unsafe_file_system: true }";
  }

  private void start(String queues) throws IOException {
    tailer = tailer == null ? new PlainTailer(folder.resolve("queue")) : tailer;
    server = configure(queues).build().start();
    client = server.client("$G");
  }

  private void reload(String queues) throws Exception {
    configure(queues);
    server.reload();
  }

  private String ask(String subject, String body) {
    return ask(Message.of(subject, null, null, body.getBytes(UTF_8)));
  }

  private String ask(Message request) {
    String answer =
        new String(client.request(request, PATIENCE).toCompletableFuture().join().payload(), UTF_8);
    assertFalse(answer.contains("\"error\""), answer);
    return answer;
  }

  private void create(String retention, String... payloads) {
    ask(
        "$JS.API.STREAM.CREATE.S",
        "{\"name\":\"S\",\"subjects\":[\"s.*\"],\"retention\":\"" + retention + "\"}");
    for (String payload : payloads) {
      ask("s.a", payload);
    }
  }

  private void expect(String... lines) throws InterruptedException {
    List<String> found = new ArrayList<>(tailer.more());
    while (found.size() < lines.length) {
      Thread.sleep(5);
      found.addAll(tailer.more());
    }
    assertEquals(List.of(lines), found);
  }

  @Test
  void copiesEachMessageOnceAcrossReloadsAndRestarts() throws Exception {
    start(queue());
    create("limits", "one", "");
    String headers = "NATS/1.0\r\nA: b\r\n\r\n";
    ask(Message.of("s.é", null, headers.getBytes(UTF_8), "three".getBytes(UTF_8)));
    expect("1 s.a one", "2 s.a ", "3 s.é " + headers + "three");
    reload(queue().replace("64MB", "1GB"));
    ask("s.a", "four");
    server.reloadPlugin("store-chronicle", PATIENCE).join();
    ask("s.a", "five");
    server.close();
    start(queue());
    ask("s.a", "six");
    expect("4 s.a four", "5 s.a five", "6 s.a six");
  }

  @Test
  void marksWhatTheStreamHasDroppedAndTakesNoJob() throws Exception {
    start("");
    create("workqueue", "a", "b", "c", "d", "e", "f");
    List.of(1, 3, 4, 6)
        .forEach(sequence -> ask("$JS.API.STREAM.MSG.DELETE.S", "{\"seq\":" + sequence + "}"));
    reload(queue());
    expect("dropped 1-1", "2 s.a b", "dropped 3-4", "5 s.a e", "dropped 6-6");
    JsonObject state = JsonObject.read(ask("$JS.API.STREAM.INFO.S", "")).object("state");
    assertEquals(
        List.of(2L, 0L), List.of(state.number("messages"), state.number("consumer_count")));
  }

  @Test
  void marksANewStreamOfTheSameNameThatHasOvertakenIt() throws Exception {
    start(queue());
    create("limits", "old");
    expect("1 s.a old");
    reload("");
    ask("$JS.API.STREAM.DELETE.S", "");
    create("limits", "new", "newer");
    reload(queue());
    expect("reset", "1 s.a new", "2 s.a newer");
  }

  @Test
  void copiesBesideASubscriberThatAnswersFirst() throws Exception {
    start("");
    create("limits", "one", "two");
    byte[] gone = "{\"error\":{\"err_code\":10037}}".getBytes(UTF_8);
    client.subscribe("$JS.API.*.MSG.>", null, request -> client.publish(request.reply(), gone));
    client.subscribe(
        "$JS.API.*.INFO.*", null, request -> client.publish(request.reply(), new byte[0]));
    reload(queue());
    expect("1 s.a one", "2 s.a two");
  }

  /** Starts a server without queues, and gives a context for copiers. */
  private PluginContext host() throws IOException {
    CompletableFuture<PluginContext> context = new CompletableFuture<>();
    ServerPlugin host = context::complete;
    server = configure("").plugin("host", host).build().start();
    client = server.client("$G");
    return context.join();
  }

  /** Runs a copier on a type of file system, while a test looks at it. */
  private void copying(
      PluginContext context, String type, boolean insists, ThrowingConsumer<QueueCopier> test)
      throws Throwable {
    QueueOptions options =
        new QueueOptions("$G", "S", folder.resolve("queue"), QueueOptions.MIN_SIZE, insists);
    QueueCopier copier =
        new QueueCopier(context, QueueOptions.of(options.fields()), directory -> type);
    Thread thread = new Thread(copier);
    thread.start();
    try {
      test.accept(copier);
    } finally {
      copier.stop();
      thread.join();
    }
  }

  private static void await(QueueCopier copier, String text) throws InterruptedException {
    while (!described(copier).contains(text)) {
      Thread.sleep(5);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "nfs4, false, false",
    "fuse.sshfs, false, false",
    "nfs4, true, true",
    "zfs, false, true",
    "btrfs, false, true",
    "apfs, false, true",
    "ext4, false, true"
  })
  void copiesToARemoteFileSystemOnlyIfTheUserInsists(String type, boolean insists, boolean copies)
      throws Throwable {
    PluginContext context = host();
    create("limits", "one");
    copying(
        context,
        type,
        insists,
        copier -> {
          await(copier, copies ? "\"last_seq\":1" : "allow_unsafe_file_system");
          assertEquals(!copies, described(copier).contains("\"error\":\"" + type));
          assertEquals(copies, Files.exists(folder.resolve("queue")));
        });
  }

  @Test
  void showsTheLagOfAQueueThatCannotBeWritten() throws Throwable {
    PluginContext context = host();
    create("limits", "one", "two");
    copying(context, "nfs4", false, copier -> await(copier, "\"last_seq\":0,\"lag\":2,\"error"));
    copying(context, "zfs", false, copier -> await(copier, "\"last_seq\":2,\"lag\":0}"));
    ask("s.a", "three");
    copying(
        context,
        "nfs4",
        false,
        copier -> {
          await(copier, "\"last_seq\":2,\"lag\":1,\"error");
          ask("s.a", "four");
          await(copier, "\"last_seq\":2,\"lag\":2,\"error");
          ask("$JS.API.STREAM.DELETE.S", "");
          create("limits", "a", "b", "c");
          await(copier, "\"last_seq\":2,\"lag\":3,\"error");
        });
  }

  private static String described(QueueCopier copier) {
    JsonOut out = new JsonOut();
    copier.describe(out);
    return out.text();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "S | a queue is a block",
        "{ stream: S, dir: q } | max_size of at least",
        "{ stream: S, max_size: 1GB } | needs dir",
        "{ stream: a.b, dir: q, max_size: 1GB } | the name of one stream",
        "{ account: NOBODY, stream: S, dir: q, max_size: 1GB } | NOBODY",
        "{ stream: S, dir: q, max_size: 1GB, filter: x } | unknown field",
        "{ stream: S, dir: q, max_size: 1GB }, { stream: T, dir: x/../q, max_size: 1GB } | a dir of its own"
      })
  void refusesABadQueue(String queues, String error) throws IOException {
    String said = assertThrows(ConfigRejectedException.class, configure(queues)::test).getMessage();
    assertTrue(said.contains(error), said);
  }
}
