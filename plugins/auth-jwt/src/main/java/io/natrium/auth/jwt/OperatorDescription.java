package io.natrium.auth.jwt;

import io.natrium.shared.jwt.ClaimsData;
import io.natrium.shared.jwt.OperatorClaims;
import io.natrium.shared.jwt.SignedToken;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.wire.Quoted;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows operators and the claims of accounts in the log and in monitoring. Thread: any. */
record OperatorDescription(
    Supplier<List<OperatorClaims>> operators, ClaimedAccounts accounts, Clock clock) {
  private static final Logger LOG = LoggerFactory.getLogger(OperatorDescription.class);

  void log() {
    if (!operators.get().isEmpty()) {
      LOG.info("Trusted Operators");
    }
    for (OperatorClaims operator : operators.get()) {
      ClaimsData claims = operator.claims();
      LOG.info("  System  : {}", Quoted.of(claims.audience()));
      LOG.info("  Operator: {}", Quoted.of(claims.name()));
      LOG.info("  Issued  : {}", Instant.ofEpochSecond(claims.issuedAt()));
      LOG.info("  Expires : {}", claims.end().map(Instant::toString).orElse("Never"));
    }
  }

  void register(Monitoring monitoring, LongSupplier notPinned) {
    if (!operators.get().isEmpty()) {
      monitoring.describe("trusted_operators_jwt", out -> out.values(tokens()));
      monitoring.describe(
          "trusted_operators_claim",
          out ->
              out.raw(
                  tokens().stream()
                      .map(SignedToken::claimsOf)
                      .collect(Collectors.joining(",", "[", "]"))));
    }
    monitoring.describe(
        "pinned_account_fails",
        out -> {
          if (notPinned.getAsLong() > 0) {
            out.value(notPinned.getAsLong());
          }
        });
    describe(monitoring, "expired", (one, out) -> out.value(one.isExpired(clock.instant())));
    describe(monitoring, "complete", (one, out) -> out.value(accounts.isComplete(one)));
    describe(monitoring, "decoded_jwt", (one, out) -> out.raw(SignedToken.claimsOf(one.token())));
    describe(monitoring, "revoked_user", OperatorDescription::revocations);
    describe(monitoring, "validation_result_jwt", this::problems);
  }

  private List<String> tokens() {
    return operators.get().stream().map(OperatorClaims::token).toList();
  }

  private void describe(
      Monitoring monitoring, String field, BiConsumer<ClaimedAccount, JsonOut> value) {
    monitoring.describeAccounts(
        field,
        (name, out) ->
            Optional.ofNullable(accounts.get(name))
                .filter(one -> !one.token().isEmpty())
                .ifPresent(one -> value.accept(one, out)));
  }

  private static void revocations(ClaimedAccount account, JsonOut out) {
    Map<String, Long> revoked = account.claims().revocations().until();
    if (!revoked.isEmpty()) {
      out.beginObject();
      revoked.forEach((key, until) -> out.name(key).value(Instant.ofEpochSecond(until).toString()));
      out.endObject();
    }
  }

  /** Only time can spoil claims that are in force. */
  private void problems(ClaimedAccount account, JsonOut out) {
    List<String> problems = account.claims().claims().problems(clock.instant());
    if (!problems.isEmpty()) {
      out.beginArray();
      for (String problem : problems) {
        out.beginObject().name("description").value(problem);
        out.name("blocking").value(false).name("time_check").value(true).endObject();
      }
      out.endArray();
    }
  }
}
