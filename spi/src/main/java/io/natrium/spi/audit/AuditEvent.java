package io.natrium.spi.audit;

import io.natrium.spi.Stable;
import java.util.Map;
import java.util.Objects;

/**
 * An action with its outcome. It never has a payload, the value of a header, or a secret.
 *
 * @param action such as {@code stream.delete} or {@code login}
 * @param account the account that was acted on; empty for the server as a whole
 * @param details short texts, such as {@code stream}, {@code consumer}, {@code subject} and {@code
 *     error}
 * @since 1.5
 */
@Stable
public record AuditEvent(
    Kind kind,
    String action,
    Outcome outcome,
    Actor actor,
    String account,
    Map<String, String> details) {

  /** The class of an action. */
  public enum Kind {
    /** A client was let in. */
    LOGIN,
    /** A login, a publish or a subscription was not allowed. */
    REFUSAL,
    /** A change of a stream, a consumer, the configuration or a plugin, or an attempt at one. */
    CHANGE
  }

  /** How an action has ended. */
  public enum Outcome {
    OK,
    REFUSED,
    FAILED,
    /** It may or may not have taken effect, as after a timeout in a cluster. */
    UNKNOWN
  }

  public AuditEvent {
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(action, "action");
    Objects.requireNonNull(outcome, "outcome");
    Objects.requireNonNull(actor, "actor");
    Objects.requireNonNull(account, "account");
    details = Map.copyOf(details);
  }
}
