package io.natrium.monitoring;

import io.natrium.monitoring.MonitoringOptions.Clients;
import io.natrium.spi.auth.AuthRegistry;
import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the log what the monitoring port offers without a login, whenever that begins. Thread: any.
 */
@NullMarked
final class OpenDashboard {

  private static final Logger LOG = LoggerFactory.getLogger(OpenDashboard.class);

  private final Supplier<MonitoringOptions> options;
  private final AuthRegistry auth;
  private final HttpListener listener;
  private final Supplier<String> link;
  private final AtomicBoolean wasReadable = new AtomicBoolean();
  private final AtomicBoolean wasOpen = new AtomicBoolean();
  private final AtomicBoolean hadLink = new AtomicBoolean();

  OpenDashboard(
      Supplier<MonitoringOptions> options,
      AuthRegistry auth,
      HttpListener listener,
      Supplier<String> link) {
    this.options = options;
    this.auth = auth;
    this.listener = listener;
    this.link = link;
  }

  void check() {
    MonitoringOptions now = options.get();
    InetAddress bound = listener.boundTo();
    if (begins(wasReadable, !now.identifiesPeers() && !bound.isLoopbackAddress())) {
      LOG.warn(
          "Everyone who reaches {} may read user names and subjects; set a login in"
              + " \"monitoring\", or listen on 127.0.0.1",
          listener.address());
    }
    boolean hasGuests = !now.identifiesPeers() && auth.admitsAnonymous();
    if (begins(wasOpen, hasGuests && now.clients() == Clients.ALL)) {
      LOG.warn(
          "Everyone who reaches {} may publish and subscribe through the dashboard; configure"
              + " users, or remove \"clients: true\" from \"monitoring\"",
          listener.address());
    }
    boolean isLocal = bound.isLoopbackAddress() || bound.isAnyLocalAddress();
    if (begins(hadLink, hasGuests && isLocal && now.clients() == Clients.AS_CLIENT_PORT)) {
      LOG.info("To publish and subscribe in the dashboard, open {}", link.get());
    }
  }

  private static boolean begins(AtomicBoolean held, boolean holds) {
    return !held.getAndSet(holds) && holds;
  }
}
