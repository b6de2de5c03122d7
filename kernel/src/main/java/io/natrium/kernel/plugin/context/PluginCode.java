package io.natrium.kernel.plugin.context;

import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.kernel.plugin.execution.Failures;
import io.natrium.kernel.plugin.execution.InlineCalls;
import io.natrium.spi.Registration;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Code of a plugin as the server holds it: counts the calls, lets them be watched, and holds
 * nothing of the plugin once it is revoked. Thread: any.
 */
class PluginCode<T> {

  private static final Logger LOG = LoggerFactory.getLogger(PluginCode.class);

  final StartScope scope;
  final InlineCalls calls;
  final ContextLoader loader;
  private volatile T target;

  PluginCode(StartScope scope, InlineCalls calls, T target) {
    this.scope = scope;
    this.calls = calls;
    this.loader = scope.loader();
    this.target = target;
  }

  /** What to call; null once it is revoked, or out of service because a call held a loop. */
  final T target() {
    return calls.isRevoked() ? null : target;
  }

  void revoke() {
    target = null;
  }

  /** Makes the registration by which others reach it, and revokes it with that. */
  final Registration enter(Kind kind, String name, Supplier<Registration> maker) {
    return scope
        .ledger()
        .enter(
            kind,
            name,
            () -> {
              Registration registration = maker.get();
              return (Registration)
                  () -> {
                    registration.close();
                    revoke();
                    scope.loops().forget(calls);
                  };
            });
  }

  /** Notes that calls begin; whoever makes them says with {@link #leave} that they are over. */
  public final long enter() {
    long began = System.nanoTime();
    calls.enter(began);
    return began;
  }

  public final void leave(long entered) {
    calls.leave(entered);
  }

  /** A call with two arguments, which a lambda would have to allocate for. */
  interface Question<T, A, B, R> {
    R put(T target, A first, B second);
  }

  final <R> R ask(Function<T, R> question, R otherwise) {
    return ask((asked, what, none) -> what.apply(asked), question, null, otherwise);
  }

  /** Calls the plugin; gives {@code otherwise} if it is gone, throws or answers null. */
  final <A, B, R> R ask(Question<T, A, B, R> question, A first, B second, R otherwise) {
    T asked = target();
    if (asked == null) {
      return otherwise;
    }
    long entered = enter();
    ClassLoader former = loader.enter();
    try {
      return Objects.requireNonNull(question.put(asked, first, second), "no answer");
    } catch (Throwable failure) { // code of a plugin: anything may come, and nothing may pass
      failed(failure);
      return otherwise;
    } finally {
      loader.leave(former);
      leave(entered);
    }
  }

  final void failed(Throwable e) {
    if (scope.meter().failed()) {
      String text = Failures.describe(e);
      LOG.error("Plugin {}: {} failed: {}", scope.pluginId(), calls.what(), text);
    }
    LOG.debug("Plugin {}: {} threw", scope.pluginId(), calls.what(), e);
  }

  final IllegalStateException stopped() {
    return new IllegalStateException("plugin " + scope.pluginId() + " is stopped");
  }
}
