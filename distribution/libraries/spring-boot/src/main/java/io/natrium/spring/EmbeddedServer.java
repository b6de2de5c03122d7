package io.natrium.spring;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.jetstream.TestRun;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ServerState;
import io.natrium.kernel.config.Overlay;
import io.natrium.shared.config.ConfigParser;
import io.natrium.shared.config.ConfigSource;
import io.natrium.shared.config.ConfigSyntaxException;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.tcp.TcpPlugin;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.Assert;

/**
 * The server inside the application. Thread: that of the application context starts and closes it;
 * any thread reads it.
 */
final class EmbeddedServer implements NatsConnectionDetails, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedServer.class);
  private static final int ANY_PORT = -1;

  private final NatsServer server;
  private volatile Monitoring monitoring;

  /** Starts the server. Blocks until clients can connect. */
  EmbeddedServer(
      NatriumProperties.Server properties,
      String application,
      ConfigurableEnvironment environment,
      List<NatsServerCustomizer> customizers) {
    ServerUrlProperty url = ServerUrlProperty.of(environment);
    NatsServer.Builder builder =
        NatsServer.builder()
            .plugin("tcp", new TcpPlugin())
            .plugin("auth-basic", new BasicAuthPlugin())
            .pluginWhenConfigured(
                "jetstream", new JetStreamPlugin(application, properties.configFile() != null))
            .plugin("spring", context -> monitoring = context.monitoring())
            .classPathPlugins();
    Overlay hosts = TestRun.isActive() ? Overlay.none().loopbackByDefault() : Overlay.none();
    if (properties.configFile() == null) {
      builder
          .configText(properties.config())
          .overlay(flags(properties, address(properties, environment, url)).then(hosts));
    } else {
      Assert.state(
          properties.config().isEmpty() && properties.storeDir() == null,
          "natrium.server.config-file stands alone: move config and store-dir into that file");
      builder.configFile(properties.configFile()).overlay(hosts);
      Stream.of("host", "port", "jetstream")
          .filter(name -> isSet(name, environment))
          .forEach(
              name ->
                  LOG.warn("natrium.server.{} is ignored beside natrium.server.config-file", name));
    }
    customizers.forEach(customizer -> customizer.customize(builder));
    server = builder.build().start();
    server.ports().nats().stream().findFirst().ifPresent(actual -> announce(actual, url));
  }

  private static void announce(String actual, ServerUrlProperty url) {
    url.told()
        .filter(early -> !early.endsWith(actual.substring(actual.lastIndexOf(':'))))
        .ifPresent(
            early ->
                LOG.warn(
                    "{} was read as {} before the server started at {}; give its port as natrium.server.port",
                    ServerUrlProperty.KEY,
                    early,
                    actual));
    url.listensAt(actual);
  }

  private static boolean isSet(String name, ConfigurableEnvironment environment) {
    return Binder.get(environment).bind("natrium.server." + name, String.class).isBound();
  }

  /** The host is always that of the property, so that no text opens the server by mistake. */
  private static Overlay address(
      NatriumProperties.Server properties,
      ConfigurableEnvironment environment,
      ServerUrlProperty url) {
    Set<String> keys = keysOf(properties.config());
    boolean keepsPort = keys.contains("port") && !isSet("port", environment);
    Stream.of("listen", "host", "net", "port")
        .filter(key -> keys.contains(key) && !(keepsPort && key.equals("port")))
        .forEach(
            key ->
                LOG.warn(
                    "natrium.server.host and natrium.server.port override \"{}\" in natrium.server.config",
                    key));
    Overlay host = Overlay.none().text("host", properties.host(), "net");
    int port = properties.port() > 0 ? properties.port() : url.chosenPort().orElse(ANY_PORT);
    return keepsPort ? host : host.integer("port", port);
  }

  private static Set<String> keysOf(String config) {
    try {
      return new ConfigParser(ConfigSource.system())
          .parseText(config).entries().stream()
              .map(entry -> ConfigMap.fold(entry.key()))
              .collect(Collectors.toSet());
    } catch (ConfigSyntaxException broken) {
      LOG.debug("The start will say what is wrong with natrium.server.config", broken);
      return Set.of();
    }
  }

  private static Overlay flags(NatriumProperties.Server properties, Overlay flags) {
    if (!properties.jetstream()) {
      return flags;
    }
    Overlay enabled = flags.bool("jetstream.enabled", true, "enable");
    // Outside the block, so that a store_dir within it is an error and is not silently replaced.
    return properties.storeDir() == null
        ? enabled
        : enabled.text("store_dir", properties.storeDir().toString());
  }

  NatsServer server() {
    return server;
  }

  @Override
  public String getUrl() {
    return server.ports().nats().get(0);
  }

  /** What keeps the server from being healthy, as the details of a health indicator. */
  Map<String, Object> problems() {
    ServerState state = server.state();
    if (state != ServerState.RUNNING) {
      return Map.of("state", state);
    }
    String error = document("HEALTHZ").orElseThrow().text("error");
    return error.isEmpty() ? Map.of() : Map.of("error", error);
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
  public void close() {
    server.close();
  }
}
