package io.natrium.auth.jwt;

import io.natrium.shared.jwt.AccountClaims;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.Ed25519Check;
import io.natrium.shared.jwt.OperatorClaims;
import io.natrium.shared.jwt.UserClaims;
import io.natrium.shared.trust.SigningRules;
import io.natrium.spi.account.OperatorMode;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.TextFile;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.nkey.PublicNkey;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reads the operators and where the tokens of accounts come from. Texts of errors are the
 * reference's. Thread: whoever reads the configuration.
 */
final class OperatorSection implements ConfigSection<OperatorOptions> {

  private static final String[] OPERATORS = {
    "operator", "operators", "roots", "root", "root_operators", "root_operator"
  };
  private static final String[] KEYS = {"trusted", "trusted_keys"};
  private static final String[] RESOLVER = {"resolver", "account_resolver", "accounts_resolver"};

  private final Runnable reloaded;

  /** Empty while no server runs. */
  private final Supplier<Optional<String>> serverVersion;

  /** Makes the section; {@code reloaded} is called after a reload and must not block. */
  OperatorSection(Runnable reloaded, Supplier<Optional<String>> serverVersion) {
    this.serverVersion = serverVersion;
    this.reloaded = reloaded;
  }

  @Override
  public String name() {
    return OperatorMode.SECTION;
  }

  @Override
  public Set<String> keys() {
    return Set.of(
        "operator",
        "operators",
        "roots",
        "root",
        "root_operators",
        "root_operator",
        "trusted",
        "trusted_keys",
        "resolver",
        "account_resolver",
        "accounts_resolver",
        "resolver_tls",
        "resolver_preload",
        "resolver_pinned_accounts",
        "default_sentinel");
  }

  @Override
  public OperatorOptions defaults() {
    return OperatorOptions.NONE;
  }

  @Override
  public OperatorOptions read(ConfigFields fields, Problems problems) {
    List<OperatorClaims> operators = new ArrayList<>();
    for (String written : fields.texts(OPERATORS).orElse(List.of())) {
      operator(written, fields.positionOf(OPERATORS), problems).ifPresent(operators::add);
    }
    List<String> keys = fields.texts(KEYS).orElse(List.of());
    for (String key : keys) {
      if (!PublicNkey.isValid(key, PublicNkey.Kind.OPERATOR)) {
        problems.error(
            fields.positionOf(KEYS),
            PublicNkey.postQuantumProblem(key)
                .orElse("trust key \"" + key + "\" required to be a valid public operator nkey"));
      }
    }
    Optional<TlsOptions> tls =
        fields.entry("resolver_tls").map(entry -> TlsOptions.read(entry, problems, true));
    ResolverReader reader = new ResolverReader(problems, tls);
    ResolverOptions resolver =
        fields
            .entry(RESOLVER)
            .map(reader::read)
            .orElseGet(() -> ofOperator(operators, reader, fields.positionOf(OPERATORS)));
    return new OperatorOptions(
        operators,
        keys,
        resolver,
        preload(fields, problems),
        Set.copyOf(fields.allowList("resolver_pinned_accounts").orElse(List.of())),
        fields.text("default_sentinel").orElse(""));
  }

  /** Where the operator itself says that the tokens of its accounts are. */
  private static ResolverOptions ofOperator(
      List<OperatorClaims> operators, ResolverReader reader, Position position) {
    boolean named =
        operators.size() == 1 && operators.get(0).accountServer().matches("(?i)https?://.*");
    return named
        ? reader.url(operators.get(0).accountServer() + "/accounts", position)
        : new ResolverOptions.None();
  }

  /** An operator by its token, or by the file that has it. */
  private static Optional<OperatorClaims> operator(
      String written, Position position, Problems problems) {
    try {
      String token =
          written.startsWith("eyJ")
              ? written
              : TextFile.readKeys(Path.of(written), warning -> problems.advice(position, warning));

      return Optional.of(OperatorClaims.read(TokenText.of(token), Ed25519Check::isGood));
    } catch (IOException | InvalidPathException unreadable) {
      problems.error(
          position, "error parsing operator JWT: cannot read " + written + " (" + unreadable + ")");
    } catch (BadTokenException bad) {
      problems.error(position, "error parsing operator JWT: " + bad.getMessage());
    }
    return Optional.empty();
  }

  private static Map<String, String> preload(ConfigFields fields, Problems problems) {
    Map<String, String> tokens = new LinkedHashMap<>();
    Optional<ConfigMap.Entry> written = fields.entry("resolver_preload");
    if (written.isEmpty()) {
      return tokens;
    }
    if (!(written.get().value() instanceof ConfigMap map)) {
      problems.error(
          written.get().keyPosition(), "preload should be a map of account_public_key:account_jwt");
      return tokens;
    }
    for (ConfigMap.Entry entry : map.entries()) {
      if (!(entry.value() instanceof ConfigText text)) {
        problems.error(entry.keyPosition(), "preload map value should be a string JWT");
        continue;
      }
      try {
        AccountClaims.read(text.value(), Ed25519Check::isGood);
        tokens.put(entry.key(), text.value());
      } catch (BadTokenException bad) {
        problems.error(entry.keyPosition(), "invalid account JWT: " + bad.getMessage());
      }
    }
    return tokens;
  }

  @Override
  public void check(OperatorOptions own, ConfigView all, Problems problems) {
    new OperatorRules(own, all, problems).check();
  }

  /** Dates are no part of {@link #check}, so that a reload works after an operator has expired. */
  @Override
  public void test(OperatorOptions own, ConfigView all, Problems problems) {
    if (!own.isOn()) {
      return;
    }
    Position position =
        all.root().findLast(OPERATORS).map(ConfigMap.Entry::keyPosition).orElse(Position.none());
    Instant now = Instant.now();
    for (OperatorClaims operator : own.operators()) {
      try {
        SigningRules.checkDates(operator, now);
      } catch (BadTokenException invalid) {
        problems.error(position, invalid.getMessage());
      }
    }
    new ClaimAudit(
            own,
            own.rules(OperatorRules.algorithms(all)),
            finding -> problems.advice(position, finding))
        .run(now);
  }

  private static List<String> subjects(OperatorOptions options) {
    return options.operators().stream().map(one -> one.claims().subject()).sorted().toList();
  }

  private void checkRenewals(OperatorOptions from, OperatorOptions to) throws BadTokenException {
    for (OperatorClaims next : to.operators()) {
      for (OperatorClaims former : from.operators()) {
        if (former.claims().subject().equals(next.claims().subject())
            && !from.operators().contains(next)) {
          SigningRules.checkRenewal(former, next, Instant.now());
          serverVersion.get().ifPresent(version -> LeastVersion.check(next, version));
        }
      }
    }
  }

  /** Whether a token may stand for peers that show none. */
  static boolean isSentinel(String token) throws BadTokenException {
    UserClaims user = UserClaims.read(token, Ed25519Check::isGood);
    return user.terms().bearer() || (!user.issuerAccount().isEmpty() && user.terms().isEmpty());
  }

  @Override
  public ReloadPlan plan(OperatorOptions from, OperatorOptions to) {
    if (!subjects(from).equals(subjects(to)) || !from.keys().equals(to.keys())) {
      return ReloadPlan.reject("config reload does not allow trusted keys or operators to change");
    }
    try {
      checkRenewals(from, to);
    } catch (BadTokenException | IllegalStateException refused) {
      return ReloadPlan.reject(
          "config reload not supported for TrustedOperators: " + refused.getMessage());
    }
    boolean byUrl =
        from.resolver() instanceof ResolverOptions.Url
            && to.resolver() instanceof ResolverOptions.Url;
    if (!byUrl && !from.resolver().equals(to.resolver())) {
      return ReloadPlan.reject("config reload not supported for AccountResolver");
    }
    return to.isOn() ? new ReloadPlan.Apply(reloaded, !from.equals(to)) : ReloadPlan.unchanged();
  }
}
