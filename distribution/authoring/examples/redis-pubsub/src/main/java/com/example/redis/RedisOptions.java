package com.example.redis;

import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.TlsOptions;
import java.time.Duration;
import java.util.Optional;

/**
 * What the configuration says.
 *
 * @param listen empty if the plugin has no block
 * @param storeTimeout how long XADD waits for the stream
 */
record RedisOptions(Optional<HostPort> listen, Optional<TlsOptions> tls, Duration storeTimeout) {}
