package io.natrium.monitoring;

import io.natrium.monitoring.MonitoringOptions.Clients;
import io.natrium.spi.auth.AuthRegistry;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.plugin.ServerProfile;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when the dashboard's client begins to work without any login. A proxy on this machine that
 * adds no header looks like a local browser, so it would give that client to all of its users.
 * Thread: any.
 */
@NullMarked
final class OpenDashboard {

  private static final Logger LOG = LoggerFactory.getLogger(OpenDashboard.class);

  private final Supplier<MonitoringOptions> options;
  private final ServerProfile server;
  private final AuthRegistry auth;
  private final AtomicBoolean wasOpen = new AtomicBoolean();

  OpenDashboard(Supplier<MonitoringOptions> options, ServerProfile server, AuthRegistry auth) {
    this.options = options;
    this.server = server;
    this.auth = auth;
  }

  void check() {
    MonitoringOptions now = options.get();
    boolean isOpen =
        now.clients() != Clients.NONE
            && !now.login().isAsked()
            && !server.tls().map(TlsOptions::verify).orElse(false)
            && auth.admitsAnonymous();
    if (!wasOpen.getAndSet(isOpen) && isOpen) {
      LOG.warn(
          "The dashboard can publish and subscribe without a login, also for the users of a proxy"
              + " on this machine; configure users, or set \"clients: false\" in \"monitoring\"");
    }
  }
}
