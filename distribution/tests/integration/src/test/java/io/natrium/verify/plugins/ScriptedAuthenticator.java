package io.natrium.verify.plugins;

import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** An authenticator whose verdict a test writes. It decides on the thread of its caller. */
record ScriptedAuthenticator(
    int order, boolean required, Function<AuthRequest, AuthDecision> script)
    implements Authenticator {
  @Override
  public CompletionStage<AuthDecision> decide(AuthRequest request) {
    return CompletableFuture.completedStage(script.apply(request));
  }
}
