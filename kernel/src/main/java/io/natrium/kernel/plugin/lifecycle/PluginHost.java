package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.PluginHandle;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.context.ConfigSections;
import io.natrium.kernel.plugin.context.KernelServices;
import io.natrium.kernel.plugin.context.ServiceRegistry;
import io.natrium.kernel.plugin.execution.CallDeadlines;
import io.natrium.kernel.plugin.execution.LoopWatch;
import io.natrium.kernel.plugin.execution.ThreadSpawner;
import io.natrium.kernel.plugin.pause.Pauses;
import io.natrium.kernel.plugin.source.PluginSource;
import io.natrium.spi.audit.AuditEvent;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginReloads;
import io.natrium.spi.plugin.ServerReady;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the plugins of one server.
 *
 * <p>A server starts in two phases: {@link #discover} and {@link #declare} tell the configuration
 * which keys there are; after it was read, {@link #startAll} starts the plugins in order. It stops
 * with {@link #drainAll}, {@link #stopAll} and {@link #close}. In between plugins are loaded,
 * unloaded and reloaded on threads of the host. One operation at a time changes something; one that
 * waits for a plugin to start or to drain lets others go on that have nothing to do with it.
 *
 * <p>A plugin that fails takes down those that cannot do without it and nothing else; its reason is
 * in its handle, and the {@link Supervisor} restarts it. The host never fails because of a plugin.
 *
 * <p>Thread: the phases block their caller and come from the conductor or from the thread that
 * starts, reloads or stops the server, never from a plugin; everything else may be called from any
 * thread.
 */
public final class PluginHost implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(PluginHost.class);
  private static final Duration COLLECTED_WITHIN = Duration.ofSeconds(30);
  private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

  /** At the same time; all but one wait for plugins. */
  private static final int MOST_OPERATIONS = 16;

  private final List<PluginSource> sources;
  private final PluginTurn turn = new PluginTurn();
  private int reloads; // of the configuration; with the turn only
  private final ServiceRegistry services = new ServiceRegistry();
  private final ThreadSpawner spawner = new ThreadSpawner();
  private final LoaderWatch loaders;
  private final LoopWatch loops = new LoopWatch(spawner, this::fail);
  private final HostEnvironment environment;
  private final PluginTable table;
  private final PluginPhases phases;
  private final HotOperations hot;
  private final Discovery discovery;
  private final ThreadPoolExecutor operations;
  private final ScheduledExecutorService timer =
      spawner.timer("natrium-plugin-restarts", Thread.NORM_PRIORITY);
  private final RunningReloads reloading;
  private final PluginHealth health;
  private final TransportLoss transportLoss;
  private Supervisor supervisor; // with the turn only; null unless the server is in service
  private Runnable onSettled = () -> {}; // with the turn only
  private long number;
  private volatile boolean closed;

  /**
   * Makes a host with the standard deadlines.
   *
   * @param sources where plugins come from; an earlier source wins an id
   */
  public PluginHost(ConfigSections sections, List<PluginSource> sources, PluginPolicy policy) {
    this(sections, sources, policy, CallDeadlines.STANDARD);
  }

  public PluginHost(
      ConfigSections sections,
      List<PluginSource> sources,
      PluginPolicy policy,
      CallDeadlines deadlines) {
    this.sources = List.copyOf(sources);
    this.loaders = new LoaderWatch(spawner, COLLECTED_WITHIN, LOOK_EVERY);
    this.environment =
        new HostEnvironment(
            sections,
            services,
            spawner,
            deadlines,
            loaders,
            loops,
            turn,
            new Pauses(spawner.timer("natrium-plugin-pauses", Thread.NORM_PRIORITY)),
            policy,
            this::faulted);
    this.table = new PluginTable(services);
    this.phases = new PluginPhases(table, environment);
    policy.attach(new InstalledPlugins(table, phases, environment, this.sources));
    this.discovery = new Discovery(table, environment, this.sources);
    this.hot = new HotOperations(table, phases, environment, discovery);
    this.reloading = new RunningReloads(table);
    offer(PluginReloads.class, reloading);
    this.health = new PluginHealth(table, turn, reloading, policy);
    this.transportLoss = new TransportLoss(table, this::schedule);
    this.operations =
        new ThreadPoolExecutor(
            MOST_OPERATIONS,
            MOST_OPERATIONS,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            body ->
                spawner.make("natrium-plugin-operation", PluginHost.class.getClassLoader(), body));
    operations.allowCoreThreadTimeOut(true);
  }

  /** Offers a service of the kernel to all plugins, for as long as the host lives. */
  public <T> void offer(Class<T> service, T implementation) {
    services.publish(ServiceRegistry.KERNEL, service, implementation);
  }

  /** Restarts failed plugins from now on, each at most so many times in a row. */
  public void supervise(IntSupplier maxRestarts) {
    phase(
        () -> {
          supervisor = new Supervisor(table, turn, hot, this::schedule, maxRestarts);
          review(false);
        });
  }

  /**
   * Sets, before the start, who is told the reason once failures have left no transport and no
   * restart. That waits while the policy objects to an exit. The listener must not block.
   */
  public void onTransportsLost(Consumer<String> listener) {
    transportLoss.listen(listener);
  }

  /** Sets what runs now, and after each operation and each reload of the configuration. */
  public void onSettled(Runnable listener) {
    phase(
        () -> {
          onSettled = listener;
          listener.run();
        });
  }

  /** Fails while a plugin that should run does not. */
  public HealthCheck health() {
    return health;
  }

  /** Offers {@link ServerReady}, and gives its listeners a second. Blocks. */
  public void offerReady() {
    offer(ServerReady.class, new ServerReady() {});
    services.awaitListeners(ServerReady.class, Duration.ofSeconds(1));
  }

  /** Finds the plugins of all sources and resolves their dependencies. Loads no class. */
  public List<PluginHandle> discover() {
    return phase(
        () -> {
          discovery.takeAll();
          phases.resolve(table.all(), plugin -> true);
        });
  }

  void reviewIgnoredFiles() {
    if (phases.hasKernel()) {
      discovery.reviewIgnoredFiles();
    }
  }

  /** What was not taken in and is still there. */
  public List<PluginSource.Refusal> refused() {
    return table.refusals().all();
  }

  /**
   * Why a plugin cannot be used although it, or what may be it, is there: as words that follow
   * "which". Empty if nothing is wrong with it, or nothing is known of it.
   */
  public Optional<String> faultOf(String id) {
    return table.faultOf(id);
  }

  /** The ids of the plugins that have declared a service. */
  public Set<String> providers(Class<?> service) {
    return table.providers(service);
  }

  /** Lets each plugin declare its sections and services. Starts nothing. */
  public List<PluginHandle> declare() {
    return phase(
        () -> {
          phases.declare(table.all());
          table.all().forEach(discovery::refuseIfUnusable);
        });
  }

  /**
   * Finds out, after {@link #declare}, which plugins lack what they need, and starts none. They are
   * FAILED then, as they would be after {@link #startAll}.
   */
  public List<PluginHandle> test() {
    return phase(() -> phases.resolve(table.all(), plugin -> true));
  }

  /** Fails the plugins that such a configuration would start and that cannot run in this JVM. */
  public List<PluginHandle> checkEnvironment(Predicate<ConfigSection<?>> configured) {
    return phase(() -> table.all().forEach(plugin -> plugin.checkEnvironment(configured)));
  }

  /** Starts the plugins in order. Called once, after the configuration was read. */
  public List<PluginHandle> startAll(KernelServices kernel) {
    return phase(
        () -> {
          phases.kernel(kernel);
          table.all().stream()
              .filter(plugin -> plugin.is(PluginState.DECLARED))
              .forEach(HostedPlugin::configured);
          noteChecksums();
          phases.start(table.all(), plugin -> true);
        });
  }

  /**
   * Says what is loaded. Not while plugins are found: until the configuration was read nobody knows
   * whether the log shows it, and a checksum costs a start tens of milliseconds.
   */
  private void noteChecksums() {
    if (!LOG.isDebugEnabled()) {
      return;
    }
    for (HostedPlugin plugin : table.all()) {
      plugin
          .unit()
          .checksum()
          .ifPresent(
              sum ->
                  LOG.debug(
                      "Plugin {} in {} has SHA-256 {}", plugin.id(), plugin.unit().source(), sum));
    }
  }

  /** Tells the policy of a configuration that is about to be applied. */
  public void beforeConfiguration(Predicate<ConfigSection<?>> configured) {
    if (phases.hasKernel()) {
      phase(() -> environment.policy().onConfiguring(configured));
    }
  }

  /** Starts plugins that wait for their keys and have them since the configuration was reloaded. */
  public List<PluginHandle> startConfigured() {
    long own;
    synchronized (operations) {
      own = number++;
    }
    turn.work(
        own,
        Set::of,
        () -> {
          reloads++;
          hot.startConfigured();
          reviewIgnoredFiles();
          hot.settleSlots(true);
          review(true);
          return true;
        });
    return plugins();
  }

  /**
   * Does something while no operation changes a plugin or reads its options, such as a reload of
   * the configuration. One that waits for a plugin to start goes on waiting; one that waits for the
   * plugin's declaration ends that first, because the keys may be the plugin's.
   */
  public <T> T undisturbed(Supplier<T> body) {
    return turn.take(() -> table.all().stream().noneMatch(HostedPlugin::isDeclaring), body);
  }

  /**
   * Asks the plugins to finish through which no peers are connected, so that their last answers
   * reach somebody. No operation begins any more.
   *
   * @param grace time for all of them together
   */
  public void drainServices(Duration grace) {
    turn.finish();
    drainForShutdown(HostedPlugin::drainsFirst, grace);
    drainForShutdown(plugin -> !plugin.carriesPeers() && !plugin.drainsFirst(), grace);
  }

  /** Asks the others to finish, once {@link #drainServices} is over and peers are closed. */
  public void drainTransports(Duration grace) {
    drainForShutdown(plugin -> plugin.carriesPeers() && !plugin.drainsFirst(), grace);
  }

  private void drainForShutdown(Predicate<HostedPlugin> which, Duration grace) {
    phase(() -> phases.drain(which, DrainReason.SHUTDOWN, grace));
  }

  /**
   * Asks all plugins to finish, those that need others first.
   *
   * @param grace time for all of them together
   */
  public void drainAll(DrainReason reason, Duration grace) {
    if (reason == DrainReason.SHUTDOWN) {
      turn.finish();
    }
    phase(
        () -> {
          supervisor = null;
          phases.drain(plugin -> true, reason, grace);
        });
  }

  /** Stops all plugins in reverse order of their start and closes all they registered. */
  public void stopAll() {
    phase(() -> phases.stop(plugin -> true));
  }

  /** Loads a plugin from a jar and starts it. */
  public CompletableFuture<PluginResult> load(Path jar) {
    return submit(String.valueOf(jar.getFileName()), Set::of, () -> audited("load", hot.load(jar)));
  }

  /** Drains, stops and unloads a plugin; those that cannot do without it stop first. */
  public CompletableFuture<PluginResult> unload(String id, Duration grace) {
    return change("unload", id, () -> hot.unload(id, grace));
  }

  /** Replaces a plugin by what its jar holds now, with the same options. */
  public CompletableFuture<PluginResult> reload(String id, Duration grace) {
    return change(
        "reload", id, () -> reloading.run(id, () -> hot.reload(id, Optional.empty(), grace)));
  }

  CompletableFuture<PluginResult> replace(String id, Path jar, Duration grace) {
    return change(
        "update", id, () -> reloading.run(id, () -> hot.reload(id, Optional.of(jar), grace)));
  }

  Optional<String> pluginIn(Path file) {
    return sources.stream().flatMap(source -> source.pluginIn(file).stream()).findFirst();
  }

  Map<String, Duration> absences() {
    return phases.hasKernel() ? environment.policy().absences() : Map.of();
  }

  /** Takes a plugin out of service that misbehaved, such as one that held an IO loop. */
  public CompletableFuture<PluginResult> fail(String id, String reason) {
    return submit(id, () -> table.relatedTo(id), () -> hot.fail(id, reason));
  }

  private void faulted(String id) {
    submitOwn(id, () -> hot.failIfFaulted(id));
  }

  /** Submits an operation of the operator, after which the plugin has all its restarts again. */
  private CompletableFuture<PluginResult> change(
      String action, String id, Supplier<PluginResult> body) {
    return submit(
        id,
        () -> table.relatedTo(id),
        () -> {
          PluginResult result = audited(action, body.get());
          if (supervisor != null && result.outcome() != PluginResult.Outcome.REFUSED) {
            supervisor.forget(id);
          }
          return result;
        });
  }

  private PluginResult audited(String action, PluginResult result) {
    AuditEvent.Outcome outcome =
        switch (result.outcome()) {
          case DONE -> AuditEvent.Outcome.OK;
          case REFUSED -> AuditEvent.Outcome.REFUSED;
          case FAILED -> AuditEvent.Outcome.FAILED;
        };
    phases
        .interceptors()
        .hooks()
        .audit()
        .reportChange("plugin." + action, outcome, Map.of("plugin", result.id()));
    return result;
  }

  private void schedule(String id, Duration delay, Runnable operation) {
    Runnable whileSupervised =
        () -> {
          if (supervisor != null) {
            operation.run();
          }
        };
    timer.schedule(() -> submitOwn(id, whileSupervised), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Submits an operation for whose result nobody waits. */
  private void submitOwn(String id, Runnable operation) {
    submit(
        id,
        () -> table.relatedTo(id),
        () -> {
          try {
            operation.run();
          } catch (RuntimeException e) {
            LOG.error("Supervising plugin {} failed", id, e);
          }
          return PluginResult.done(id, List.of());
        });
  }

  private CompletableFuture<PluginResult> submit(
      String id, Supplier<Set<String>> plugins, Supplier<PluginResult> body) {
    Supplier<PluginResult> whileRunning =
        () -> closed || !phases.hasKernel() ? notRunning(id) : perform(body);
    synchronized (operations) { // they begin in the order in which they were asked for
      if (closed) {
        return CompletableFuture.completedFuture(notRunning(id));
      }
      long own = number++;
      return CompletableFuture.supplyAsync(
          () -> turn.work(own, plugins, whileRunning).orElseGet(() -> notRunning(id)), operations);
    }
  }

  private PluginResult perform(Supplier<PluginResult> body) {
    int before = reloads;
    try {
      return body.get();
    } finally {
      if (reloads != before) {
        hot.startConfigured(); // the reload left out what this operation works on
      }
      hot.bringUpWaiting();
      reviewIgnoredFiles();
      hot.settleSlots(false);
      review(false);
    }
  }

  private void review(boolean reloaded) {
    health.review(reloaded);
    if (supervisor != null && !turn.isEnding()) {
      onSettled.run();
      supervisor.review();
      transportLoss.review(environment.policy(), id -> supervisor.isDue(id) || turn.isTaken(id));
    }
  }

  /** Nothing is under way any more; the threads only have to be gone. */
  private void endOperations() {
    operations.shutdown();
    try {
      if (!operations.awaitTermination(1, TimeUnit.SECONDS)) {
        LOG.debug("A thread of the plugin host is slow to end");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static PluginResult notRunning(String id) {
    return PluginResult.refused(id, "the server is not running");
  }

  /** Runs a step with the turn, and gives the plugins as it leaves them, built-in ones too. */
  private List<PluginHandle> phase(Runnable step) {
    return turn.take(
        () -> {
          step.run();
          return table.all().stream().map(HostedPlugin::handle).toList();
        });
  }

  /** The plugins as they are now, in the order in which they were found; not the built-in ones. */
  public List<PluginHandle> plugins() {
    return table.all().stream()
        .filter(plugin -> !plugin.unit().isBuiltin())
        .map(HostedPlugin::handle)
        .toList();
  }

  /** A plugin as it is now. */
  public Optional<PluginHandle> plugin(String id) {
    return table.find(id).map(HostedPlugin::handle);
  }

  /** SHA-256 of the jar that a plugin was loaded from, in hexadecimal. May read the file. */
  public Optional<String> checksum(String id) {
    return table.find(id).flatMap(plugin -> plugin.unit().checksum());
  }

  /** The other running plugins that stop when a plugin is reloaded or unloaded. */
  List<String> dependents(String id) {
    return table.find(id).map(table::affectedBy).orElse(Set.of()).stream()
        .filter(other -> other.isRunning() && !other.id().equals(id))
        .map(HostedPlugin::id)
        .sorted()
        .toList();
  }

  boolean hasConnections(String id) {
    return table.find(id).filter(HostedPlugin::hasConnections).isPresent();
  }

  /** How many unloaded plugins left something behind that holds their classes. */
  public long uncollected() {
    return loaders.uncollected();
  }

  /** Publishes that were refused because a plugin was away whose interceptor fails closed. */
  public long refusedMessages() {
    return phases.hasKernel() ? phases.interceptors().refused() : 0;
  }

  /** Stops what still runs and lets go of all plugins. Idempotent. */
  @Override
  public void close() {
    synchronized (operations) {
      if (closed) {
        return;
      }
      closed = true;
    }
    turn.finish();
    phase(
        () -> {
          phases.stop(plugin -> true);
          List<HostedPlugin> all = new ArrayList<>(table.all());
          Collections.reverse(all);
          for (HostedPlugin plugin : all) {
            table.remove(plugin);
            plugin.discard();
          }
          hot.close();
        });
    sources.forEach(PluginSource::close);
    timer.shutdownNow();
    loaders.close();
    loops.close();
    endOperations();
    environment.pauses().close();
    spawner.close();
  }
}
