package com.example.door;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.Grant;
import java.security.MessageDigest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pf4j.Extension;
import org.pf4j.ExtensionPoint;

/** Admits alice, and leaves everybody else to other authenticators. Must not block. */
@Extension
public final class Door implements Authenticator, ExtensionPoint {

  @Override
  public boolean required() {
    return true;
  }

  @Override
  public CompletionStage<AuthDecision> decide(AuthRequest request) {
    String user = request.credentials().user();
    byte[] password = request.credentials().password().getBytes(UTF_8);
    return CompletableFuture.completedStage(
        user.equals("alice") && MessageDigest.isEqual(password, "wonder".getBytes(UTF_8))
            ? new AuthDecision.Admit(new Grant(Grant.GLOBAL_ACCOUNT, user))
            : new AuthDecision.Abstain());
  }
}
