package io.natrium.kernel.conductor;

import io.natrium.kernel.LifecycleListener;
import io.natrium.kernel.Ports;
import io.natrium.kernel.ReloadException;
import io.natrium.kernel.ServerState;
import io.natrium.kernel.ServerStatistics;
import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.account.Traffic;
import io.natrium.kernel.auth.AuthCoordinator;
import io.natrium.kernel.config.ConfigCheck;
import io.natrium.kernel.config.ConfigOrigin;
import io.natrium.kernel.config.LoadedConfig;
import io.natrium.kernel.config.ReloadOutcome;
import io.natrium.kernel.guard.LoginGuard;
import io.natrium.kernel.inproc.InProcessConnection;
import io.natrium.kernel.inproc.InProcessTransport;
import io.natrium.kernel.intercept.InterceptorRegistry;
import io.natrium.kernel.link.Advertisements;
import io.natrium.kernel.link.ServerLinks;
import io.natrium.kernel.options.ListenerOptions;
import io.natrium.kernel.options.ServerOptions;
import io.natrium.kernel.outbound.BlockPool;
import io.natrium.kernel.permission.SenderRules;
import io.natrium.kernel.permission.SenderSection;
import io.natrium.kernel.plugin.classpath.BuiltinSource;
import io.natrium.kernel.plugin.context.KernelServices;
import io.natrium.kernel.plugin.context.ProtocolRegistry;
import io.natrium.kernel.plugin.lifecycle.HostControl;
import io.natrium.kernel.plugin.lifecycle.PluginHost;
import io.natrium.kernel.plugin.source.PluginSource;
import io.natrium.kernel.protocol.ClientProtocol;
import io.natrium.kernel.route.LoopContexts;
import io.natrium.kernel.session.AnswerThreads;
import io.natrium.kernel.session.Connections;
import io.natrium.kernel.session.InputBudget;
import io.natrium.kernel.session.OverdraftBudget;
import io.natrium.kernel.session.PendingLogins;
import io.natrium.kernel.session.ServerSessions;
import io.natrium.kernel.session.SessionEnvironment;
import io.natrium.kernel.session.SessionEvents;
import io.natrium.kernel.system.MonitorRegistry;
import io.natrium.kernel.transport.TransportRegistry;
import io.natrium.shared.system.SystemPort;
import io.natrium.shared.system.TrafficSnapshot;
import io.natrium.spi.account.AccountChanges;
import io.natrium.spi.account.ConfiguredUsers;
import io.natrium.spi.audit.Audit;
import io.natrium.spi.audit.AuditEvent.Outcome;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.monitor.SystemEvents;
import io.natrium.spi.nkey.AllowedAlgorithms;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.FeatureFlags;
import io.natrium.spi.plugin.Handover;
import io.natrium.spi.plugin.ServerControl;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.plugin.ServerKeys;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.transport.TlsPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one server from start to stop. Everything that changes the server as a whole runs on one
 * thread, the conductor; snapshots may be read by any thread.
 */
public final class Conductor {

  private static final Logger LOG = LoggerFactory.getLogger(Conductor.class);
  private static final Duration CLIENTS_WITHIN = Duration.ofSeconds(5);
  private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(2);

  /** For plugins that have to write data to a disk. */
  private static final Duration SERVICES_GRACE = Duration.ofSeconds(10);

  private static final Duration CLOSED_WITHIN = Duration.ofMinutes(1);

  private final KeyPairs keys = new KeyPairs(); // first: what a start waits for longest
  private final ServerSetup setup;
  private final ConductorThread thread = new ConductorThread("natrium-conductor");
  private final Configuration configuration;
  private final MemoryBudget memory;
  private final Accounts accounts;
  private final AuthCoordinator auth =
      new AuthCoordinator(() -> this.current.loginLimit(), this::hasNoAuthUser);
  private final Connections connections;
  private final AtomicBoolean isAdvertised = new AtomicBoolean();
  private final PendingLogins pendingLogins = new PendingLogins();
  private final Traffic traffic = new Traffic();
  private final TransportRegistry transports = new TransportRegistry();
  private final ListenerReport exposure = new ListenerReport(auth, transports);
  private final ProtocolRegistry protocols = new ProtocolRegistry();
  private final MonitorRegistry monitoring = new MonitorRegistry();
  private final InterceptorRegistry interceptors;
  private final AccountControl accountControl;
  private final BlockPool blocks;
  private final AnswerThreads answers = new AnswerThreads();
  private final PluginHost plugins;
  private final LoginGuard guard = new LoginGuard();
  private final KernelPort system;
  private final LoginReport logins;
  private final Advertisements advertisements = new Advertisements(this::advertise);
  private final CurrentOptions current = new CurrentOptions(keys, advertisements::current);
  private final CountDownLatch closed = new CountDownLatch(1);
  private final ClientListener listener;
  private final ClientProtocol protocol;
  private final MemoryUpkeep upkeep;
  private final ServerSessions sessions;
  private final ServerLinks links;
  private final InProcessTransport inProcess;

  private volatile Instant configured = Instant.now();
  private volatile LifecycleListener lifecycle = new LifecycleListener() {};
  private volatile ServerState state = ServerState.NEW;

  public Conductor(ServerSetup setup) {
    this.setup = setup;
    memory = setup.openMemoryBudget();
    accounts = new Accounts(memory);
    connections = new Connections(memory);
    interceptors = new InterceptorRegistry(accounts);
    accountControl = new AccountControl(accounts, auth, connections, traffic, thread::execute);
    LoopContexts loops = new LoopContexts(traffic, memory, answers);
    this.configuration =
        new Configuration(
            setup.origin(),
            setup.overlay(),
            this::planListener,
            this::changed,
            current::boundPort,
            accountControl.section(),
            new SenderSection(this::verifySenders),
            this::plugins,
            guard);
    // The direct memory of the JVM is as large as the heap by default.
    long heap = memory.total();
    this.blocks = new BlockPool(setup.outboundBudget() > 0 ? setup.outboundBudget() : heap / 2);
    SessionEnvironment environment =
        new SessionEnvironment(
            current::limits,
            accounts,
            auth,
            connections,
            pendingLogins,
            new InputBudget(memory),
            new OverdraftBudget(memory),
            blocks,
            traffic,
            loops,
            answers,
            () -> current.identity().name(),
            this::events);
    upkeep = new MemoryUpkeep(environment, thread);
    this.protocol = new ClientProtocol(environment, current::info);
    this.listener = new ClientListener(transports, protocol, connections, thread);
    pendingLogins.observe(listener::pause);
    this.sessions = new ServerSessions(environment);
    this.links =
        new ServerLinks(
            environment, thread.executor(), advertisements, () -> current.identity().id());
    this.inProcess = new InProcessTransport(protocol);
    List<PluginSource> sources = new ArrayList<>(setup.sources());
    sources.add(new BuiltinSource(id -> plugins().plugin(id).isPresent()));
    this.plugins = new PluginHost(configuration, sources, guard);
    this.system =
        new KernelPort(
            new LiveServer(this, current, configuration, advertisements, environment, listener),
            monitoring,
            new HostControl(plugins, setup.directories(), setup.watchingPlugins()));
    protocols.register(protocol);
    monitoring.describe("memory_budget", memory::describe);
    logins = new LoginReport(auth, configuration);
    monitoring.describe("logins", logins::write);
    monitoring.health("plugins", plugins.health());
    monitoring.health("port", listener);
    plugins.offer(ConfiguredUsers.class, accountControl);
    plugins.offer(AccountChanges.class, accountControl);
    plugins.offer(FeatureFlags.class, current::hasFlag);
    plugins.offer(AllowedAlgorithms.class, configuration::allowedAlgorithms);
    plugins.offer(Audit.class, accounts.hooks().audit());
    plugins.offer(Handover.class, new LeftBuffers());
    plugins.offer(ServerKeys.class, keys);
    plugins.offer(TlsPolicy.class, () -> current.options().listener().allowNonTls());
    plugins.offer(ServerProfile.class, new Profile(current, configuration, setup.listening()));
    plugins.offer(ServerControl.class, this::end);
    plugins.offer(SystemPort.class, system);
    plugins.offer(
        SystemEvents.class, (about, type, fields) -> system.observer().event(about, type, fields));
  }

  private SessionEvents events() {
    return system.events();
  }

  private boolean hasNoAuthUser() {
    return configuration.hasNoAuthUser();
  }

  // ---- start

  /** Starts; returns when clients can connect. Thread: any but the conductor. */
  public void start() {
    try {
      thread.run(
          () -> {
            if (state != ServerState.NEW) {
              throw new IllegalStateException("the server was started before");
            }
            state = ServerState.STARTING;
            startUp();
            return null;
          });
    } finally {
      if (state == ServerState.CLOSED) {
        close();
      }
    }
  }

  /** Reads the configuration without starting anything. */
  public ConfigCheck test() {
    return thread.run(() -> dryRun().test(advice -> {}));
  }

  /** Also tests whether a server with this configuration could reload another. */
  public ConfigCheck testReload(ConfigOrigin next) throws ReloadException {
    List<String> reasons = new ArrayList<>();
    ConfigCheck found =
        thread.run(
            () -> dryRun().test(advice -> reasons.addAll(configuration.testReload(next, advice))));
    if (!reasons.isEmpty()) {
      throw new ReloadException(reasons);
    }
    return found;
  }

  private DryRun dryRun() {
    return new DryRun(setup, configuration, plugins, guard);
  }

  /** Reads the configuration before {@link #start}, to set up logging. */
  public ServerOptions configure() {
    return thread.run(
        () -> {
          readConfiguration();
          return current.options();
        });
  }

  private void readConfiguration() {
    if (current.identity() != null) {
      return;
    }
    plugins.discover();
    plugins.declare();
    ServerOptions read = configuration.load();
    setup.options().ifPresent(Configuration::refuseWrong);
    current.apply(setup.options().orElse(read));
    connections.closed().remember(current.options().limits().maxClosedClients());
    configuration.operators().ifPresent(accountControl::operatedBy);
    accountControl.apply(configuration.accounts());
    verifySenders(configuration.senders());
    current.identify();
  }

  private void startUp() {
    try {
      JsonObject.read("{}"); // a missing parser ends the start, not the first client
      readConfiguration();
      logBeginning();
      configuration.requirePlugins(configuration.current(), plugins);
      current.listensAt(current.options().listener().port());
      startPlugins();
      isAdvertised.set(false); // the first INFO has it
      accountControl.joins(advertisements.current().cluster());
      if (setup.listening()) {
        openness().refuseUncheckedUsers();
        listener.open(current.options(), plugins.faultOf(ClientListener.SCHEME));
      }
      plugins.onSettled(this::reportAccess);
      current.listensAt(listener.port());
      system.observer().opening();
      protocol.open(true);
      state = ServerState.RUNNING;
      plugins.supervise(configuration::pluginRestarts);
      plugins.offerReady();
      lifecycle.started();
      LOG.info("Server is ready");
    } catch (RuntimeException | Error failure) {
      shutDown();
      throw failure;
    }
  }

  private void reportAccess() {
    reportListeners();
    logins.logIfChanged();
  }

  private void reportListeners() {
    exposure.logIfChanged(
        current.options().listener(), listener.port(), configuration.current().reading().root());
  }

  private Openness openness() {
    return new Openness(auth, accountControl, plugins);
  }

  private void logBeginning() {
    Banner.log(current.identity(), memory.total(), blocks.budget());
    LoadedConfig config = configuration.current();
    if (config.origin() instanceof ConfigOrigin.File file) {
      LOG.info("Using configuration file: {} ({})", file.path(), config.digest());
    }
    config.warnings().forEach(warning -> LOG.warn("{}", warning));
  }

  private void startPlugins() {
    accountControl.watchReplies(thread);
    upkeep.begin();
    KernelServices services =
        new KernelServices(
            current.identity(),
            transports,
            protocols,
            new ServerSessions(sessions.environment(), true, true),
            sessions,
            links,
            accountControl,
            auth,
            interceptors,
            monitoring,
            monitoring.forThirdParties(),
            new LeavingSessions(connections),
            memory);
    DryRun.refuseFailed(plugins.startAll(services));
    if (!system.isObserved()) {
      LOG.warn(
          "The jar natrium-system is missing: no $SYS services, monitoring or plugin requests");
    }
  }

  private void end(String reason) {
    try {
      thread.execute(
          () -> {
            LOG.error("The server ends: {}", reason);
            closeInBackground();
          });
    } catch (RejectedExecutionException ended) {
      LOG.debug("The server has ended before it could because of: {}", reason);
    }
  }

  // ---- options

  private ReloadPlan planListener(ListenerOptions from, ListenerOptions to) {
    return listener.plan(from, to);
  }

  private void changed(ServerOptions newOptions) {
    current.apply(newOptions);
    listener.changed(newOptions.listener());
    renewInfo();
    int surplus = connections.count() - newOptions.limits().maxConnections();
    connections.all().stream()
        .limit(Math.max(0, surplus))
        .forEach(
            each ->
                each.expel("maximum connections exceeded", CloseReason.MAX_CONNECTIONS_EXCEEDED));
  }

  private void verifySenders(SenderRules rules) {
    links.verifySenders(rules);
  }

  private void renewInfo() {
    if (current.saysAnew(listener.port())) {
      connections.all().forEach(session -> session.tellInfo());
    }
  }

  /** A plugin advertises something else. Thread: any. */
  private void advertise() {
    isAdvertised.set(true);
    try {
      thread.execute(
          () -> {
            boolean serves = state == ServerState.RUNNING || state == ServerState.LAME_DUCK;
            if (serves && isAdvertised.getAndSet(false)) {
              accountControl.joins(advertisements.current().cluster());
              renewInfo();
            }
          });
    } catch (RejectedExecutionException ended) {
      LOG.trace("Nobody is left to be told of a change", ended);
    }
  }

  /**
   * Reads the configuration again.
   *
   * @throws ReloadException if anything in it is wrong or cannot change; nothing is changed then
   */
  public void reload() throws ReloadException {
    ReloadOutcome outcome =
        thread.run(
            () ->
                plugins.undisturbed(
                    () ->
                        configuration.reload(
                            next -> plugins.beforeConfiguration(next::configures))));
    if (outcome instanceof ReloadOutcome.Refused refused) {
      // The reasons may quote the configuration.
      accounts.hooks().audit().reportChange("config.reload", Outcome.REFUSED, Map.of());
      throw new ReloadException(refused.reasons());
    }
    configured = Instant.now();
    ReloadOutcome.Applied applied = (ReloadOutcome.Applied) outcome;
    applied.faults().forEach(fault -> LOG.error("{}", fault));
    applied.kept().forEach(why -> LOG.warn("{}; its former options stay in force", why));
    Set<String> absent = auth.absent();
    plugins.startConfigured(); // first, since one of them may have a say in who stays
    openness().reportUncheckedUsers();
    reportListeners();
    // A new or unloaded authenticator may have no section that asks for clients to be checked.
    if (auth.takeNewcomer() || applied.reauthenticate() || !auth.absent().containsAll(absent)) {
      await(thread.run(accountControl::reauthenticate));
    }
    String digest = applied.config().digest();
    accounts
        .hooks()
        .audit()
        .reportChange(
            "config.reload",
            applied.faults().isEmpty() ? Outcome.OK : Outcome.FAILED,
            Map.of("sections", String.join(",", applied.changed())));
    lifecycle.reloaded();
    LOG.info("Reloaded server configuration{}", digest.isEmpty() ? "" : " (" + digest + ')');
    await(connections.lookAgain()); // at the level of the log, among others
  }

  public void onLifecycle(LifecycleListener listener) {
    lifecycle = listener;
  }

  /** Waits up to {@code CLIENTS_WITHIN} until connected clients follow a change. */
  private static void await(CompletableFuture<Void> change) {
    try {
      change.get(CLIENTS_WITHIN.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException late) {
      LOG.warn("Not every connected client follows the new configuration yet: {}", late.toString());
    }
  }

  // ---- the end

  /** Enters lame duck mode; the server closes at its end. Returns at once. Thread: any. */
  public void lameDuck() {
    thread.execute(
        () -> {
          if (state != ServerState.RUNNING) {
            return;
          }
          state = ServerState.LAME_DUCK;
          LOG.info("Entering lame duck mode, stop accepting new clients");
          system.observer().lameDuck();
          listener.close();
          protocol.open(false);
          plugins.drainAll(DrainReason.LAME_DUCK, Duration.ZERO);
          current.leaving();
          connections.all().forEach(session -> session.tellLeaving());
          new LameDuck(thread.executor(), this::closeInBackground)
              .begin(current.options().timing(), connections.withLeafNodes());
        });
  }

  private void closeInBackground() {
    shutDown();
    thread.end();
  }

  /**
   * Stops; returns when threads, sockets and files are closed, or after a minute. Idempotent.
   * Thread: any but the conductor.
   */
  public synchronized void close() {
    if (!thread.isEnding()) {
      thread.finish(this::shutDown, CLOSED_WITHIN);
    }
    thread.awaitEnd();
  }

  private void shutDown() {
    if (state == ServerState.CLOSED) {
      return;
    }
    boolean wasServing = state != ServerState.NEW && current.identity() != null;
    state = ServerState.STOPPING;
    if (wasServing) {
      LOG.info("Initiating Shutdown...");
    }
    listener.close();
    protocol.open(false);
    system.close();
    plugins.drainServices(SERVICES_GRACE);
    connections.withLeafNodes().forEach(session -> session.close(CloseReason.SERVER_SHUTDOWN));
    links.close();
    inProcess.close();
    keys.close();
    auth.end();
    plugins.drainTransports(SHUTDOWN_GRACE);
    plugins.stopAll();
    plugins.close();
    accountControl.close();
    answers.close();
    state = ServerState.CLOSED;
    try {
      lifecycle.closed();
    } catch (RuntimeException failure) {
      LOG.error("The program around the server did not follow its end", failure);
    }
    if (wasServing) {
      LOG.info("Server Exiting..");
    }
    memory.close();
    closed.countDown();
  }

  public void awaitClosed() throws InterruptedException {
    closed.await();
    thread.awaitEnd();
  }

  // ---- snapshots

  public ServerState state() {
    return state;
  }

  Instant configured() {
    return configured;
  }

  public ServerOptions options() {
    return current.options();
  }

  /** Null before the configuration was read. */
  public ServerIdentity identity() {
    return current.identity();
  }

  public Ports ports() {
    return new Ports(
        setup.listening() ? List.of(listener.url()) : List.of(), transports.announced());
  }

  public PluginHost plugins() {
    return plugins;
  }

  public Connections connections() {
    return connections;
  }

  public ServerStatistics statistics() {
    TrafficSnapshot counted = traffic.snapshot(TrafficSnapshot::new);
    return new ServerStatistics(
        connections.count(),
        connections.total(),
        connections.slowConsumers(),
        connections.staleConnections(),
        accounts.subscriptions(),
        counted.total(TrafficSnapshot::messagesIn),
        counted.total(TrafficSnapshot::bytesIn),
        counted.total(TrafficSnapshot::messagesOut),
        counted.total(TrafficSnapshot::bytesOut),
        counted.stalls(),
        blocks.lent());
  }

  /** Connects a client of this JVM that speaks the protocol itself. */
  public InProcessConnection connect() {
    return inProcess.connect();
  }

  public InternalClient client(String account, String name) {
    return sessions.internal(account, name);
  }
}
