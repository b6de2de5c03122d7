package io.natrium.kernel.session;

import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.auth.Refusal;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.wire.Quoted;

/** A failed authentication, with the user name that the client showed. Immutable. */
public record AuthError(ClientDescription client, String user, AuthDecision.Deny verdict) {

  /** The verdict on a client that no authenticator was asked about. */
  public static final AuthDecision.Deny NOT_ASKED =
      new AuthDecision.Deny("", Refusal.CREDENTIALS, "", "");

  /** Why the connection is closed: at a login it is all the same what became of the credentials. */
  public CloseReason reason() {
    return switch (verdict.cause()) {
      case REVOKED, ACCOUNT_EXPIRED -> CloseReason.AUTHENTICATION_VIOLATION;
      default -> CloseReason.of(verdict.cause());
    };
  }

  /** False if nothing is known of the credentials, so that the client should try again. */
  boolean isChecked() {
    return verdict.cause() != Refusal.UNAVAILABLE;
  }

  /** The same without the user name. */
  AuthError masked() {
    String reason = verdict.reason().replace(Quoted.of(user), Quoted.of(Authorization.MASKED));
    return new AuthError(
        client,
        Authorization.MASKED,
        new AuthDecision.Deny(reason, verdict.cause(), verdict.account(), verdict.explanation()));
  }

  String text() {
    String reason = verdict.reason();
    String what = isChecked() ? "authentication error" : "credentials could not be checked";
    return reason.isEmpty() ? what : what + " - " + reason;
  }
}
