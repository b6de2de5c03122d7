package io.natrium.spi.link;

import io.natrium.spi.Stable;

/**
 * Moves the leaders of replicated streams away from this server. The plugin {@code jetstream}
 * offers it as a service. Thread: any; never blocks.
 */
@Stable
@FunctionalInterface
public interface LeaderHandover {

  /** Has other servers lead the streams of an account, as far as they can. */
  void handOver(String account);
}
