package io.natrium.kernel.conductor;

import io.natrium.kernel.auth.AuthCoordinator;
import io.natrium.kernel.options.ListenerOptions;
import io.natrium.kernel.transport.ExposedPort;
import io.natrium.kernel.transport.TransportRegistry;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.TlsOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the operator which listeners admit everybody, whenever one begins to. Thread: any. */
final class ListenerReport {

  private static final Logger LOG = LoggerFactory.getLogger(Conductor.class);
  private static final String LOCAL = "Clients on this machine may connect without credentials";

  /** The server's users do not guard these, and their plugins warn of them. */
  private static final Set<String> WITH_OWN_LOGIN = Set.of("cluster", "gateway", "monitoring");

  private static final Map<String, String> ALIASES = Map.of("websocket", "ws", "leafnodes", "leaf");

  private final AuthCoordinator auth;
  private final TransportRegistry transports;
  private List<String> logged = List.of();

  ListenerReport(AuthCoordinator auth, TransportRegistry transports) {
    this.auth = auth;
    this.transports = transports;
  }

  /**
   * Logs what is new since the last call.
   *
   * @param clientPort the one that is bound, or 0 if there is no client listener
   */
  synchronized void logIfChanged(ListenerOptions clients, int clientPort, ConfigMap config) {
    List<String> lines = auth.required() ? List.of() : lines(clients, clientPort, config);
    for (String line : lines) {
      if (logged.contains(line)) {
        continue;
      }
      if (line.equals(LOCAL)) {
        LOG.info(LOCAL);
      } else {
        LOG.warn("{}", line);
      }
    }
    logged = lines;
  }

  private List<String> lines(ListenerOptions clients, int clientPort, ConfigMap config) {
    TlsOptions tls = clients.tls();
    boolean isOpen =
        clientPort > 0
            && (tls == null || !(tls.verify() || tls.verifyAndMap()) || clients.allowNonTls());
    boolean isLocal = ExposedPort.isLoopback(clients.host());
    List<ExposedPort> exposed = transports.exposed();
    if (isOpen && isLocal && exposed.isEmpty()) {
      return List.of(LOCAL);
    }
    List<String> lines = new ArrayList<>();
    if (isOpen && !isLocal) {
      lines.add(warning(clients.host()));
    }
    for (ExposedPort port : exposed) {
      if (port.address().port() != clientPort
          && !WITH_OWN_LOGIN.contains(port.kind())
          && !isGuarded(port.kind(), config)) {
        String kind = port.kind().isEmpty() ? "a plugin's" : "the " + port.kind();
        lines.add(warning(kind + " listener on " + port.address()));
      }
    }
    return lines;
  }

  private static String warning(String place) {
    return "Everyone who reaches "
        + place
        + " may connect without credentials; configure \"authorization\" or \"accounts\", or"
        + " listen on 127.0.0.1";
  }

  /** Whether the block that is named like a listener gives it a login, or demands certificates. */
  private static boolean isGuarded(String kind, ConfigMap config) {
    Optional<ConfigMap> block =
        config
            .block(kind, ALIASES.getOrDefault(kind, kind))
            .or(() -> config.block("plugins").flatMap(plugins -> plugins.block(kind)));
    return block
            .flatMap(own -> own.block("authorization", "authentication"))
            .flatMap(login -> login.findLast("user", "username", "users", "token", "nkey"))
            .isPresent()
        || block
            .flatMap(own -> own.block("tls"))
            .map(tls -> ConfigFields.of(tls, new Problems()))
            .filter(
                tls -> tls.bool("verify").orElse(false) || tls.bool("verify_and_map").orElse(false))
            .isPresent();
  }
}
