package io.natrium.mqtt.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.mqtt.MqttPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.MqttPeer;
import io.natrium.websocket.WebsocketPlugin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/** A server that takes MQTT clients on a loopback port. Thread: any. */
final class MqttServer implements AutoCloseable {

  private static final String PATIENT = "js_api_timeout: \"30s\"\n";

  private final EmbeddedServer server;

  private final Path store;

  private MqttServer(EmbeddedServer server, Path store) {
    this.server = server;
    this.store = store;
  }

  /** A server with further lines inside and outside the block {@code mqtt}. */
  static MqttServer start(Path store, String block, String rest) {
    return start(store, block, rest, Map.of());
  }

  /** The same with further plugins. */
  static MqttServer start(
      Path store, String block, String rest, Map<String, ServerPlugin> plugins) {
    return start(store, block, rest, more -> plugins.forEach(more::plugin));
  }

  /** The same with further settings. */
  static MqttServer start(
      Path store, String block, String rest, Consumer<NatsServer.Builder> settings) {
    Path config = write(store, block, rest);
    return new MqttServer(
        EmbeddedServer.start(
            "",
            more -> {
              more.plugin("websocket", new WebsocketPlugin());
              more.plugin("jetstream", new JetStreamPlugin()).plugin("mqtt", new MqttPlugin());
              settings.accept(more);
              return more.configFile(config);
            }),
        store);
  }

  private static Path write(Path store, String block, String rest) {
    String config =
        "listen: \"127.0.0.1:-1\"\njetstream { store_dir: '%s' }\nmqtt {\nlisten: \"127.0.0.1:-1\"\n%s\n}\n%s\n";
    try {
      return Files.writeString(
          store.resolve("server.conf"), config.formatted(store, PATIENT + block, rest));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void reload(String block, String rest) throws Exception {
    write(store, block, rest);
    server.server().reload();
  }

  MqttPeer.Connect connect(int version) {
    return new MqttPeer.Connect(port()).version(version);
  }

  /** Sends a request in the default account, and reads the answer as JSON. */
  JsonObject ask(String subject, String body) {
    return ask(server.server(), subject, body);
  }

  static JsonObject ask(NatsServer server, String subject, String body) {
    try (InternalClient client = server.client("$G")) {
      Message answer =
          client
              .request(subject, body.replace('\'', '"').getBytes(UTF_8), Duration.ofSeconds(30))
              .toCompletableFuture()
              .join();
      return JsonObject.read(new String(answer.payload(), UTF_8));
    }
  }

  /** The state of a stream of the default account. */
  JsonObject state(String stream) {
    return ask("$JS.API.STREAM.INFO." + stream, "").object("state");
  }

  EmbeddedServer nats() {
    return server;
  }

  int port() {
    return URI.create(server.server().ports().of("mqtt").get(0)).getPort();
  }

  @Override
  public void close() {
    server.close();
  }
}
