package com.example.extraport;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The block {@code plugins { extra-port { listen: "host:port" } }}. Port 0 picks a free one.
 *
 * @param listening whether the port is open with what was read before
 */
record ListenSection(BooleanSupplier listening) implements ConfigSection<Optional<HostPort>> {

  @Override
  public String name() {
    return "extra-port";
  }

  @Override
  public Set<String> keys() {
    return Set.of("plugins.extra-port");
  }

  @Override
  public Optional<HostPort> defaults() {
    return Optional.empty();
  }

  @Override
  public Optional<HostPort> read(ConfigFields fields, Problems problems) {
    Optional<HostPort> listen = fields.listen("listen");
    if (listen.filter(ListenSection::isComplete).isEmpty()) {
      fields.error("listen", "listen needs a host and a port, as in 127.0.0.1:4333");
    }
    return listen;
  }

  private static boolean isComplete(HostPort address) {
    return !address.host().isEmpty() && address.port() >= 0 && address.port() <= 65_535;
  }

  @Override
  public ReloadPlan plan(Optional<HostPort> from, Optional<HostPort> to) {
    if (from.equals(to)) {
      return ReloadPlan.unchanged();
    }
    return listening.getAsBoolean()
        ? ReloadPlan.reject("extra-port: listen changes with a reload of the plugin only")
        : ReloadPlan.apply(() -> {}); // the plugin starts afterwards
  }
}
