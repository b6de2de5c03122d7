package io.natrium.auth.jwt;

import io.natrium.shared.jwt.OperatorClaims;
import io.natrium.shared.trust.SigningRules;
import io.natrium.spi.account.OperatorMode;
import io.natrium.spi.nkey.AllowedAlgorithms;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * What the configuration says of operators and the tokens of accounts. Immutable.
 *
 * @param operators the operators by their tokens
 * @param keys keys of operators that are trusted without a token
 * @param resolver where the tokens of accounts come from
 * @param preload tokens of accounts by their keys, which the server has from the start
 * @param pinned the accounts whose users may connect, empty for all
 * @param sentinel token of the user that stands for peers without one, empty for none
 */
record OperatorOptions(
    List<OperatorClaims> operators,
    List<String> keys,
    ResolverOptions resolver,
    Map<String, String> preload,
    Set<String> pinned,
    String sentinel)
    implements OperatorMode {

  static final OperatorOptions NONE =
      new OperatorOptions(List.of(), List.of(), new ResolverOptions.None(), Map.of(), Set.of(), "");

  OperatorOptions {
    operators = List.copyOf(operators);
    keys = List.copyOf(keys);
    Objects.requireNonNull(resolver, "resolver");
    preload = Map.copyOf(preload);
    pinned = Set.copyOf(pinned);
    Objects.requireNonNull(sentinel, "sentinel");
  }

  @Override
  public boolean isOn() {
    return !operators.isEmpty() || !keys.isEmpty();
  }

  @Override
  public String systemAccount() {
    return operators.stream()
        .map(OperatorClaims::systemAccount)
        .filter(name -> !name.isEmpty())
        .findFirst()
        .orElse("");
  }

  SigningRules rules(AllowedAlgorithms algorithms) {
    return new SigningRules(operators, keys, algorithms::allows);
  }
}
