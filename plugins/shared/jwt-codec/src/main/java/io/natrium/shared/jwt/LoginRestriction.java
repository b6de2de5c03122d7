package io.natrium.shared.jwt;

import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Refusal;
import java.time.Instant;
import java.util.Optional;

/** What the terms of a user JWT demand of a login, whether the peer or a callout presents it. */
public enum LoginRestriction {
  PROXY,
  CONNECTION_TYPE,
  NETWORK,
  TIME;

  /**
   * The first restriction that a login does not meet.
   *
   * @param terms those in force, which for a scoped signing key are its template
   * @param proxy the trusted proxy that the peer comes through, empty for none
   */
  public static Optional<LoginRestriction> unmet(
      UserTerms terms, AuthRequest request, String proxy, Instant now) {
    if (terms.proxyRequired() && proxy.isEmpty()) {
      return Optional.of(PROXY);
    }
    if (!terms.allow(request.connectionType())) {
      return Optional.of(CONNECTION_TYPE);
    }
    if (!terms.networks().contain(request.peer().host())) {
      return Optional.of(NETWORK);
    }
    return terms.times().endOf(now).isEmpty() ? Optional.of(TIME) : Optional.empty();
  }

  /** The cause of the refusal of a login that does not meet it. */
  public Refusal refusal() {
    return this == PROXY ? Refusal.PROXY_REQUIRED : Refusal.CREDENTIALS;
  }
}
