package com.example.redis;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.TlsOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Reads the plugin's block. Port 0 picks a free one.
 *
 * @param listening whether the port is open with what was read before
 */
record RedisSection(BooleanSupplier listening) implements ConfigSection<RedisOptions> {

  @Override
  public String name() {
    return RedisPlugin.ID;
  }

  @Override
  public Set<String> keys() {
    return Set.of("plugins." + RedisPlugin.ID);
  }

  @Override
  public RedisOptions defaults() {
    return new RedisOptions(Optional.empty(), Optional.empty(), Duration.ofSeconds(5));
  }

  @Override
  public RedisOptions read(ConfigFields fields, Problems problems) {
    Optional<HostPort> listen = fields.listen("listen");
    if (listen.filter(RedisSection::isComplete).isEmpty()) {
      fields.error("listen", "listen needs a host and a port, as in 127.0.0.1:4333");
    }
    Duration timeout = fields.duration("store_timeout").orElse(defaults().storeTimeout());
    if (timeout.toMillis() <= 0) {
      fields.error("store_timeout", "store_timeout must be at least 1ms");
    }
    Optional<TlsOptions> tls =
        fields.entry("tls").map(block -> TlsOptions.read(block, problems, true));
    return new RedisOptions(listen, tls, timeout);
  }

  private static boolean isComplete(HostPort address) {
    return !address.host().isEmpty() && address.port() >= 0 && address.port() <= 65_535;
  }

  @Override
  public ReloadPlan plan(RedisOptions from, RedisOptions to) {
    if (from.equals(to)) {
      return ReloadPlan.unchanged();
    }
    boolean keepsListener = from.listen().equals(to.listen()) && from.tls().equals(to.tls());
    return keepsListener || !listening.getAsBoolean()
        ? ReloadPlan.apply(() -> {}) // the options are read from their handle at each use
        : ReloadPlan.reject(name() + ": listen and tls change with a reload of the plugin only");
  }
}
