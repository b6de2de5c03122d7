package io.natrium.auth.jwt;

import io.natrium.shared.callout.AnswerJudge;
import io.natrium.shared.callout.Callout;
import io.natrium.shared.callout.RequestClaims;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.OperatorClaims;
import io.natrium.shared.trust.SigningRules;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.auth.TrustedProxies;
import io.natrium.spi.monitor.HealthCheck.Problem;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.nkey.AllowedAlgorithms;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.Handover;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerKeys;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.store.FileIdentity;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the server in operator mode.
 *
 * <p>Thread: the plugin's control thread.
 */
public final class JwtAuthPlugin implements ServerPlugin {

  private static final Logger LOG = LoggerFactory.getLogger(JwtAuthPlugin.class);
  private static final String DIRECTORY = "auth-jwt.directory";

  /** Requests to the web server of a resolver at the same time. */
  private static final int FETCHES = 256;

  private ConfigHandle<OperatorOptions> options;
  private volatile Optional<Handover> handover = Optional.empty();
  private volatile Optional<TrustedProxies> proxies = Optional.empty();
  private volatile Optional<ServerKeys> keys = Optional.empty();
  private volatile Optional<ServerProfile> profile = Optional.empty();
  private volatile Optional<String> version = Optional.empty();
  private volatile AllowedAlgorithms algorithms = AllowedAlgorithms.ALL;
  private volatile Runnable reload = () -> {};

  public JwtAuthPlugin() {}

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new OperatorSection(() -> reload.run(), () -> version));
    declaration.authenticates();
    declaration.uses(TrustedProxies.class, false);
    declaration.uses(ServerKeys.class, false);
    declaration.uses(ServerProfile.class, false);
    declaration.uses(AllowedAlgorithms.class, false);
    declaration.uses(Handover.class, false);
  }

  @Override
  public void start(PluginContext context) throws IOException {
    OperatorOptions read = options.get();
    if (!read.isOn()) {
      return;
    }
    version = Optional.of(context.server().version());
    read.operators().forEach(one -> LeastVersion.check(one, context.server().version()));
    checkDates(read, context.accounts());
    context.whenAvailable(
        AllowedAlgorithms.class, found -> algorithms = found.orElse(AllowedAlgorithms.ALL));
    context.whenAvailable(TrustedProxies.class, found -> proxies = found);
    context.whenAvailable(ServerKeys.class, found -> keys = found);
    context.whenAvailable(ServerProfile.class, found -> profile = found);
    context.whenAvailable(Handover.class, found -> handover = found);
    Clock clock = Clock.systemUTC();
    ScheduledExecutorService workers =
        context.executors().pool("tokens", context.executors().loginThreads());
    ClaimedAccounts accounts =
        new ClaimedAccounts(
            this::rules, context.accounts(), workers, context.executors().strand(workers), clock);
    ClaimsRequests requests = requests(context);
    Started resolver = resolver(context, requests, accounts, workers);
    ObjLongConsumer<Runnable> timers =
        (task, nanos) -> workers.schedule(task, nanos, TimeUnit.NANOSECONDS);
    LookupLimit limit =
        new LookupLimit(
            context.auth()::failedLoginRateLimit, context.executors()::nanoTime, timers);
    AccountLookup lookup = new AccountLookup(accounts, resolver.resolver(), clock, limit, timers);
    context.accounts().source(lookup::bring);
    new SystemAccount(context.accounts().system(), accounts, lookup, workers)
        .find(read.resolver() instanceof ResolverOptions.Memory);
    JwtAuthenticator authenticator =
        new JwtAuthenticator(
            options::get,
            this::rules,
            new TokenCache(context.executors().memory()),
            lookup,
            () -> proxies,
            callout(context, accounts, lookup),
            workers,
            clock);
    context.auth().register(authenticator);
    OperatorDescription description =
        new OperatorDescription(() -> options.get().operators(), accounts, clock);
    description.log();
    description.register(context.monitoring(), authenticator::notPinned);
    Executor audits = context.executors().elastic("audit", 1);
    audits.execute(this::audit);
    reload =
        () ->
            requests.execute(
                () -> {
                  try {
                    resolver.reload().run();
                  } catch (IOException failed) {
                    LOG.error("The account resolver could not follow the reload", failed);
                  }
                  accounts.reconsiderImports();
                  audits.execute(this::audit);
                });
  }

  private SigningRules rules() {
    return options.get().rules(algorithms);
  }

  /** An expired operator fails the start of the server, but not a reload of the plugin. */
  private static void checkDates(OperatorOptions read, Accounts kernel) {
    if (kernel.spec(kernel.system()).filter(spec -> !spec.token().token().isEmpty()).isPresent()) {
      return;
    }
    try {
      for (OperatorClaims operator : read.operators()) {
        SigningRules.checkDates(operator, Instant.now());
      }
    } catch (BadTokenException invalid) {
      throw new IllegalStateException(invalid.getMessage(), invalid);
    }
  }

  private void audit() {
    for (OperatorClaims operator : options.get().operators()) {
      if (operator.claims().hasEnded(Instant.now())) {
        LOG.warn(
            "The JWT of operator {} has expired. Renew it before the next start",
            operator.claims().subject());
      }
    }
    new ClaimAudit(options.get(), rules(), finding -> LOG.warn("{}", finding)).run(Instant.now());
  }

  /** What a resolver does after a reload of the configuration. */
  private interface Reload {
    void run() throws IOException;
  }

  private record Started(AccountResolver resolver, Reload reload) {}

  private Callout callout(PluginContext context, ClaimedAccounts accounts, AccountLookup lookup) {
    ServerKeys serverKeys = keys.orElseThrow(() -> new IllegalStateException("no keys to sign by"));
    ServerProfile serverProfile =
        profile.orElseThrow(() -> new IllegalStateException("nothing known of the server"));
    return new Callout(
        context.sessions(),
        context.accounts()::spec,
        serverKeys,
        new RequestClaims(context.server(), serverProfile, serverKeys),
        new AnswerJudge(
            context.server().id(),
            new OperatorPlacement(this::rules, accounts, lookup),
            () -> proxies),
        context.executors().pool("callout", context.executors().loginThreads()));
  }

  private Started resolver(
      PluginContext context,
      ClaimsRequests requests,
      ClaimedAccounts accounts,
      ScheduledExecutorService workers)
      throws IOException {
    ResolverOptions written = options.get().resolver();
    if (written instanceof ResolverOptions.Directory kept) {
      return directory(context, kept, requests, accounts, workers);
    }
    ClaimStore store =
        new ClaimStore(new ClaimStorage.InMemory(), this::rules, accounts, Clock.systemUTC());
    Started source =
        written instanceof ResolverOptions.Url url
            ? webServer(context, url)
            : memory(store, accounts);
    ReadOnlyResolver resolver = new ReadOnlyResolver(source.resolver(), store, Clock.systemUTC());
    requests.serveUpdates(resolver::update, false);
    return new Started(resolver, source.reload());
  }

  private Started webServer(PluginContext context, ResolverOptions.Url url) throws IOException {
    UrlResolver resolver = new UrlResolver(url, context.executors().elastic("fetch", FETCHES));
    resolver.probe();
    return new Started(resolver, () -> follow(resolver));
  }

  private Started memory(ClaimStore store, ClaimedAccounts accounts) {
    Preload preload = new Preload(this::preloaded, store);
    return new Started(
        new MemoryResolver(this::preloaded),
        () -> {
          preload.offerAll();
          accounts.retain(preloaded().keySet());
        });
  }

  private Map<String, String> preloaded() {
    return options.get().preload();
  }

  private void follow(UrlResolver resolver) {
    try {
      resolver.follow((ResolverOptions.Url) options.get().resolver());
    } catch (IOException unreadable) {
      LOG.error(
          "The resolver keeps its former address and certificates: {}", unreadable.toString());
    }
  }

  /** A restart of the plugin must not start empty where the server has lost its directory. */
  private TokenDirectory open(ResolverOptions.Directory kept) throws IOException {
    if (kept.full() && handover.isPresent()) {
      for (FileIdentity former : FileIdentity.left(handover.get(), DIRECTORY)) {
        if (former.path().equals(kept.directory())) {
          former.require();
        }
      }
    }
    TokenDirectory directory = new TokenDirectory(kept, this::preloaded);
    remember(directory);
    return directory;
  }

  private void remember(TokenDirectory directory) {
    handover.ifPresent(next -> FileIdentity.leave(next, DIRECTORY, List.of(directory.identity())));
  }

  /** Liveness probes pass, because a restart would begin with an empty directory. */
  private static Optional<Problem> problem(TokenDirectory directory, MonitorRequest request) {
    try {
      if (!request.flag("js-enabled-only") && !request.flag("js-server-only")) {
        directory.requireInPlace();
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          new Problem("the account resolver has lost its directory: " + e.getMessage())
              .remedy("bring it back and reload the configuration"));
    }
  }

  private Started directory(
      PluginContext context,
      ResolverOptions.Directory kept,
      ClaimsRequests requests,
      ClaimedAccounts accounts,
      ScheduledExecutorService workers)
      throws IOException {
    TokenDirectory directory = open(kept);
    context.monitoring().health("resolver_directory", request -> problem(directory, request));
    ClaimStore store = new ClaimStore(directory, this::rules, accounts, Clock.systemUTC());
    store.reconcile(directory.contested());
    Preload preload = new Preload(this::preloaded, store);
    preload.offerAll();
    OtherResolvers others =
        new OtherResolvers(
            requests,
            workers,
            kept.timeout(),
            () -> profile.filter(own -> !own.cluster().isEmpty()).isPresent());
    Synchronization synchronization =
        new Synchronization(
            new Packs(kept, directory, store, this::rules), requests, others, workers);
    synchronization.start();
    new DirectoryRequests(kept, directory, store, requests, Clock.systemUTC())
        .serve(synchronization, accounts);
    LOG.info(
        "Managing {} jwt in exclusive directory {}",
        kept.full() ? "all" : "some",
        kept.directory());
    return new Started(
        new DirectoryResolver(kept.full(), store, preload, others, this::rules, workers),
        () -> {
          store.reconcile(directory.read());
          remember(directory);
          preload.offerAll();
        });
  }

  private static ClaimsRequests requests(PluginContext context) {
    return new ClaimsRequests(
        context.sessions().internal(context.accounts().system(), "account resolver"),
        context.sessions().onBehalf(context.accounts().system(), "account resolver"),
        context.server(),
        context.executors().serial("claims"));
  }

  @Override
  public void stop() {
    proxies = Optional.empty();
    keys = Optional.empty();
    profile = Optional.empty();
    reload = () -> {};
  }
}
