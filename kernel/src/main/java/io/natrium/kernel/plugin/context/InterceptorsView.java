package io.natrium.kernel.plugin.context;

import io.natrium.kernel.intercept.AuditSlot;
import io.natrium.kernel.intercept.InterceptorSlot;
import io.natrium.kernel.intercept.InterceptorSlots;
import io.natrium.kernel.intercept.LimiterSlot;
import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.kernel.plugin.execution.Failures;
import io.natrium.kernel.plugin.execution.LateBreaker;
import io.natrium.spi.Registration;
import io.natrium.spi.audit.Actor;
import io.natrium.spi.audit.AuditEvent;
import io.natrium.spi.audit.AuditObserver;
import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.intercept.Interceptors;
import io.natrium.spi.intercept.LimiterSpec;
import io.natrium.spi.intercept.MessageInterceptor;
import io.natrium.spi.intercept.PublishLimiter;
import io.natrium.spi.intercept.TraceObserver;
import io.natrium.spi.session.Message;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The registry of interceptors as one plugin sees it. What is not inline runs on a serial executor
 * of the plugin, one for each registration. Thread: any.
 */
record InterceptorsView(InterceptorSlots registry, StartScope scope) implements Interceptors {

  private static final Logger LOG = LoggerFactory.getLogger(InterceptorsView.class);

  /** Verdicts that may wait; each belongs to a publisher whose reads pause until its deadline. */
  private static final int MAX_WAITING = 65_536;

  /** How long a verdict may take that is waited for when the interceptor leaves. */
  private static final long LAST_VERDICT_MILLIS = 1000;

  private static final Interception PASS = new Interception.Pass();

  @Override
  public Registration register(InterceptorSpec spec, MessageInterceptor interceptor) {
    Executor executor = spec.inline() ? Runnable::run : scope.threads().serial("interceptor");
    String name = spec.account() + " " + spec.subject();
    Guarded guarded = new Guarded(scope, executor, interceptor, name, spec);
    return scope
        .ledger()
        .enter(
            Kind.INTERCEPTOR,
            name,
            () -> new Place(registry.register(scope.pluginId(), spec, guarded), guarded));
  }

  @Override
  public Registration limit(PublishLimiter limiter) {
    GuardedLimiter guarded = new GuardedLimiter(scope, limiter, true);
    return guarded.enter(Kind.INTERCEPTOR, "limiter", () -> registry.hooks().limit(guarded));
  }

  @Override
  public Registration limit(LimiterSpec spec, PublishLimiter limiter) {
    Objects.requireNonNull(spec, "spec");
    GuardedLimiter guarded = new GuardedLimiter(scope, limiter, false);
    return scope
        .ledger()
        .enter(
            Kind.INTERCEPTOR,
            "limiter",
            () ->
                new Place(
                    LimiterSlot.take(registry.hooks(), scope.pluginId(), spec, guarded), guarded));
  }

  @Override
  public Registration observe(TraceObserver observer) {
    GuardedObserver guarded = new GuardedObserver(scope, observer);
    return guarded.enter(Kind.INTERCEPTOR, "traces", () -> registry.hooks().observe(guarded));
  }

  @Override
  public Registration audit(AuditObserver observer) {
    GuardedAudit guarded = new GuardedAudit(scope, observer);
    return scope
        .ledger()
        .enter(
            Kind.AUDIT_OBSERVER,
            "of all accounts",
            () ->
                new Place(
                    AuditSlot.take(registry.hooks().audit(), scope.pluginId(), guarded), guarded));
  }

  private static final class GuardedAudit extends PluginCode<AuditObserver>
      implements AuditObserver {

    GuardedAudit(StartScope scope, AuditObserver target) {
      super(scope, scope.inline("its audit observer"), target);
    }

    @Override
    void revoke() {
      super.revoke();
      scope.loops().forget(calls);
    }

    @Override
    public void onEvent(AuditEvent event) {
      tell(observer -> observer.onEvent(event));
    }

    @Override
    public void onMissed(long count) {
      tell(observer -> observer.onMissed(count));
    }

    /** Calls without a lambda, which would allocate for three arguments. */
    @Override
    public void onRequest(Actor actor, String account, Message request) {
      AuditObserver observer = target();
      if (observer == null) {
        return;
      }
      long entered = enter();
      ClassLoader former = loader.enter();
      try {
        observer.onRequest(actor, account, request);
      } catch (Throwable failure) { // code of a plugin: anything may come, and nothing may pass
        failed(failure);
      } finally {
        loader.leave(former);
        leave(entered);
      }
    }

    private void tell(Consumer<AuditObserver> call) {
      ask(
          observer -> {
            call.accept(observer);
            return true;
          },
          false);
    }
  }

  private static final class GuardedLimiter extends PluginCode<PublishLimiter>
      implements PublishLimiter {

    private final boolean failOpen;

    GuardedLimiter(StartScope scope, PublishLimiter target, boolean failOpen) {
      super(scope, scope.inline("its limiter"), target);
      this.failOpen = failOpen;
    }

    @Override
    void revoke() {
      super.revoke();
      scope.loops().forget(calls);
    }

    @Override
    public boolean limits(Client client) {
      return ask(limiter -> limiter.limits(client), !failOpen);
    }

    @Override
    public Verdict admit(Client client, Message message) {
      return ask(
          PublishLimiter::admit,
          client,
          message,
          failOpen ? Verdict.PASS : LimiterSlot.UNAVAILABLE);
    }
  }

  private static final class GuardedObserver extends PluginCode<TraceObserver>
      implements TraceObserver {

    GuardedObserver(StartScope scope, TraceObserver target) {
      super(scope, scope.inline("its trace observer"), target);
    }

    @Override
    public boolean samples(String account, String traceparent) {
      return ask(TraceObserver::samples, account, traceparent, false);
    }

    @Override
    public void onTrace(byte[] document) {
      ask(
          observer -> {
            observer.onTrace(document);
            return true;
          },
          false);
    }
  }

  /** Its place among the interceptors, which may outlast it. */
  private record Place(InterceptorSlot slot, PluginCode<?> guarded) implements InterceptorSlot {

    @Override
    public void leave() {
      slot.leave();
      guarded.revoke();
      guarded.scope.threads().hurry();
    }

    @Override
    public void close() {
      slot.close();
      guarded.revoke();
    }
  }

  /** Counts the calls, and holds nothing of the plugin once the registration is closed. */
  @SuppressWarnings("UndefinedEquals") // a CompletableFuture is equal to itself alone
  private static final class Guarded extends PluginCode<MessageInterceptor>
      implements MessageInterceptor {

    private final LateBreaker breaker = new LateBreaker();
    private final Executor executor;
    private final String name;
    private final long deadline;
    private final boolean failOpen;
    private final AtomicInteger waiting = new AtomicInteger();
    private final Set<CompletableFuture<Interception>> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    Guarded(
        StartScope scope,
        Executor executor,
        MessageInterceptor target,
        String name,
        InterceptorSpec spec) {
      super(scope, scope.inline("its interceptor of " + name), target);
      this.executor = executor;
      this.name = name;
      this.deadline = spec.deadline().toNanos();
      this.failOpen = spec.failOpen();
    }

    /**
     * Lets go of the plugin after the verdicts that are waited for: no message of theirs is lost.
     */
    @Override
    void revoke() {
      closed = true;
      open.forEach(this::settleSoon);
      scope.loops().forget(calls);
      try {
        executor.execute(super::revoke);
      } catch (RejectedExecutionException e) { // its threads have ended, and nothing waits
        super.revoke();
      }
    }

    @Override
    public CompletionStage<Interception> onPublish(Message message) {
      if (breaker.isOpen()) {
        return failOpen
            ? CompletableFuture.completedFuture(PASS)
            : CompletableFuture.failedFuture(late());
      }
      CompletableFuture<Interception> verdict = new CompletableFuture<>();
      if (waiting.incrementAndGet() > MAX_WAITING) {
        waiting.decrementAndGet();
        fail(verdict, "too many verdicts wait");
        return verdict;
      }
      long asked = System.nanoTime();
      try {
        executor.execute(() -> judge(message, verdict));
      } catch (RuntimeException e) {
        waiting.decrementAndGet();
        settleWithout(verdict);
      }
      if (!verdict.isDone()) {
        open.add(verdict);
        verdict.whenComplete(
            (given, failure) -> {
              open.remove(verdict);
              note(asked, failure);
            });
        if (closed) {
          settleSoon(verdict);
        }
      } else {
        note(asked, null);
      }
      return verdict;
    }

    /** Whoever waits gives a verdict up when its time is over. */
    private void note(long asked, Throwable failure) {
      if (!(failure instanceof TimeoutException)) {
        if (breaker.answered()) {
          LOG.info("Plugin {}: its interceptor of {} answers again", scope.pluginId(), name);
        }
        return;
      }
      if (closed || System.nanoTime() - asked < deadline / 2) {
        return; // it leaves, or the time was spent before it was asked
      }
      boolean telling = scope.meter().failed();
      if (breaker.late()) {
        LOG.warn(
            "Plugin {}: its interceptor of {} was late {} times in a row; until it answers in time"
                + " messages {}",
            scope.pluginId(),
            name,
            LateBreaker.MOST_LATE,
            fate());
      } else if (telling) {
        LOG.warn(
            "Plugin {}: its interceptor of {} is late; the message {}",
            scope.pluginId(),
            name,
            failOpen ? "passes" : "is refused");
      }
    }

    private String fate() {
      return failOpen ? "pass without it" : "are refused";
    }

    private IllegalStateException late() {
      return new IllegalStateException(
          "interceptor of plugin " + scope.pluginId() + " does not answer in time");
    }

    /** An executor that ends may drop what it had queued; the message must not wait for it. */
    private void settleSoon(CompletableFuture<Interception> verdict) {
      if (failOpen) {
        verdict.completeOnTimeout(PASS, LAST_VERDICT_MILLIS, TimeUnit.MILLISECONDS);
      } else {
        verdict.orTimeout(LAST_VERDICT_MILLIS, TimeUnit.MILLISECONDS);
      }
    }

    /**
     * The interceptor is not there any more. As if the message had come a little later: it passes,
     * or goes by the slot that is left.
     */
    private void settleWithout(CompletableFuture<Interception> verdict) {
      if (closed && failOpen) {
        verdict.complete(PASS);
      } else {
        verdict.completeExceptionally(stopped());
      }
    }

    private void judge(Message message, CompletableFuture<Interception> verdict) {
      waiting.decrementAndGet();
      if (verdict.isDone()) {
        return; // nobody waits for it any more, and those who do must not wait longer for its sake
      }
      MessageInterceptor asked = target();
      if (asked == null) {
        settleWithout(verdict);
        return;
      }
      long entered = enter();
      ClassLoader former = loader.enter();
      try {
        asked.onPublish(message).whenComplete((given, failure) -> settle(verdict, given, failure));
      } catch (Throwable failure) { // code of a plugin: anything may come, and nothing may pass
        settle(verdict, null, failure);
      } finally {
        loader.leave(former);
        leave(entered);
      }
    }

    private void settle(
        CompletableFuture<Interception> verdict, Interception given, Throwable failure) {
      if (failure == null && given != null) {
        verdict.complete(given);
        return;
      }
      if (closed) { // the plugin is being taken apart
        settleWithout(verdict);
        return;
      }
      LOG.debug("Plugin {}: its interceptor of {} failed", scope.pluginId(), name, failure);
      fail(verdict, failure == null ? "no verdict" : Failures.describe(failure));
    }

    private void fail(CompletableFuture<Interception> verdict, String why) {
      String text = "interceptor of plugin " + scope.pluginId() + " failed: " + why;
      if (scope.meter().failed()) {
        LOG.warn("The {}; messages on {} {}", text, name, fate());
      }
      verdict.completeExceptionally(new IllegalStateException(text));
    }
  }
}
