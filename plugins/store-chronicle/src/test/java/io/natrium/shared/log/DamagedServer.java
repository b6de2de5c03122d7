package io.natrium.shared.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.chronicle.ChroniclePlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** A server with one shard, whose files a test replaces between two starts. */
final class DamagedServer implements AutoCloseable {

  static final int PAYLOAD = 1000;
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  final Path store;
  private final String config;
  private NatsServer server;
  private InternalClient client;
  private Monitoring monitoring;

  DamagedServer(Path directory, String journal, String key) {
    store = directory.resolve("jetstream/natrium");
    config =
        "jetstream { store_dir: '%s', file_shards: 1, journal: %s %s }"
            .formatted(directory, journal, key.isEmpty() ? "" : ", key: " + key);
  }

  DamagedServer start() {
    close();
    server =
        NatsServer.builder()
            .configText(config)
            .withoutListener()
            .plugin("store-chronicle", new ChroniclePlugin())
            .plugin("jetstream", new JetStreamPlugin())
            .plugin("probe", context -> monitoring = context.monitoring())
            .build()
            .start();
    client = server.client("$G");
    return this;
  }

  JsonObject ask(String subject, String body) {
    return ask(Message.of(subject, null, null, body.getBytes(UTF_8)));
  }

  void rollUp(String subject) {
    byte[] headers = "NATS/1.0\r\nNats-Rollup: sub\r\n\r\n".getBytes(UTF_8);
    assertFalse(ask(Message.of(subject, null, headers, new byte[0])).has("error"));
  }

  private JsonObject ask(Message request) {
    Message answer = client.request(request, PATIENCE).toCompletableFuture().join();
    return JsonObject.read(new String(answer.payload(), UTF_8));
  }

  JsonObject api(String subject, String body) {
    return ask("$JS.API." + subject, body.replace('\'', '"'));
  }

  void must(String subject, String body) {
    JsonObject answer = api(subject, body);
    assertFalse(answer.has("error"), answer::toString);
  }

  void stream(String verb, String name, String more) {
    must(
        "STREAM." + verb + "." + name,
        "{'name':'%s','subjects':['%s.*']%s}".formatted(name, name, more));
  }

  static String payload(String stream, long sequence) {
    return ("<" + stream + sequence + ">").repeat(PAYLOAD).substring(0, PAYLOAD);
  }

  /** Publishes the next message of a stream, on one of five subjects, and returns its sequence. */
  long publish(String stream) {
    long next = state(stream).number("last_seq") + 1;
    assertEquals(next, ask(stream + "." + next % 5, payload(stream, next)).number("seq"));
    return next;
  }

  JsonObject state(String stream) {
    return api("STREAM.INFO." + stream, "").object("state");
  }

  /** The sequences that the stream reports as lost. */
  List<Long> lost(String stream) {
    Object listed = state(stream).object("lost").members().getOrDefault("msgs", List.of());
    return ((List<?>) listed).stream().map(each -> ((Number) each).longValue()).toList();
  }

  /** The messages that can be read up to a sequence. */
  Map<Long, JsonObject> messages(String stream, long last) {
    Map<Long, JsonObject> found = new TreeMap<>();
    for (long sequence = 1; sequence <= last; sequence++) {
      JsonObject answer = api("STREAM.MSG.GET." + stream, "{'seq':" + sequence + "}");
      if (answer.has("message")) {
        found.put(sequence, answer.object("message"));
      }
    }
    return found;
  }

  boolean isHealthy(String... flags) {
    MonitorRequest request = MonitorRequest.EMPTY;
    for (String flag : flags) {
      request = request.with(flag, true);
    }
    JsonOut out = new JsonOut();
    monitoring.byName("HEALTHZ").orElseThrow().answer(request, out);
    return JsonObject.read(out.text()).text("status").equals("ok");
  }

  /**
   * Fills the log with a stream FILLER until all messages are sealed and their segments are gone.
   */
  void seal() throws Exception {
    stream("CREATE", "FILLER", ",'metadata':{'natrium.compression':'zstd'}");
    List<Path> filled = fillNewestSegment();
    await(() -> filled.stream().allMatch(Files::notExists));
  }

  /**
   * Makes the newest segment alone worth sealing, and returns all segments. A checkpoint, such as
   * that for the key of a deleted stream, may begin another one at any time.
   */
  private List<Path> fillNewestSegment() throws IOException {
    List<Path> before = segments();
    for (int i = 0; i < 5; i++) {
      ask("FILLER.x", "x".repeat(500_000));
    }
    return before.equals(segments()) ? before : fillNewestSegment();
  }

  /** Erases a message, and waits for the checkpoint that this takes. */
  void erase(String stream, long sequence) throws Exception {
    List<Path> before = segments();
    must("STREAM.MSG.DELETE." + stream, "{'seq':" + sequence + "}");
    await(() -> !before.containsAll(segments()));
  }

  List<Path> segments() throws IOException {
    try (var all = Files.list(store.resolve("journal"))) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  /** Stops, and returns the files by their relative paths. */
  Map<Path, byte[]> files() throws IOException {
    close();
    Files.deleteIfExists(store.resolve("RESERVE"));
    return StoreContent.read(store);
  }

  /** Stops, and replaces all files. */
  void files(Map<Path, byte[]> files) throws IOException {
    close();
    for (Path file : StoreContent.files(Files.createDirectories(store))) {
      if (!file.endsWith("RESERVE")) {
        Files.delete(file);
      }
    }
    for (Map.Entry<Path, byte[]> file : files.entrySet()) {
      Files.createDirectories(store.resolve(file.getKey()).getParent());
      Files.write(store.resolve(file.getKey()), file.getValue());
    }
  }

  static void await(Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.call()) {
      assertTrue(System.nanoTime() < end, "it does not become so");
      LockSupport.parkNanos(20_000_000);
    }
  }

  @Override
  public void close() {
    if (server != null) {
      client.close();
      server.close();
      server = null;
    }
  }
}
