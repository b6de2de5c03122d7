package io.natrium.shared.system;

import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.ClientDescription;
import io.natrium.spi.session.CloseReason;

/**
 * A failed authentication.
 *
 * @param user the name that the client gave
 */
public record LoginFailure(
    ClientDescription client, String user, AuthDecision.Deny verdict, CloseReason reason) {}
