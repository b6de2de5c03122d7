package io.natrium.auth.oidc;

import static io.natrium.auth.oidc.RefusedException.shown;

import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jwt.JWTClaimsSet;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.auth.ConnectionType;
import io.natrium.spi.auth.Grant;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A trusted provider, and what its tokens have to say. Immutable.
 *
 * @param audienceClaim the claim that must have one of the audiences
 * @param clockSkew how far a token's {@code nbf} may lie ahead
 * @param rules of which the first that matches counts
 */
record Issuer(
    KeySource keys,
    String audienceClaim,
    List<String> audiences,
    List<String> algorithms,
    Duration clockSkew,
    List<Rule> rules) {

  /** Providers sign other things with the same keys, such as logout tokens. */
  private static final Set<String> TYPES =
      Set.of("jwt", "application/jwt", "at+jwt", "application/at+jwt", "jose", "application/jose");

  /** Keeps the timer of a connection within the range of nanoseconds. */
  private static final Duration MAX_LIFETIME = Duration.ofDays(36_500);

  String name() {
    return keys.issuer();
  }

  /** Checks all that needs no key, so that such a token causes no fetch. */
  void check(JWSHeader header, JWTClaimsSet claims, Instant now) throws RefusedException {
    if (!algorithms.contains(header.getAlgorithm().getName())) {
      throw new RefusedException(
          "its algorithm " + shown(header.getAlgorithm()) + " is not one of " + algorithms);
    }
    if (header.getType() != null
        && !TYPES.contains(header.getType().getType().toLowerCase(Locale.ROOT))) {
      throw new RefusedException("its type " + shown(header.getType()) + " is not for logins");
    }
    List<String> audience = new Claims(claims.getClaims()).matchable(audienceClaim);
    if (Collections.disjoint(audiences, audience)) {
      boolean hasClientInstead = audience.isEmpty() && claims.getClaim("client_id") != null;
      throw new RefusedException(
          "its audience "
              + shown(audience)
              + " has none of "
              + audiences
              + (hasClientInstead ? "; see audience_claim" : ""));
    }
    if (claims.getExpirationTime() == null) {
      throw new RefusedException("it has no expiry (exp)");
    }
    if (!claims.getExpirationTime().toInstant().isAfter(now)) {
      throw new RefusedException("it expired at " + claims.getExpirationTime().toInstant());
    }
    if (claims.getNotBeforeTime() != null
        && claims.getNotBeforeTime().toInstant().isAfter(now.plus(clockSkew))) {
      throw new RefusedException("it is not valid before " + claims.getNotBeforeTime().toInstant());
    }
  }

  /** Applies the rules to a token that is checked and whose signature is verified. */
  Grant grant(JWTClaimsSet verified, ConnectionType type, Accounts accounts, Instant now)
      throws RefusedException {
    Claims claims = new Claims(verified.toJSONObject());
    Instant expires =
        Collections.min(List.of(verified.getExpirationTime().toInstant(), now.plus(MAX_LIFETIME)));
    for (Rule rule : rules) {
      if (rule.matches(claims)) {
        return rule.grant(claims, type, accounts, expires);
      }
    }
    throw new RefusedException("no rule matches the subject " + shown(verified.getSubject()));
  }
}
