package io.natrium.system.monitor;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.HealthCheck.Problem;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.wire.Quoted;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Fails once no trusted operator is valid, but only on request, because a restart does not help.
 * Thread: any but a loop.
 */
@NullMarked
record OperatorHealth(Descriptions parts) implements HealthCheck {

  static final String PART = "operators";

  @Override
  public Optional<Problem> problem(MonitorRequest request) {
    if (!request.flag("operators-valid")) {
      return Optional.empty();
    }
    return parts
        .description("trusted_operators_claim")
        .flatMap(claims -> problem(claims, Instant.now().getEpochSecond()))
        .map(text -> new Problem(text).remedy("renew the operator's JWT, and reload"));
  }

  /** Names the operator that expired last, or else the one that becomes valid first. */
  private static Optional<String> problem(String claims, long now) {
    List<JsonObject> operators = JsonObject.read("{\"all\":" + claims + '}').objects("all");
    if (operators.isEmpty()
        || operators.stream()
            .anyMatch(each -> !isExpired(each, now) && each.number("nbf") <= now)) {
      return Optional.empty();
    }
    List<JsonObject> expired = operators.stream().filter(each -> isExpired(each, now)).toList();
    return Optional.of(
        expired.isEmpty()
            ? describe(Collections.min(operators, by("nbf")), "is not valid before", "nbf")
            : describe(Collections.max(expired, by("exp")), "expired at", "exp"));
  }

  private static boolean isExpired(JsonObject operator, long now) {
    return operator.number("exp") > 0 && now >= operator.number("exp");
  }

  private static Comparator<JsonObject> by(String claim) {
    return Comparator.comparingLong(operator -> operator.number(claim));
  }

  private static String describe(JsonObject operator, String state, String claim) {
    return "trusted operator %s JWT %s %s"
        .formatted(
            Quoted.of(operator.text("sub")), state, Instant.ofEpochSecond(operator.number(claim)));
  }
}
