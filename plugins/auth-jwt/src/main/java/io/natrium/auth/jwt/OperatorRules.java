package io.natrium.auth.jwt;

import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.OperatorClaims;
import io.natrium.shared.trust.SigningRules;
import io.natrium.spi.account.ConfiguredUsers;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.nkey.AllowedAlgorithms;
import io.natrium.spi.nkey.PublicNkey;
import java.util.Optional;

/**
 * The rules of operator mode that span the configuration. Texts of errors are the reference's.
 * Thread: whoever reads the configuration.
 */
record OperatorRules(OperatorOptions own, ConfigView all, Problems problems) {

  void check() {
    if (own.operators().isEmpty()) {
      error(
          "default_sentinel",
          !own.sentinel().isEmpty(),
          "default sentinel requires operators and accounts");
      return;
    }
    checkSentinel();
    error(
        "operator",
        own.resolver() instanceof ResolverOptions.None,
        "operators require an account resolver to be configured");
    error(
        "accounts",
        all.has("accounts"),
        "operators do not allow Accounts to be configured directly");
    Optional<ConfigMap> authorization = all.root().block("authorization");
    error(
        "authorization",
        authorization.flatMap(block -> block.findLast("users")).isPresent()
            || all.section(ConfiguredUsers.SECTION, ConfiguredUsers.class)
                .filter(users -> !users.inAccounts().isEmpty())
                .isPresent(),
        "operators do not allow users to be configured directly");
    error(
        "authorization",
        authorization.flatMap(block -> block.findLast("auth_callout", "auth_hook")).isPresent(),
        "operators do not allow authorization callouts to be configured directly");
    error(
        "trusted_keys",
        !own.keys().isEmpty(),
        "conflicting options for 'TrustedKeys' and 'TrustedOperators'");
    checkSystemAccount();
    SigningRules rules = own.rules(algorithms(all));
    for (OperatorClaims operator : own.operators()) {
      try {
        rules.checkOperator(operator);
      } catch (BadTokenException bad) {
        error(
            "operator",
            true,
            "operator " + operator.claims().subject() + " is not valid: " + bad.getMessage());
      }
    }
    error(
        "operator",
        rules.trustedKeys().isEmpty(),
        "trusted operators produced no usable signing keys: with strict_signing_key_usage, the identity key of operator "
            + own.operators().get(0).claims().subject()
            + " signs nothing");
    for (String key : rules.trustedKeys()) {
      error(
          "operator",
          !PublicNkey.isValid(key, PublicNkey.Kind.OPERATOR),
          "trusted Keys \"" + key + "\" are required to be a valid public operator nkey");
    }
    for (String key : own.pinned()) {
      error(
          "resolver_pinned_accounts",
          !PublicNkey.isValid(key, PublicNkey.Kind.ACCOUNT),
          PublicNkey.postQuantumProblem(key)
              .orElse("pinned account key \"" + key + "\" is not a valid public account nkey"));
    }
    error(
        "resolver_preload",
        own.resolver() instanceof ResolverOptions.Url && !own.preload().isEmpty(),
        "resolver preloads only available for writeable resolver types MEM/DIR/CACHE_DIR");
  }

  private void error(String key, boolean wrong, String text) {
    if (wrong) {
      problems.error(
          all.root().find(key).map(ConfigMap.Entry::keyPosition).orElse(Position.none()), text);
    }
  }

  private void checkSentinel() {
    if (own.sentinel().isEmpty()) {
      return;
    }
    try {
      error(
          "default_sentinel",
          !OperatorSection.isSentinel(own.sentinel()),
          "default sentinel must be a bearer token");
    } catch (BadTokenException bad) {
      error("default_sentinel", true, "default sentinel JWT not valid: " + bad.getMessage());
    }
  }

  private void checkSystemAccount() {
    Optional<String> written =
        all.root()
            .findLast("system_account", "system")
            .map(ConfigMap.Entry::value)
            .filter(ConfigText.class::isInstance)
            .map(value -> ((ConfigText) value).value());
    written
        .flatMap(PublicNkey::postQuantumProblem)
        .ifPresent(problem -> error("system_account", true, problem));
    for (OperatorClaims operator : own.operators()) {
      error(
          "operator",
          !operator.systemAccount().isEmpty()
              && !operator.systemAccount().equals(own.systemAccount()),
          "system_account in operator JWTs must be identical: operator %s names %s, another %s"
              .formatted(
                  operator.claims().subject(), operator.systemAccount(), own.systemAccount()));
    }
    boolean named = own.operators().stream().anyMatch(one -> !one.systemAccount().isEmpty());
    error(
        "system_account",
        written.isPresent()
            && named
            && own.operators().stream().noneMatch(one -> one.systemAccount().equals(written.get())),
        "system_account in config and operator JWT must be identical");
    error(
        "resolver",
        written.isEmpty()
            && own.systemAccount().isEmpty()
            && own.resolver() instanceof ResolverOptions.Directory,
        "using nats based account resolver - the system account needs to be specified in"
            + " configuration or the operator jwt");
  }

  /** The algorithms of a configuration that is being checked. */
  static AllowedAlgorithms algorithms(ConfigView all) {
    return all.section(AllowedAlgorithms.SECTION, AllowedAlgorithms.class)
        .orElse(AllowedAlgorithms.ALL);
  }
}
