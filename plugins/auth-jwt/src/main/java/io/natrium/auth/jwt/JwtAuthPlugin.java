package io.natrium.auth.jwt;

import io.natrium.shared.callout.AnswerJudge;
import io.natrium.shared.callout.Callout;
import io.natrium.shared.callout.RequestClaims;
import io.natrium.shared.jwt.AccountClaims;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.spi.auth.TrustedProxies;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerKeys;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.plugin.ServerProfile;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the server in operator mode.
 *
 * <p>Thread: the plugin's control thread.
 */
public final class JwtAuthPlugin implements ServerPlugin {

  private static final Logger LOG = LoggerFactory.getLogger(JwtAuthPlugin.class);
  private static final int THREADS = 2;

  /** Requests to the web server of a resolver at the same time. */
  private static final int FETCHES = 256;

  /** Routes are there by then, if the others are. */
  private static final long FIRST_MILLIS = 1000;

  private ConfigHandle<OperatorOptions> options;
  private volatile Optional<TrustedProxies> proxies = Optional.empty();
  private volatile Optional<ServerKeys> keys = Optional.empty();
  private volatile Optional<ServerProfile> profile = Optional.empty();
  private volatile Runnable reload = () -> {};

  public JwtAuthPlugin() {}

  @Override
  public void declare(Declaration declaration) {
    options = declaration.section(new OperatorSection(() -> reload.run()));
    declaration.authenticates();
    declaration.uses(TrustedProxies.class, false);
    declaration.uses(ServerKeys.class, false);
    declaration.uses(ServerProfile.class, false);
  }

  @Override
  public void start(PluginContext context) throws IOException {
    OperatorOptions read = options.get();
    if (!read.isOn()) {
      return;
    }
    read.operators().forEach(one -> LeastVersion.check(one, context.server().version()));
    context.whenAvailable(TrustedProxies.class, found -> proxies = found);
    context.whenAvailable(ServerKeys.class, found -> keys = found);
    context.whenAvailable(ServerProfile.class, found -> profile = found);
    Clock clock = Clock.systemUTC();
    ScheduledExecutorService workers = context.executors().pool("tokens", THREADS);
    ClaimedAccounts accounts =
        new ClaimedAccounts(
            options::get, context.accounts(), workers, context.executors().strand(workers), clock);
    AccountResolver resolver = resolver(context, accounts, workers);
    LookupLimit limit =
        new LookupLimit(
            context.auth()::failedLoginRateLimit,
            context.executors()::nanoTime,
            (task, nanos) -> workers.schedule(task, nanos, TimeUnit.NANOSECONDS));
    AccountLookup lookup = new AccountLookup(accounts, resolver, clock, limit);
    context.accounts().source(lookup::bring);
    new SystemAccount(context.accounts().system(), accounts, lookup, workers)
        .find(read.resolver() instanceof ResolverOptions.Memory);
    JwtAuthenticator authenticator =
        new JwtAuthenticator(
            options::get,
            new TokenCache(),
            lookup,
            () -> proxies,
            callout(context, accounts, lookup),
            workers,
            clock);
    context.auth().register(authenticator);
    OperatorDescription description = new OperatorDescription(read.operators(), accounts, clock);
    description.log();
    description.register(context.monitoring(), authenticator::notPinned);
  }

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
            new OperatorPlacement(options::get, accounts, lookup),
            () -> proxies),
        context.executors().pool("callout", THREADS));
  }

  private AccountResolver resolver(
      PluginContext context, ClaimedAccounts accounts, ScheduledExecutorService workers)
      throws IOException {
    ResolverOptions written = options.get().resolver();
    if (written instanceof ResolverOptions.Directory kept) {
      return directory(context, kept, accounts, workers);
    }
    requests(context).serveUpdates((claims, token) -> update(accounts, claims, token), false);
    if (written instanceof ResolverOptions.Url url) {
      UrlResolver resolver = new UrlResolver(url, context.executors().elastic("fetch", FETCHES));
      resolver.probe();
      reload = () -> workers.execute(() -> follow(resolver));
      return resolver;
    }
    reload = () -> accounts.follow(options.get().preload());
    return new MemoryResolver(() -> options.get().preload());
  }

  private static String update(ClaimedAccounts accounts, AccountClaims claims, String token)
      throws BadTokenException {
    try {
      boolean used =
          accounts
              .update(claims.claims().subject(), token)
              .toCompletableFuture()
              .join()
              .isPresent();
      return used ? "jwt updated" : "jwt update skipped";
    } catch (CompletionException refused) {
      throw new BadTokenException(BadTokenException.reason(refused));
    }
  }

  private void follow(UrlResolver resolver) {
    try {
      resolver.follow((ResolverOptions.Url) options.get().resolver());
    } catch (IOException unreadable) {
      LOG.error(
          "The resolver keeps its former address and certificates: {}", unreadable.toString());
    }
  }

  private AccountResolver directory(
      PluginContext context,
      ResolverOptions.Directory kept,
      ClaimedAccounts accounts,
      ScheduledExecutorService workers)
      throws IOException {
    ClaimsRequests requests = requests(context);
    OtherResolvers others =
        new OtherResolvers(
            requests,
            workers,
            kept.timeout(),
            () -> profile.filter(own -> !own.cluster().isEmpty()).isPresent());
    DirectoryResolver resolver =
        new DirectoryResolver(
            options::get, kept, new TokenDirectory(kept), workers, accounts, requests, others);
    resolver.preload();
    resolver.serve(context.accounts().system());
    if (kept.full()) {
      long millis = Math.max(1, kept.interval().toMillis());
      workers.scheduleWithFixedDelay(
          () -> resolver.compare(), Math.min(FIRST_MILLIS, millis), millis, TimeUnit.MILLISECONDS);
    }
    reload = () -> workers.execute(() -> resolver.reload());
    LOG.info(
        "Managing {} jwt in exclusive directory {}",
        kept.full() ? "all" : "some",
        kept.directory());
    return resolver;
  }

  private static ClaimsRequests requests(PluginContext context) {
    return new ClaimsRequests(
        context.sessions().internal(context.accounts().system(), "account resolver"),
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
