package io.natrium.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** A server with JetStream and one client, which a test restarts on the same store. */
public final class StoreServer implements AutoCloseable {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final Path directory;
  private final Map<String, ServerPlugin> plugins = new HashMap<>();
  private NatsServer server;
  private InternalClient client;

  public StoreServer(Path directory) {
    this.directory = directory;
  }

  /** Adds a plugin from the next start on. */
  public StoreServer with(String id, ServerPlugin plugin) {
    plugins.put(id, plugin);
    return this;
  }

  /** Starts or restarts, with more keys in the block {@code jetstream}. */
  public StoreServer start(String keys) {
    close();
    NatsServer.Builder builder = NatsServer.builder();
    plugins.forEach(builder::plugin);
    server =
        builder
            .configText("jetstream { store_dir: '%s'%n%s }".formatted(directory, keys))
            .withoutListener()
            .plugin("jetstream", new JetStreamPlugin())
            .build()
            .start();
    client = server.client("$G");
    return this;
  }

  public Path store() {
    return directory.resolve("jetstream").resolve("natrium");
  }

  public InternalClient client() {
    return client;
  }

  public Message request(String subject, String header, byte[] body) {
    byte[] headers =
        header.isEmpty() ? null : ("NATS/1.0\r\n" + header + "\r\n\r\n").getBytes(UTF_8);
    return client
        .request(Message.of(subject, null, headers, body), PATIENCE)
        .toCompletableFuture()
        .join();
  }

  public JsonObject ask(String subject, String header, byte[] body) {
    byte[] answer = request(subject, header, body).payload();
    return JsonObject.read(answer.length == 0 ? "{}" : new String(answer, UTF_8));
  }

  public JsonObject ask(String subject, String body) {
    return ask(subject, "", body.getBytes(UTF_8));
  }

  /** Asks the API. Single quotes in the body stand for double ones. */
  public JsonObject api(String subject, String body) {
    return ask("$JS.API." + subject, body.replace('\'', '"'));
  }

  public JsonObject state(String stream) {
    return api("STREAM.INFO." + stream, "").object("state");
  }

  public String payload(String stream, long sequence) {
    JsonObject message =
        api("STREAM.MSG.GET." + stream, "{'seq':" + sequence + "}").object("message");
    return new String(Base64.getDecoder().decode(message.text("data", "")), UTF_8);
  }

  /** Waits until something is so. */
  public static void await(Callable<Boolean> condition) throws Exception {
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
