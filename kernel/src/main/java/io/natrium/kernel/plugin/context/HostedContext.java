package io.natrium.kernel.plugin.context;

import io.natrium.kernel.interest.MeteredSink;
import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.kernel.plugin.execution.ControlThread;
import io.natrium.spi.Registration;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.account.UserCheck;
import io.natrium.spi.auth.AuthRegistry;
import io.natrium.spi.intercept.Interceptors;
import io.natrium.spi.link.Links;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.PluginExecutors;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.protocol.Protocols;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Sessions;
import io.natrium.spi.transport.Transports;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The server as one plugin sees it, from one start to the following stop. Thread: any. Each
 * registry is a view that enters registrations in the plugin's ledger.
 */
public record HostedContext(
    ServerIdentity server,
    PluginExecutors executors,
    Transports transports,
    Protocols protocols,
    Sessions sessions,
    Links links,
    Accounts accounts,
    AuthRegistry auth,
    Interceptors interceptors,
    Monitoring monitoring,
    HostedDeclaration declaration,
    ControlThread control,
    ServiceRegistry services,
    StartScope scope)
    implements PluginContext {

  public static HostedContext of(
      KernelServices kernel,
      Class<?> plugin,
      HostedDeclaration declaration,
      ControlThread control,
      ServiceRegistry services,
      StartScope scope,
      Consumer<String> schemeCheck) {
    RegistrationLedger ledger = scope.ledger();
    SessionsView sessions = new SessionsView(kernel.sessionsFor(plugin), scope);
    return new HostedContext(
        kernel.identity(),
        scope.threads(),
        new TransportsView(kernel.transports(), scope, schemeCheck),
        new ProtocolsView(kernel.protocols(), scope),
        sessions,
        new LinksView(kernel.links(), ledger, scope.pause(), scope.loader()),
        new AccountsView(kernel.accounts(), sessions, ledger),
        new AuthView(
            kernel.auth(), scope, declaration.provided().contains(UserCheck.class), new Object()),
        new InterceptorsView(kernel.interceptors(), scope),
        new MonitoringView(kernel.monitoringFor(plugin), scope),
        declaration,
        control,
        services,
        scope);
  }

  @Override
  public <T> Registration publish(Class<T> service, T implementation) {
    if (!declaration.provided().contains(service)) {
      throw new IllegalArgumentException(
          "service " + service.getName() + " is not declared; call provides() in declare()");
    }
    T offered =
        ContextLoader.isOfSpi(service)
            ? scope.loader().proxy(service, implementation)
            : implementation;
    return scope
        .ledger()
        .enter(
            Kind.SERVICE,
            service.getName(),
            () -> services.publish("plugin " + scope.pluginId(), service, offered));
  }

  @Override
  public <T> Registration whenAvailable(Class<T> service, Consumer<Optional<T>> listener) {
    return follow(service, all -> listener.accept(all.stream().findFirst()));
  }

  <T> Registration follow(Class<T> service, Consumer<List<T>> listener) {
    if (!declaration.used().containsKey(service)) {
      throw new IllegalArgumentException(
          "service " + service.getName() + " is not declared; call uses() in declare()");
    }
    Consumer<List<T>> told = all -> listener.accept(all.stream().map(this::shown).toList());
    return scope
        .ledger()
        .enter(
            Kind.SERVICE_LISTENER,
            service.getName(),
            () -> services.listen(control, service, told, scope.fault()::complete));
  }

  /** A third party may cast the service of another one. */
  private <T> T shown(T service) {
    return scope.loader().isThirdParty() ? ContextLoader.original(service) : service;
  }

  private record AccountsView(Accounts target, SessionsView sessions, RegistrationLedger ledger)
      implements Accounts {

    @Override
    public Set<String> configured() {
      return target.configured();
    }

    @Override
    public String system() {
      return target.system();
    }

    @Override
    public Optional<AccountSpec> spec(String name) {
      return target.spec(name);
    }

    @Override
    public CompletionStage<Void> apply(AccountSpec spec) {
      ledger.check();
      return loader().stage(target.apply(spec));
    }

    @Override
    public Registration source(Consumer<String> source) {
      Consumer<String> guarded = loader().proxy(Consumer.class, source);
      return ledger.enter(Kind.SERVICE, "accounts", () -> target.source(guarded));
    }

    private ContextLoader loader() {
      return sessions.scope().loader();
    }

    @Override
    public CompletionStage<Void> review(String name) {
      return loader().stage(target.review(name));
    }

    @Override
    public CompletionStage<Void> retire(String name) {
      return loader().stage(target.retire(name));
    }

    @Override
    public Registration offer(Offer offer, Function<String, Optional<MessageSink>> sinks) {
      var guarded = guard("its offer of " + offer.subject(), sinks, Optional.empty());

      return ledger.enter(
          Kind.SUBSCRIPTION,
          offer.subject(),
          () -> {
            LingeringCode offered = new LingeringCode();
            Function<String, Optional<MeteredSink>> metered =
                name -> guarded.apply(name).map(sink -> sessions.guard(sink, offered));
            Registration made =
                offer.isLasting()
                    ? sessions.scope().pause().offer(target, offer, metered)
                    : target.offer(offer, name -> metered.apply(name).map(MessageSink.class::cast));
            return (Registration)
                () -> {
                  made.close();
                  offered.revoke();
                };
          });
    }

    /** A plugin that fails to answer for an account must not keep others from learning of it. */
    private <R> Function<String, R> guard(String what, Function<String, R> answers, R otherwise) {
      StartScope scope = sessions.scope();
      var code = new PluginCode<>(scope, scope.patient(what), answers);
      return account -> code.ask(asked -> asked.apply(account), otherwise);
    }

    @Override
    public Registration lendSystemService(String subject, Predicate<String> accounts) {
      var guarded = guard("its offer of " + subject, accounts::test, false);
      return ledger.enter(
          Kind.SUBSCRIPTION, subject, () -> target.lendSystemService(subject, guarded::apply));
    }

    @Override
    public void connectedElsewhere(
        String account, String server, int connections, int leafNodes, boolean makesRoom) {
      target.connectedElsewhere(account, server, connections, leafNodes, makesRoom);
    }

    @Override
    public Registration watch(
        String account,
        String subject,
        String queue,
        Executor executor,
        Consumer<Boolean> listener) {
      Consumer<Boolean> guarded = loader().proxy(Consumer.class, listener);
      return ledger.enter(
          Kind.SUBSCRIPTION,
          subject,
          () -> target.watch(account, subject, queue, executor, guarded));
    }
  }
}
