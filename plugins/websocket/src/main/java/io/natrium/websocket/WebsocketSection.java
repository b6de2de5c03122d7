package io.natrium.websocket;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigInteger;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.EndpointAccessReader;
import io.natrium.tcp.api.ServerTls;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads {@code websocket}. Thread: whoever reads the configuration; plans run on the plugin's
 * control thread.
 */
final class WebsocketSection implements ConfigSection<WebsocketOptions> {

  private static final String[] KEYS = {"websocket", "ws"};
  private static final int MAX_PORT = 65_535;
  private static final int CLIENTS_PORT = 4222;
  private static final Set<String> EVERYWHERE = Set.of("0.0.0.0", "::");

  /** What happens to the running listener. */
  interface Listening {

    /** Prepares the change from one set of options to another; see {@link ConfigSection#plan}. */
    ReloadPlan plan(WebsocketOptions from, WebsocketOptions to);
  }

  private final Listening listening;

  WebsocketSection(Listening listening) {
    this.listening = listening;
  }

  @Override
  public String name() {
    return "websocket";
  }

  @Override
  public Set<String> keys() {
    return Set.of(KEYS);
  }

  @Override
  public WebsocketOptions defaults() {
    return WebsocketOptions.NONE;
  }

  @Override
  public WebsocketOptions read(ConfigFields fields, Problems problems) {
    return fields.fields(KEYS).map(WebsocketSection::readBlock).orElse(WebsocketOptions.NONE);
  }

  private static WebsocketOptions readBlock(ConfigFields block) {
    Optional<HostPort> listen = block.listen("listen");
    String host = block.text("host", "net").or(() -> listen.map(HostPort::host)).orElse("");
    int port = block.smallInteger("port").orElse(listen.map(HostPort::port).orElse(0));
    if (port < -1 || port > MAX_PORT) {
      block.error(block.has("port") ? "port" : "listen", "port " + port + " is out of range");
    }
    WebsocketOptions options =
        new WebsocketOptions(
            host.isEmpty() ? WebsocketOptions.DEFAULT_HOST : host,
            port,
            block.text("advertise").orElse(""),
            block.bool("no_tls").orElse(false),
            block.entry("tls").map(entry -> TlsOptions.read(entry, block.problems(), true)),
            block.bool("same_origin").orElse(false),
            block
                .texts(
                    "allowed_origins",
                    "allowed_origin",
                    "allow_origins",
                    "allow_origin",
                    "origins",
                    "origin")
                .orElse(WebsocketOptions.NONE.allowedOrigins()),
            handshakeTimeout(block),
            block.bool("compress", "compression").orElse(false),
            new WebsocketOptions.Cookies(
                block.text("jwt_cookie").orElse(""),
                block.text("user_cookie").orElse(""),
                block.text("pass_cookie").orElse(""),
                block.text("token_cookie").orElse("")),
            new EndpointAccessReader("websocket").read(block),
            block.textMap("headers").orElse(Map.of()),
            block.durationOrSeconds("ping_interval").filter(interval -> !interval.isZero()));
    block.finish();
    return options;
  }

  private static Duration handshakeTimeout(ConfigFields block) {
    ConfigValue value = block.value("handshake_timeout").orElse(null);
    Duration timeout = Duration.ZERO;
    if (value == null) {
      return WebsocketOptions.DEFAULT_HANDSHAKE_TIMEOUT;
    } else if (value instanceof ConfigInteger || value instanceof ConfigText) {
      try {
        timeout = GoDuration.read(value);
      } catch (IllegalArgumentException wrong) {
        block.error("handshake_timeout", wrong.getMessage());
      }
    } else {
      block.error(
          "handshake_timeout", "error parsing handshake timeout: unsupported type " + value.kind());
    }
    return timeout.isZero() || timeout.isNegative()
        ? WebsocketOptions.DEFAULT_HANDSHAKE_TIMEOUT
        : timeout;
  }

  @Override
  public void check(WebsocketOptions own, ConfigView all, Problems problems) {
    if (!own.listens()) {
      return; // as in the reference: without a port nothing else counts
    }
    Optional<ConfigMap.Entry> entry = all.root().findLast(KEYS);
    Position position = entry.map(ConfigMap.Entry::keyPosition).orElse(Position.none());
    new WebsocketRules(own, all, position, problems).check();
  }

  @Override
  public void test(WebsocketOptions own, ConfigView all, Problems problems) {
    if (!own.listens()) {
      return;
    }
    Optional<ConfigMap.Entry> entry = all.root().findLast(KEYS);
    Position position = entry.map(ConfigMap.Entry::keyPosition).orElse(Position.none());
    own.tls().ifPresent(tls -> ServerTls.test(tls, position, problems));
    if ((own.cookies().carryCredentials() || own.verifiesClients())
        && !own.sameOrigin()
        && own.allowedOrigins().isEmpty()) {
      problems.advice(
          position,
          "Safer than nats-server: only pages of the listener's own host log in by a cookie or a"
              + " client certificate alone. List the origins of your pages in allowed_origins");
    }
    HostPort clients = clients(ConfigFields.of(all.root(), new Problems()));
    if (own.port() == clients.port() && own.port() > 0 && overlap(own.host(), clients.host())) {
      problems.error(position, "port " + own.port() + " is taken by the listener of clients");
    }
  }

  /** Where clients without websocket connect. */
  private static HostPort clients(ConfigFields root) {
    HostPort listen = root.listen("listen").orElse(new HostPort("", CLIENTS_PORT));
    String host = root.text("host", "net").orElse(listen.host());
    return new HostPort(
        host.isEmpty() ? WebsocketOptions.DEFAULT_HOST : host,
        root.smallInteger("port").orElse(listen.port()));
  }

  private static boolean overlap(String one, String other) {
    return one.equals(other) || EVERYWHERE.contains(one) || EVERYWHERE.contains(other);
  }

  @Override
  public ReloadPlan plan(WebsocketOptions from, WebsocketOptions to) {
    return listening.plan(from, to);
  }

  @Override
  public ReloadPlan testReload(WebsocketOptions from, WebsocketOptions to) {
    return from.listens() ? whileListening(from, to, from.port()) : ReloadPlan.unchanged();
  }

  /** Refuses what cannot change while there is a listener: all but its certificates. */
  static ReloadPlan whileListening(WebsocketOptions from, WebsocketOptions to, int boundPort) {
    boolean keepsPort = to.port() == boundPort || (to.port() == -1 && from.listens());
    return keepsPort
            && from.with(to.port(), to.tls()).equals(to)
            && from.tls().isPresent() == to.tls().isPresent()
        ? ReloadPlan.unchanged()
        : ReloadPlan.reject(
            "config reload not supported for Websocket: only its block tls can"
                + " change while the server runs, the rest with a reload of the plugin");
  }
}
