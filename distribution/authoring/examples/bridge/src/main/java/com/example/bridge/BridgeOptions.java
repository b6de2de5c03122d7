package com.example.bridge;

import io.natrium.spi.auth.Grant;
import io.natrium.spi.config.HostPort;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The block {@code plugins.bridge}.
 *
 * @param dial the servers that this one connects to
 * @param token the secret that all servers share
 * @param accounts those whose messages cross
 * @param maxPayload bytes of one message from another server
 */
record BridgeOptions(
    Optional<HostPort> listen,
    List<HostPort> dial,
    String token,
    Set<String> accounts,
    int maxPayload) {
  static final BridgeOptions NONE =
      new BridgeOptions(Optional.empty(), List.of(), "", Set.of(Grant.GLOBAL_ACCOUNT), 8 << 20);
}
