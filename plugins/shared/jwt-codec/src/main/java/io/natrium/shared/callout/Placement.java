package io.natrium.shared.callout;

import io.natrium.shared.jwt.AuthorizationResponse;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.UserClaims;
import io.natrium.shared.jwt.UserTerms;
import io.natrium.spi.auth.Grant;
import java.time.Instant;

/** Says what a service may answer. Thread: those of the callout; may block for a moment. */
public interface Placement {

  /** A user in its account, with the terms that its login has yet to meet. */
  record Placed(Grant grant, UserTerms terms) {}

  /** Refuses an answer from somebody who may not give it. */
  void checkSigner(Callee callee, AuthorizationResponse response) throws BadTokenException;

  /**
   * Finds the place of a user that the service lets in.
   *
   * @param knownAs name of a user whose token has none
   */
  Placed place(Callee callee, UserClaims user, String knownAs, Instant now) throws RefusedException;
}
