package io.natrium.auth.oidc;

import io.natrium.spi.auth.Refusal;
import io.natrium.spi.wire.Quoted;
import org.jspecify.annotations.Nullable;

/** Says why a token is refused. The message goes to the log, so it never has the token. */
final class RefusedException extends Exception {

  private static final long serialVersionUID = 1;
  private static final int MAX_SHOWN = 100;

  private final Refusal refusal;

  RefusedException(String reason) {
    this(reason, Refusal.CREDENTIALS);
  }

  RefusedException(String reason, Refusal refusal) {
    super(reason, null, false, false);
    this.refusal = refusal;
  }

  Refusal refusal() {
    return refusal;
  }

  /** A value from a token, escaped and cut. */
  static String shown(@Nullable Object value) {
    String text = String.valueOf(value);
    return Quoted.of(text.length() > MAX_SHOWN ? text.substring(0, MAX_SHOWN) + "..." : text);
  }
}
