package io.natrium.kernel.conductor;

import io.natrium.kernel.options.TimingOptions;
import io.natrium.spi.auth.ConnectionType;
import io.natrium.spi.config.ConfigBoolean;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.plugin.ServerProfile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What plugins may say of the server. Thread: any. */
record Profile(CurrentOptions current, Configuration configuration, boolean listening)
    implements ServerProfile {

  private static final Set<String> NOT_STANDARD =
      Set.of("websocket", "ws", "mqtt", "leafnodes", "leaf", "cluster", "gateway");

  @Override
  public String host() {
    return current.info().host();
  }

  @Override
  public String listenHost() {
    return current.options().listener().host();
  }

  @Override
  public int listenPort() {
    int port = current.options().listener().port();
    return listening || port < 0 ? port : 0;
  }

  @Override
  public Optional<TlsOptions> tls() {
    return Optional.ofNullable(current.options().listener().tls());
  }

  @Override
  public String cluster() {
    return current.advertised().cluster();
  }

  @Override
  public List<String> connectUrls() {
    return listening ? current.addresses() : List.of();
  }

  @Override
  public List<String> tags() {
    return current.options().identity().tags();
  }

  @Override
  public Optional<Path> storeDirectory() {
    String folder = current.options().files().storeDir();
    return folder.isEmpty() ? Optional.empty() : Optional.of(Path.of(folder));
  }

  @Override
  public int maxPayload() {
    return current.options().limits().maxPayload();
  }

  @Override
  public Duration pingInterval() {
    return current.options().timing().pingInterval();
  }

  @Override
  public int pingMax() {
    return current.options().timing().pingMax();
  }

  @Override
  public Set<ConnectionType> certificateWays() {
    ConfigMap root = configuration.current().reading().root();
    Set<ConnectionType> types = EnumSet.noneOf(ConnectionType.class);
    if (maps(root)
        || pluginMaps(root)
        || block(root, "plugins").filter(Profile::pluginMaps).isPresent()) {
      types.add(ConnectionType.STANDARD);
    }
    if (mapsIn(root, "websocket", "ws")) {
      types.add(ConnectionType.WEBSOCKET);
    }
    if (mapsIn(root, "mqtt")) {
      types.addAll(EnumSet.of(ConnectionType.MQTT, ConnectionType.MQTT_WS));
    }
    if (mapsIn(root, "leafnodes", "leaf")) {
      types.addAll(EnumSet.of(ConnectionType.LEAFNODE, ConnectionType.LEAFNODE_WS));
    }
    return types;
  }

  /** The clients of a plugin's listener count as standard ones. */
  private static boolean pluginMaps(ConfigMap blocks) {
    return blocks.entries().stream()
        .filter(entry -> !NOT_STANDARD.contains(ConfigMap.fold(entry.key())))
        .anyMatch(entry -> entry.value() instanceof ConfigMap listener && maps(listener));
  }

  private static boolean mapsIn(ConfigMap root, String... names) {
    return block(root, names).filter(Profile::maps).isPresent();
  }

  private static boolean maps(ConfigMap listener) {
    return block(listener, "tls")
        .flatMap(tls -> tls.findLast("verify_and_map", "map"))
        .map(ConfigMap.Entry::value)
        .filter(ConfigBoolean.class::isInstance)
        .map(flag -> ((ConfigBoolean) flag).value())
        .orElse(false);
  }

  private static Optional<ConfigMap> block(ConfigMap map, String... names) {
    return map.findLast(names)
        .map(ConfigMap.Entry::value)
        .filter(ConfigMap.class::isInstance)
        .map(ConfigMap.class::cast);
  }

  @Override
  public boolean reportsAttempt(int attempt, boolean reconnecting) {
    TimingOptions timing = current.options().timing();
    int each = reconnecting ? timing.reconnectErrorReports() : timing.connectErrorReports();
    return attempt == 1 || attempt % Math.max(1, each) == 0;
  }
}
