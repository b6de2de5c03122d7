package io.natrium.system.operations;

import io.natrium.shared.system.PluginControl;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.MonitorRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Fails while nobody can log in because a required authenticator is gone. Thread: any. */
public record AuthenticatorHealth(PluginControl host) implements HealthCheck {

  /** By default clients wait this long, so a shorter reload turns nobody away. */
  private static final Duration BRIEF = Duration.ofSeconds(2);

  @Override
  public Optional<Problem> problem(MonitorRequest request) {
    // The usual liveness probe: after a restart without the plugin, the server might be open to
    // all.
    if (request.flag("js-enabled-only")) {
      return Optional.empty();
    }
    List<String> gone = gone();
    if (gone.isEmpty()) {
      return Optional.empty();
    }
    String plugins = String.join(", ", gone);
    return Optional.of(
        new Problem("no client can log in without the authenticator of plugin " + plugins)
            .remedy("install or reload " + plugins));
  }

  /** The plugins without which nobody can log in. */
  List<String> gone() {
    return host.absences().entrySet().stream()
        .filter(absence -> absence.getValue().compareTo(BRIEF) >= 0 || !mayReturn(absence.getKey()))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  private boolean mayReturn(String id) {
    return host.plugins().stream().anyMatch(plugin -> plugin.id().equals(id) && !plugin.failed());
  }
}
