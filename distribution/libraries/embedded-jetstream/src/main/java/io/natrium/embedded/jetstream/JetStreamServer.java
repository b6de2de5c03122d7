package io.natrium.embedded.jetstream;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.config.Overlay;
import io.natrium.tcp.TcpPlugin;
import java.nio.file.Path;

/**
 * Starts a server with JetStream in this JVM. Thread: any.
 *
 * <pre>{@code
 * try (NatsServer server = JetStreamServer.start(Path.of("data"))) {
 *   Connection nats = Nats.connect(server.ports().nats().get(0));
 * }
 * }</pre>
 */
public final class JetStreamServer {

  /** Later keys win. Without a line break, so that errors name the caller's line numbers. */
  private static final String DEFAULTS = "host: 127.0.0.1, port: -1, jetstream: true, ";

  private JetStreamServer() {}

  /**
   * Starts a server on a free loopback port, and returns when clients can connect.
   *
   * @param storeDirectory keeps the streams; created if it is missing
   */
  public static NatsServer start(Path storeDirectory) {
    return start(storeDirectory, "");
  }

  /**
   * Starts a server with further configuration, and with the plugins on the class path.
   *
   * @param storeDirectory keeps the streams; created if it is missing
   * @param config keys in the language of nats-server, such as {@code port: 4222}, without a {@code
   *     store_dir}
   * @throws io.natrium.kernel.ServerStartException if the port or the store is in use
   */
  public static NatsServer start(Path storeDirectory, String config) {
    return NatsServer.builder()
        .configText(DEFAULTS + config)
        .overlay(Overlay.none().text("store_dir", storeDirectory.toString(), "storedir"))
        .plugin("tcp", new TcpPlugin()) // by name, because a merged jar loses the manifests
        .plugin("jetstream", new JetStreamPlugin())
        .classPathPlugins()
        .build()
        .start();
  }
}
