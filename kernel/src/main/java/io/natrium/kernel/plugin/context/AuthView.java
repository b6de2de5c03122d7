package io.natrium.kernel.plugin.context;

import io.natrium.kernel.auth.Linkage;
import io.natrium.kernel.auth.Origin;
import io.natrium.kernel.auth.OwnedAuthenticator;
import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.kernel.plugin.execution.Failures;
import io.natrium.spi.Registration;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRegistry;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.Refusal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The registry of authenticators as one plugin sees it. Thread: any.
 *
 * @param checksUsers whether it is the plugin of the configuration's users
 * @param run stands for this start of the plugin
 */
record AuthView(AuthRegistry registry, StartScope scope, boolean checksUsers, Object run)
    implements AuthRegistry {

  @Override
  public Registration register(Authenticator authenticator) {
    Guarded guarded = new Guarded(scope, authenticator, originOf(authenticator), run);
    return guarded.enter(
        Kind.AUTHENTICATOR,
        "of order " + authenticator.order(),
        () -> {
          Registration registration = registry.register(guarded);
          return () -> {
            registration.close();
            scope.threads().hurry();
          };
        });
  }

  /** An embedding application chooses the IDs of its plugins, so they do not tell. */
  private Origin originOf(Authenticator authenticator) {
    String code = authenticator.getClass().getPackageName();
    if (code.equals("io.natrium.auth.basic")) { // UserCheck lends its class to other plugins
      return checksUsers ? Origin.CONFIGURED_USERS : Origin.THIRD_PARTY;
    }
    return code.startsWith("io.natrium.auth.") ? Origin.NATRIUM : Origin.THIRD_PARTY;
  }

  @Override
  public boolean admitsAnonymous() {
    return registry.admitsAnonymous();
  }

  @Override
  public int failedLoginRateLimit() {
    return registry.failedLoginRateLimit();
  }

  @Override
  public void reauthenticate(Predicate<AuthRequest> which) {
    registry.reauthenticate(which);
  }

  /** Fails closed: gives the stricter answer where the plugin has none. */
  private static final class Guarded extends PluginCode<Authenticator>
      implements OwnedAuthenticator {

    private final int order;
    private final Origin origin;
    private final Object run;
    private volatile boolean required = true;

    Guarded(StartScope scope, Authenticator target, Origin origin, Object run) {
      super(scope, scope.inline("its authenticator"), target);
      this.order = target.order();
      this.origin = origin;
      this.run = run;
    }

    @Override
    public Object run() {
      return run;
    }

    @Override
    public Origin origin() {
      return origin;
    }

    @Override
    public String fault() {
      return scope.meter().trial().fault();
    }

    @Override
    public String owner() {
      return scope.pluginId();
    }

    @Override
    public int order() {
      return order;
    }

    /** Once it held a loop what it said last: others decide if it asked for nothing. */
    @Override
    public boolean required() {
      if (!calls.isRevoked()) {
        required = ask(Authenticator::required, true);
      }
      return required;
    }

    @Override
    public Optional<Duration> timeout() {
      return ask(Authenticator::timeout, Optional.empty());
    }

    @Override
    public boolean admitsAnonymous() {
      return ask(Authenticator::admitsAnonymous, false);
    }

    @Override
    public boolean hasSharedToken() {
      return ask(Authenticator::hasSharedToken, true);
    }

    @Override
    public boolean challenges() {
      return ask(Authenticator::challenges, false);
    }

    @Override
    public int maxConnectLine() {
      return ask(Authenticator::maxConnectLine, 0);
    }

    @Override
    public CompletionStage<AuthDecision> decide(AuthRequest request) {
      return judge(asked -> asked.decide(request), null, request.patience());
    }

    @Override
    public CompletionStage<AuthDecision> review(AuthRequest request, AuthDecision verdict) {
      return judge(asked -> asked.review(request, verdict), verdict, request.patience());
    }

    private CompletionStage<AuthDecision> judge(
        Function<Authenticator, CompletionStage<AuthDecision>> question,
        AuthDecision reviewed,
        Duration patience) {
      Authenticator asked = target();
      if (asked == null) {
        return CompletableFuture.completedStage(
            new AuthDecision.Deny("plugin " + owner() + " is out of service", Refusal.UNAVAILABLE));
      }
      long entered = enter();
      ClassLoader former = loader.enter();
      try {
        CompletionStage<AuthDecision> stage = question.apply(asked);
        count(stage, patience);
        return stage == null
            ? null
            : stage.whenComplete(
                (given, failure) -> note(given == reviewed ? null : given, failure));
      } catch (RuntimeException | Error e) {
        note(null, e);
        scope.meter().failed();
        throw e;
      } finally {
        loader.leave(former);
        leave(entered);
      }
    }

    /** Passing on the verdict of another shows nothing of this build, so that counts as null. */
    private void note(AuthDecision own, Throwable failure) {
      if (own != null) {
        scope.meter().trial().passed();
      } else if (failure != null && target() != null) { // a closed loader finds no classes either
        Linkage.errorIn(failure)
            .ifPresent(
                error ->
                    scope
                        .meter()
                        .trial()
                        .failed(
                            "its authenticator cannot check a login: " + Failures.describe(error)));
      }
    }

    /** Counts a stage that fails, gives no verdict, or gives one when the peer is gone. */
    private void count(CompletionStage<AuthDecision> stage, Duration patience) {
      CompletableFuture<AuthDecision> verdict = new CompletableFuture<>();
      if (stage == null) {
        verdict.complete(null);
      } else {
        stage.whenComplete((given, failure) -> verdict.complete(given));
      }
      if (!verdict.isDone()) {
        verdict.completeOnTimeout(null, patience.toMillis(), TimeUnit.MILLISECONDS);
      }
      verdict.thenAccept(
          given -> {
            if (given == null && target() != null) { // one that left is asked again
              scope.meter().failed();
            }
          });
    }
  }
}
