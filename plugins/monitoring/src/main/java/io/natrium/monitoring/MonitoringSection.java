package io.natrium.monitoring;

import io.natrium.monitoring.MonitoringOptions.Clients;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.wire.Quoted;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Reads {@code http_port} and its companions. Thread: whoever reads the configuration. */
final class MonitoringSection implements ConfigSection<MonitoringOptions> {

  private static final int MAX_PORT = 65_535;
  private static final String PROFILING = "prof_port";

  private final BooleanSupplier running;

  MonitoringSection(BooleanSupplier running) {
    this.running = running;
  }

  @Override
  public String name() {
    return "monitoring";
  }

  @Override
  public Set<String> keys() {
    return Set.of(
        "http",
        "http_port",
        "monitor_port",
        "https",
        "https_port",
        "http_base_path",
        "monitoring",
        PROFILING,
        "prof_block_rate");
  }

  @Override
  public MonitoringOptions defaults() {
    return MonitoringOptions.NONE;
  }

  @Override
  public MonitoringOptions read(ConfigFields fields, Problems problems) {
    if (fields.value(PROFILING).isPresent() | fields.value("prof_block_rate").isPresent()) {
      problems.advice(
          fields.positionOf(PROFILING, "prof_block_rate"),
          "profiles in Go's format do not exist here; the field has no effect");
    }
    Optional<HostPort> http = fields.listen("http");
    Optional<HostPort> https = fields.listen("https");
    Optional<ConfigFields> access = fields.fields("monitoring");
    Login login = access.map(MonitoringSection::login).orElse(Login.NONE);
    boolean certificates = access.flatMap(block -> block.bool("verify")).orElse(false);
    Clients clients =
        access
            .flatMap(block -> block.bool("clients"))
            .map(all -> all ? Clients.ALL : Clients.NONE)
            .orElse(Clients.AS_CLIENT_PORT);
    AllowedOrigins origins = access.map(MonitoringSection::origins).orElse(AllowedOrigins.NONE);
    access.ifPresent(ConfigFields::finish);
    return new MonitoringOptions(
        http.or(() -> https).map(HostPort::host).orElse(""),
        port(fields, http, "http", "http_port", "monitor_port"),
        port(fields, https, "https", "https_port"),
        fields.text("http_base_path").orElse(""),
        login,
        certificates,
        clients,
        origins);
  }

  private static AllowedOrigins origins(ConfigFields block) {
    Set<String> listed = new HashSet<>();
    for (String text : block.texts("allowed_origins").orElse(List.of())) {
      AllowedOrigins.entry(text)
          .ifPresentOrElse(
              listed::add,
              () ->
                  block.error(
                      "allowed_origins",
                      Quoted.of(text) + " is not an origin such as https://app.example.com"));
    }
    return new AllowedOrigins(Set.copyOf(listed));
  }

  private static Login login(ConfigFields block) {
    String user = block.text("user", "username").orElse("");
    String password = block.text("password", "pass").orElse("");
    if (user.isEmpty() != password.isEmpty()) {
      block.error(user.isEmpty() ? "password" : "user", "user and password belong together");
    }
    return new Login(user, password, block.text("token").orElse(""));
  }

  /** A port by itself wins over that of an address, since the command line sets it. */
  private static int port(
      ConfigFields fields, Optional<HostPort> address, String key, String... alone) {
    int port = fields.smallInteger(alone).orElse(address.map(HostPort::port).orElse(0));
    if (port < -1 || port > MAX_PORT) {
      fields.error(fields.has(alone) ? alone[0] : key, "port " + port + " is out of range");
    }
    return port;
  }

  @Override
  public void check(MonitoringOptions own, ConfigView all, Problems problems) {
    if (own.httpPort() != 0 && own.httpsPort() != 0) {
      problems.error(
          Position.none(),
          String.format(
              "can't specify both HTTP (%d) and HTTPs (%d) ports",
              own.httpPort(), own.httpsPort()));
    } else if (own.encrypted() && !all.has("tls")) {
      problems.error(Position.none(), "TLS cert and key required for HTTPS");
    } else if (own.certificates() && !own.encrypted() && own.listens()) {
      problems.error(
          Position.none(), "\"verify\" of \"monitoring\" needs https_port in place of http_port");
    } else if (own.certificates() && own.encrypted() && !verifiesClients(all)) {
      problems.error(
          all.root().find("monitoring").map(ConfigMap.Entry::keyPosition).orElse(Position.none()),
          "\"verify\" of \"monitoring\" needs \"verify: true\" in the block \"tls\"");
    }
  }

  @Override
  public void test(MonitoringOptions own, ConfigView all, Problems problems) {
    if (!own.listens()) {
      return;
    }
    ConfigMap root = all.root();
    Position position =
        root.findLast("http", "http_port", "monitor_port", "https", "https_port")
            .map(ConfigMap.Entry::keyPosition)
            .orElse(Position.none());
    if (root.block("monitoring").flatMap(block -> block.find("allowed_origins")).isEmpty()) {
      problems.advice(
          position,
          "Safer than nats-server: pages of other sites cannot read the monitoring port"
              + (own.encrypted() || own.login().isAsked()
                  ? ""
                  : ", nor can a browser open it by a public DNS name")
              + ". List their origins in monitoring { allowed_origins }, or \"*\" for nats-server's"
              + " behavior");
    }
    if (own.clients() == Clients.AS_CLIENT_PORT && !own.identifiesPeers() && hasGuests(root)) {
      problems.advice(
          position,
          "Safer than nats-server: the dashboard connects without credentials only from the link"
              + " in the log. Write monitoring { clients: true } to admit all who reach the port");
    }
  }

  /** Whether the file itself admits clients without credentials. */
  private static boolean hasGuests(ConfigMap root) {
    boolean hasLogin =
        root.block("authorization")
            .flatMap(block -> block.findLast("user", "username", "users", "token", "auth_callout"))
            .or(() -> root.findLast("operator", "operators", "trusted", "trusted_keys"))
            .isPresent();
    return root.findLast("no_auth_user", "default_sentinel").isPresent()
        || !(hasLogin || hasUsersInAccounts(root));
  }

  /** Users of the system account alone leave the server open. */
  private static boolean hasUsersInAccounts(ConfigMap root) {
    String system =
        ConfigFields.of(root, new Problems()).text("system_account", "system").orElse("$SYS");
    return root.block("accounts").stream()
        .flatMap(accounts -> accounts.entries().stream())
        .anyMatch(
            account ->
                !account.key().equals(system)
                    && account.value() instanceof ConfigMap block
                    && block.find("users").isPresent());
  }

  private static boolean verifiesClients(ConfigView all) {
    return all.root()
        .findLast("tls")
        .filter(block -> TlsOptions.read(block, new Problems(), true).verify())
        .isPresent();
  }

  @Override
  public ReloadPlan plan(MonitoringOptions from, MonitoringOptions to) {
    return running.getAsBoolean() ? whileListening(from, to) : ReloadPlan.unchanged();
  }

  @Override
  public ReloadPlan testReload(MonitoringOptions from, MonitoringOptions to) {
    return from.listens() ? whileListening(from, to) : ReloadPlan.unchanged();
  }

  private static ReloadPlan whileListening(MonitoringOptions from, MonitoringOptions to) {
    if (from.equals(to)) {
      return ReloadPlan.unchanged();
    }
    if (from.listensAs(to)) {
      return ReloadPlan.apply(() -> {}); // each request is judged by the options in force
    }
    return ReloadPlan.reject(
        "config reload not supported for "
            + (from.httpPort() != to.httpPort()
                ? changed("HTTPPort", from.httpPort(), to.httpPort())
                : from.httpsPort() != to.httpsPort()
                    ? changed("HTTPSPort", from.httpsPort(), to.httpsPort())
                    : !from.host().equals(to.host())
                        ? changed("HTTPHost", from.host(), to.host())
                        : !from.basePath().equals(to.basePath())
                            ? changed("HTTPBasePath", from.basePath(), to.basePath())
                            : changed("verify", from.certificates(), to.certificates())));
  }

  private static String changed(String what, Object from, Object to) {
    return what + ": old=" + from + ", new=" + to;
  }
}
