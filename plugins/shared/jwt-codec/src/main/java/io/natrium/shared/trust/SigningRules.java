package io.natrium.shared.trust;

import io.natrium.shared.jwt.AccountClaims;
import io.natrium.shared.jwt.ActivationClaims;
import io.natrium.shared.jwt.AuthorizationResponse;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.ClaimsData;
import io.natrium.shared.jwt.DeleteRequest;
import io.natrium.shared.jwt.OperatorClaims;
import io.natrium.shared.jwt.SigningKey;
import io.natrium.shared.jwt.UserClaims;
import io.natrium.spi.nkey.PublicNkey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Who may sign what. Reading a JWT has shown that its issuer signed it; these rules say whether the
 * issuer was entitled to. Each refusal names its rule. Immutable.
 *
 * @param keys operator keys that are trusted without a JWT
 * @param algorithms whether {@code allowed_algorithms} has the {@code alg} of a JWT
 */
public record SigningRules(
    List<OperatorClaims> operators, List<String> keys, Predicate<String> algorithms) {

  private static final String UNKNOWN_RESPONDER = "auth callout signing key is unknown";

  /** Checks an operator's JWT, apart from its dates. */
  public void checkOperator(OperatorClaims operator) throws BadTokenException {
    checkAlgorithm(operator.claims());
    if (!operator.systemAccount().isEmpty()
        && !PublicNkey.isValid(operator.systemAccount(), PublicNkey.Kind.ACCOUNT)) {
      throw new BadTokenException("its system_account is not an account's public key");
    }
  }

  /** Checks that an operator's JWT is valid now. */
  public static void checkDates(OperatorClaims operator, Instant now) throws BadTokenException {
    ClaimsData claims = operator.claims();
    String invalid = "operator " + claims.subject() + " is not valid: claim is ";
    if (claims.hasEnded(now)) {
      throw new BadTokenException(
          invalid + "expired since " + claims.end().orElseThrow() + "; renew the operator's JWT");
    }
    if (!claims.hasBegun(now)) {
      throw new BadTokenException(invalid + "not yet valid");
    }
  }

  /** Checks the JWT that replaces an operator's in a running server. */
  public static void checkRenewal(OperatorClaims from, OperatorClaims to, Instant now)
      throws BadTokenException {
    String operator = from.claims().subject();
    if (from.equals(to)) {
      return; // other options can be reloaded after the operator has expired
    }
    if (!to.claims().issuer().equals(operator)) {
      throw new BadTokenException("updated operator \"" + operator + "\" must be self-signed");
    }
    if (!to.systemAccount().equals(from.systemAccount())) {
      throw new BadTokenException("system_account changed for operator \"" + operator + '"');
    }
    checkDates(to, now);
  }

  /** The keys that may sign accounts and deletions. */
  public List<String> trustedKeys() {
    List<String> trusted = new ArrayList<>(keys);
    operators.forEach(operator -> trusted.addAll(keysOf(operator)));
    return trusted;
  }

  private static List<String> keysOf(OperatorClaims operator) {
    String identity = operator.claims().subject();
    List<String> trusted = new ArrayList<>(operator.signingKeys());
    trusted.removeIf(identity::equals);
    if (!operator.strict()) {
      trusted.add(identity);
    }
    return trusted;
  }

  /** Whether {@link #checkTrusted} passes. */
  public boolean trusts(ClaimsData claims) {
    return algorithms.test(claims.algorithm()) && trustedKeys().contains(claims.issuer());
  }

  /** Checks that an operator has signed an account or a deletion. It may have expired since. */
  public void checkTrusted(ClaimsData claims) throws BadTokenException {
    checkAlgorithm(claims);
    if (!trusts(claims)) {
      boolean identity =
          operators.stream().anyMatch(one -> one.claims().subject().equals(claims.issuer()));
      throw new BadTokenException(
          "JWT issuer is not trusted: "
              + claims.issuer()
              + " is no trusted operator key"
              + (identity
                  ? "; with strict_signing_key_usage, the operator requires issuer to be a signing key"
                  : ""));
    }
  }

  /** Checks that the operator who signed is valid now, as new logins and new claims need. */
  public void checkOperatorIsCurrent(ClaimsData signed, Instant now) throws BadTokenException {
    List<OperatorClaims> owners =
        operators.stream().filter(one -> keysOf(one).contains(signed.issuer())).toList();
    if (!owners.isEmpty()
        && owners.stream()
            .noneMatch(one -> one.claims().hasBegun(now) && !one.claims().hasEnded(now))) {
      checkDates(owners.get(0), now);
    }
  }

  /**
   * Checks a delete request, apart from its expiry: a deletion that was carried out in time must
   * still reach a server that was down.
   */
  public void checkDeletion(DeleteRequest request, String systemAccount, Instant now)
      throws BadTokenException {
    ClaimsData claims = request.claims();
    if (!claims.subject().equals(claims.issuer())) {
      throw new BadTokenException("not self signed");
    }
    checkTrusted(claims);
    checkOperatorIsCurrent(claims, now);
    if (!claims.hasBegun(now)) {
      throw new BadTokenException("delete claim is not yet valid");
    }
    if (request.accounts().contains(systemAccount)) {
      throw new BadTokenException("not allowed to delete system account");
    }
  }

  /** Checks the signer of a user, and returns its key with the scope. */
  public SigningKey checkUser(AccountClaims account, UserClaims user) throws BadTokenException {
    return signer(account, user.claims(), user.account());
  }

  /** Checks the signer of an activation token. */
  public void checkActivation(AccountClaims exporter, ActivationClaims activation)
      throws BadTokenException {
    checkUnscoped(signer(exporter, activation.claims(), activation.exporter()));
  }

  /** Checks the signer of a callout's response in operator mode. */
  public void checkResponse(AccountClaims account, AuthorizationResponse response)
      throws BadTokenException {
    // Unlike elsewhere, a signing key need not name its account: existing services do not.
    String named =
        response.issuerAccount().isEmpty() ? account.claims().subject() : response.issuerAccount();
    try {
      checkUnscoped(signer(account, response.claims(), named));
    } catch (BadTokenException refused) {
      throw unknownResponder(response, refused.getMessage());
    }
  }

  /** Checks the signer of a callout's response against the {@code issuer} of the configuration. */
  public void checkResponse(String issuer, AuthorizationResponse response)
      throws BadTokenException {
    checkAlgorithm(response.claims());
    if (!response.claims().issuer().equals(issuer)) {
      throw unknownResponder(response, "only the configured issuer may sign it");
    }
  }

  private static BadTokenException unknownResponder(
      AuthorizationResponse response, @Nullable String rule) {
    return new BadTokenException(
        UNKNOWN_RESPONDER + ": response signed by " + response.claims().issuer() + ": " + rule);
  }

  /** Checks the {@code alg} of any JWT. */
  public void checkAlgorithm(ClaimsData claims) throws BadTokenException {
    if (!algorithms.test(claims.algorithm())) {
      throw new BadTokenException(
          "disallowed JWT algorithm \""
              + claims.algorithm()
              + "\": it is not in allowed_algorithms");
    }
  }

  /** Whether an account's identity key signs nothing, even if it is listed as a signing key. */
  public boolean isStrict(AccountClaims account) {
    String issuer = account.claims().issuer();
    // A system account that waits for its JWT has no issuer, and may be any operator's.
    return account.strict()
        || operators.stream()
            .anyMatch(
                one -> one.strict() && (issuer.isEmpty() || one.signingKeys().contains(issuer)));
  }

  private SigningKey signer(AccountClaims account, ClaimsData signed, String namedAccount)
      throws BadTokenException {
    checkAlgorithm(signed);
    String identity = account.claims().subject();
    if (!namedAccount.equals(identity)) {
      throw new BadTokenException("issuer_account must name the account " + identity);
    }
    SigningKey listed = account.signingKeys().get(signed.issuer());
    if (signed.issuer().equals(identity)) {
      if (isStrict(account)) {
        throw new BadTokenException(
            "issuer is not known: with strict_signing_key_usage, an identity key signs nothing");
      }
      return listed == null ? new SigningKey(identity, Optional.empty()) : listed;
    }
    if (listed == null) {
      throw new BadTokenException("issuer is not known: it is no signing key of the account");
    }
    return listed;
  }

  private static void checkUnscoped(SigningKey key) throws BadTokenException {
    if (key.scope().isPresent()) {
      throw new BadTokenException("a scoped signing key may sign only users");
    }
  }
}
