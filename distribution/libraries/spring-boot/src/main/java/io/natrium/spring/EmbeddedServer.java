package io.natrium.spring;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.config.Overlay;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.tcp.TcpPlugin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.Assert;
import org.springframework.util.FileSystemUtils;

/**
 * The server inside the application, with its temporary store. Thread: that of the application
 * context starts and closes it; any thread reads it.
 */
final class EmbeddedServer implements NatsConnectionDetails, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedServer.class);
  private static final int ANY_PORT = -1;

  private final NatsServer server;
  private Path temporaryStore;
  private volatile Monitoring monitoring;

  /** Starts the server. Blocks until clients can connect. */
  EmbeddedServer(NatriumProperties.Server properties, List<NatsServerCustomizer> customizers)
      throws IOException {
    NatsServer.Builder builder =
        NatsServer.builder()
            .plugin("tcp", new TcpPlugin())
            .plugin("auth-basic", new BasicAuthPlugin())
            .pluginWhenConfigured("jetstream", new JetStreamPlugin())
            .plugin("spring", context -> monitoring = context.monitoring())
            .classPathPlugins();
    if (properties.configFile() == null) {
      builder.configText(properties.config()).overlay(flags(properties));
    } else {
      Assert.state(
          properties.config().isEmpty() && properties.storeDir() == null,
          "natrium.server.config-file stands alone: move config and store-dir into that file");
      builder.configFile(properties.configFile());
    }
    try {
      customizers.forEach(customizer -> customizer.customize(builder));
      server = builder.build().start();
    } catch (RuntimeException failure) {
      FileSystemUtils.deleteRecursively(temporaryStore);
      throw failure;
    }
  }

  private Overlay flags(NatriumProperties.Server properties) throws IOException {
    Overlay flags =
        Overlay.none()
            .text("host", properties.host(), "net")
            .integer("port", properties.port() == 0 ? ANY_PORT : properties.port());
    if (!properties.jetstream()) {
      return flags;
    }
    Path store = properties.storeDir();
    if (store == null) {
      temporaryStore = Files.createTempDirectory("natrium-spring-");
      store = temporaryStore;
      LOG.warn(
          "Streams are deleted when the application stops; set natrium.server.store-dir to keep them");
    }
    // Outside the block, so that a store_dir within it is an error and is not silently replaced.
    return flags.bool("jetstream.enabled", true, "enable").text("store_dir", store.toString());
  }

  NatsServer server() {
    return server;
  }

  @Override
  public String getUrl() {
    return server.ports().nats().get(0);
  }

  /** A monitoring document such as {@code HEALTHZ}; empty if the server has none of that name. */
  Optional<JsonObject> document(String name) {
    return monitoring
        .byName(name)
        .map(
            endpoint -> {
              JsonOut out = new JsonOut();
              endpoint.answer(MonitorRequest.EMPTY, out);
              return JsonObject.read(out.text());
            });
  }

  @Override
  public void close() throws IOException {
    server.close();
    FileSystemUtils.deleteRecursively(temporaryStore);
  }
}
