package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.PluginHandle;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.context.ConfigSections;
import io.natrium.kernel.plugin.context.ContextLoader;
import io.natrium.kernel.plugin.context.Departures;
import io.natrium.kernel.plugin.context.HostedContext;
import io.natrium.kernel.plugin.context.HostedDeclaration;
import io.natrium.kernel.plugin.context.KernelServices;
import io.natrium.kernel.plugin.context.RegistrationLedger;
import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.kernel.plugin.context.RegistrationLedger.Leave;
import io.natrium.kernel.plugin.context.StartScope;
import io.natrium.kernel.plugin.execution.ControlThread;
import io.natrium.kernel.plugin.execution.Failures;
import io.natrium.kernel.plugin.execution.LeftThreads;
import io.natrium.kernel.plugin.execution.LoginRecord;
import io.natrium.kernel.plugin.execution.PluginCallFailed;
import io.natrium.kernel.plugin.execution.PluginMeter;
import io.natrium.kernel.plugin.execution.PluginThreads;
import io.natrium.kernel.plugin.pause.PluginPause;
import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PluginUnit;
import io.natrium.kernel.session.TlsDemand;
import io.natrium.spi.compat.Spi01;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.ServerPlugin;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One plugin and its state. Owner: the thread that runs the host's operations; {@link #handle} may
 * be read from any thread. Code of the plugin runs on its control thread only.
 */
final class HostedPlugin {

  private static final Logger LOG = LoggerFactory.getLogger(HostedPlugin.class);
  private static final String CANCELLED = "cancelled by the shutdown";
  private static final Set<Kind> ENTRANCES =
      EnumSet.of(
          Kind.TRANSPORT, Kind.PROTOCOL, Kind.AUTHENTICATOR, Kind.INTERCEPTOR, Kind.ENDPOINT);
  private static final Set<Kind> PEER_ENTRANCES = EnumSet.of(Kind.TRANSPORT, Kind.PROTOCOL);

  /** How long threads that the plugin started by itself may need to see that it is stopped. */
  private static final Duration LAST_THREADS = Duration.ofSeconds(1);

  private final PluginUnit unit;
  private final String id;
  private final HostEnvironment environment;
  private final PluginMeter meter = new PluginMeter();
  private volatile PluginState state = PluginState.DISCOVERED;
  private volatile String reason = "";
  private volatile Instant startedAt;
  private volatile long stoppedAt = System.nanoTime();
  private boolean unresolved;
  private boolean mayRunStart;
  private int starts; // of the classes that were opened last
  private ConfigSections.Source options = ConfigSections.Source.IN_FORCE;
  private volatile Leave leave = Leave.FOR_NOW;
  private volatile ClassLoader loader;
  private ControlThread control;
  private volatile ServerPlugin entry;
  private volatile HostedDeclaration declaration;
  private volatile boolean usesTransport;
  private volatile StartScope scope;
  private Departures departures = Departures.NONE;
  private final List<Runnable> remainders = new CopyOnWriteArrayList<>(); // added to by its code

  HostedPlugin(PluginUnit unit, HostEnvironment environment) {
    this.unit = unit;
    this.id = unit.manifest().id();
    this.environment = environment;
  }

  String id() {
    return id;
  }

  PluginUnit unit() {
    return unit;
  }

  boolean is(PluginState expected) {
    return state == expected;
  }

  String reason() {
    return reason;
  }

  /** Whether it would be tried again when another plugin comes. */
  boolean isUnresolved() {
    return unresolved;
  }

  boolean isOpen() {
    return loader != null;
  }

  Optional<ClassLoader> loader() {
    return Optional.ofNullable(loader);
  }

  Set<Class<?>> provided() {
    return Optional.ofNullable(declaration).map(HostedDeclaration::provided).orElse(Set.of());
  }

  Map<Class<?>, Boolean> used() {
    return Optional.ofNullable(declaration).map(HostedDeclaration::used).orElse(Map.of());
  }

  /** Whether it is to start even if no other plugin needs it. */
  boolean wantsStart() {
    return !unit.manifest().startWhenConfigured() || declaration.configured();
  }

  /** The same where sections are configured in this way. */
  boolean wouldStart(Predicate<ConfigSection<?>> configured) {
    return !unit.manifest().startWhenConfigured()
        || declaration == null
        || declaration.configuredBy(configured);
  }

  /** Thread: any. */
  LoginRecord logins() {
    return meter.logins();
  }

  /** Whether it is its keys in the configuration that ask for it, and one is written. */
  boolean isAskedForByKeys() {
    return goesByKeys() && isConfigured();
  }

  boolean isConfigured() {
    return declaration != null && declaration.configured();
  }

  private boolean goesByKeys() {
    return unit.manifest().startWhenConfigured()
        || (declaration != null && declaration.authenticatesByKeys());
  }

  /**
   * Whether the configuration in force has peers checked by it.
   *
   * @param reloaded whether the configuration was read anew, which fails on keys without an owner
   */
  boolean isAskedFor(boolean reloaded) {
    if (!goesByKeys()) {
      return true;
    }
    return declaration == null ? !reloaded : declaration.configured();
  }

  /** Whether it has declared that it checks peers. */
  boolean authenticates() {
    return declaration != null && declaration.authenticatesBy(section -> true);
  }

  /** Whether peers must wait for it where sections are configured in this way. */
  boolean willAuthenticate(Predicate<ConfigSection<?>> configured) {
    return state != PluginState.ACTIVE
        && declaration != null
        && declaration.authenticatesBy(configured);
  }

  synchronized PluginHandle handle() {
    return new PluginHandle(
        id,
        unit.manifest().version(),
        unit.source(),
        state,
        reason.isEmpty() ? logins().fault() : reason,
        meter.calls(),
        meter.errors(),
        meter.timeSpent(),
        meter.p99(),
        meter.longest(),
        meter.loopHolds(),
        Optional.ofNullable(startedAt));
  }

  /** Marks it as one that cannot go on. What it registered is closed by {@link #stop}. */
  void fail(String why) {
    synchronized (this) { // a handle shows both or neither
      state = PluginState.FAILED;
      reason = why;
    }
    if (!isCancelled()) {
      LOG.error("Plugin {} failed: {}", id, why);
    }
  }

  /** Why it has failed, or is about to be stopped as failed. Thread: any. */
  synchronized Optional<String> failure() {
    StartScope running = scope;
    if (state == PluginState.FAILED) {
      return Optional.of(reason);
    }
    return Optional.ofNullable(running == null ? null : running.fault().getNow(null));
  }

  /** Whether it has failed in or after a start. What fails before that would fail again. */
  boolean isRestartable() {
    return state == PluginState.FAILED && !unresolved && starts > 0;
  }

  boolean hasFailedToDeclare() {
    return state == PluginState.FAILED && isOpen() && declaration == null;
  }

  /** Whether a callback that overran its deadline is still running. */
  boolean hasStrayCallback() {
    return control != null && control.hasStrays();
  }

  /** Whether it failed only because the shutdown did not wait for it. */
  boolean isCancelled() {
    return environment.turn().isEnding() && reason.endsWith(CANCELLED);
  }

  /** Marks it as one that lacks something which may still come. */
  void lack(String why, boolean failure) {
    if (unresolved && reason.equals(why)) {
      return; // said before
    }
    unresolved = true;
    if (failure) {
      fail(why);
    } else {
      reason = why;
      LOG.warn("Plugin {} waits: {}", id, why);
    }
  }

  /** Tells that whoever runs the server removes it, so that nothing has to wait for it. */
  void dismiss() {
    leave = Leave.FOR_GOOD;
  }

  /** Says why it stays in its state. */
  void explain(String why) {
    reason = why;
  }

  /** Takes back what {@link #lack} said. */
  void retry() {
    unresolved = false;
    reason = "";
    if (state == PluginState.FAILED) {
      state =
          declaration != null
              ? PluginState.CONFIGURED
              : isOpen() ? PluginState.RESOLVED : PluginState.DISCOVERED;
    }
  }

  boolean open(Function<String, Optional<ClassLoader>> peers) {
    starts = 0;
    try {
      loader = unit.open(peers);
      control = new ControlThread(id, loader, meter, environment.spawner());
      state = PluginState.RESOLVED;
      return true;
    } catch (PluginRefused e) {
      fail(e.getMessage());
      return false;
    }
  }

  /** Whether it is about to say which keys it has. */
  boolean isDeclaring() {
    return state == PluginState.RESOLVED && !unresolved;
  }

  boolean declare() {
    Duration deadline = environment.deadlines().declare();
    HostedDeclaration made = new HostedDeclaration(id, environment.sections(), control, deadline);
    try {
      entry = await(control.begin("making the entry object", unit::create), deadline);
      if (KernelServices.isOwn(entry.getClass())) {
        control.restWhenIdle(); // others may hold a lock or a thread local from start to stop
      }
      await(control.begin("declare", Executors.callable(() -> entry.declare(made))), deadline);
      declaration = made;
      state = PluginState.DECLARED;
      return true;
    } catch (PluginCallFailed e) {
      fail("cannot declare: " + e.getMessage());
      return false;
    } finally {
      made.close();
    }
  }

  /** Fails it if it would start with such a configuration and says that it cannot run here. */
  void checkEnvironment(Predicate<ConfigSection<?>> configured) {
    if (!is(PluginState.DECLARED) || !wouldStart(configured)) {
      return;
    }
    try {
      await(
          control.begin(
              "checkEnvironment",
              () -> {
                entry.checkEnvironment();
                return null;
              }),
          environment.deadlines().start());
    } catch (PluginCallFailed e) {
      fail(e.getMessage());
    }
  }

  /** Says where it finds its options when it reads them next. */
  void readOptionsFrom(ConfigSections.Source source) {
    options = source;
  }

  /**
   * Reads its options.
   *
   * @return what is wrong with them; empty when it has them
   */
  List<String> readOptions() {
    ConfigSections.Source source = options;
    options = ConfigSections.Source.IN_FORCE;
    try {
      return environment.sections().read(id, source);
    } catch (RuntimeException e) { // such as a key that another plugin owns
      return List.of(Failures.describe(e));
    }
  }

  void configured() {
    state = PluginState.CONFIGURED;
  }

  boolean start(KernelServices kernel, Consumer<String> schemeCheck) {
    if (mayRunStart && control.hasStrays()) {
      fail("its last start is still running; restart the server");
      return false;
    }
    mayRunStart = false;
    starts++;
    state = PluginState.STARTING;
    reason = "";
    PluginThreads threads =
        new PluginThreads(id, loader, meter, environment.spawner(), kernel.memory());
    PluginPause pause = environment.pauses().of(id, kernel.sessions(), kernel.memory());
    pause.beforeStart();
    scope =
        StartScope.of(
            id,
            ContextLoader.of(entry.getClass(), loader),
            threads,
            meter,
            environment.loops(),
            pause);
    scope.fault().thenRun(() -> environment.faulted().accept(id));
    departures = kernel.departures();
    HostedContext context =
        HostedContext.of(
            kernel,
            entry.getClass(),
            declaration,
            control,
            environment.services(),
            scope,
            schemeCheck.andThen(scheme -> usesTransport = true),
            unit.runsOnSpi("1.3.0") ? TlsDemand.WARNS : TlsDemand.REFUSES);
    long began = System.nanoTime();
    try {
      await(
          control.begin(
              "start",
              () -> {
                context.declaration().followIn(context);
                entry.start(context);
                return null;
              }),
          declaration.startLimit(environment.deadlines().start()));
    } catch (PluginCallFailed e) {
      mayRunStart = e.overrun();
      fail(e.getMessage());
      takeApart();
      return false;
    }
    pause.afterStart();
    startedAt = Instant.now();
    state = PluginState.ACTIVE;
    LOG.debug("Plugin {} started in {} us", id, (System.nanoTime() - began) / 1000);
    return true;
  }

  /** Waits for a callback that may take long, without keeping up other operations. */
  <T> T await(ControlThread.Pending<T> callback, Duration limit) throws PluginCallFailed {
    control.engage(true);
    Duration waited = environment.turn().await(callback.over(), limit, control.thread());
    control.engage(false);
    return environment.turn().isCutShort()
        ? callback.takeOrCancel(CANCELLED)
        : callback.take(waited);
  }

  /** Whether peers are connected through it. */
  boolean carriesPeers() {
    return Stream.of(Kind.TRANSPORT, Kind.LISTENER, Kind.PROTOCOL)
        .anyMatch(kind -> !registered(kind).isEmpty());
  }

  /** Whether connections may close with it, also those that it dials. Thread: any. */
  boolean hasConnections() {
    return isRunning() && (usesTransport || carriesPeers() || !registered(Kind.LINK).isEmpty());
  }

  /** The names of its registrations of one kind. Thread: any. */
  Set<String> registered(Kind kind) {
    StartScope running = scope;
    return running == null ? Set.of() : running.ledger().names(kind);
  }

  boolean drainsFirst() {
    return declaration != null && declaration.isDrainedFirst();
  }

  /** Asks it to finish; the answer is waited for with {@link Drain#await}. */
  Drain beginDrain(DrainReason why, Duration grace) {
    return beginDrain(why, grace, grace);
  }

  /** The same where its peers may stay for only a part of the grace. */
  Drain beginDrain(DrainReason why, Duration grace, Duration stay) {
    boolean leaves = why == DrainReason.UNLOAD || why == DrainReason.RELOAD;
    if (state != PluginState.FAILED) {
      state = PluginState.DRAINING;
    }
    return new Drain(
        this,
        environment,
        grace,
        why == DrainReason.RELOAD ? declaration.reloadDelay() : Duration.ZERO,
        control.begin(
            "drain",
            () -> {
              if (why != DrainReason.LAME_DUCK) {
                entry.beforeDrain(why, grace);
                scope.ledger().quiet();
              }
              if (leaves) {
                closeEntrances(scope.ledger(), stay);
              } else if (why == DrainReason.SHUTDOWN) {
                scope.ledger().close(PEER_ENTRANCES, leave);
              }
              return entry.drain(why, stay);
            }));
  }

  /** Lets nothing more in, and asks for those who came in this way to go. */
  private void closeEntrances(RegistrationLedger ledger, Duration grace) {
    Set<String> schemes = ledger.names(Kind.TRANSPORT);
    Set<String> protocols = ledger.names(Kind.PROTOCOL);
    ledger.close(ENTRANCES, leave);
    if (!schemes.isEmpty() || !protocols.isEmpty()) {
      remainders.add(departures.leave(schemes, protocols, grace));
    }
  }

  long stoppedAt() {
    return stoppedAt;
  }

  /** Whether {@link #stop} has something to do. */
  boolean isRunning() {
    return scope != null;
  }

  /** Closes its registrations, stops it and ends its threads. A failed plugin stays failed. */
  void stop() {
    stoppedAt = System.nanoTime();
    takeApart();
    if (state != PluginState.FAILED) {
      state = PluginState.STOPPED;
    }
  }

  private void takeApart() {
    StartScope ending = scope;
    if (ending == null) {
      return;
    }
    scope = null;
    Duration deadline = environment.deadlines().stop();
    try {
      List<String> open =
          control.call(
              "closing its registrations",
              deadline,
              () -> {
                closeEntrances(ending.ledger(), Duration.ZERO);
                return ending.ledger().closeAll(leave);
              });
      LOG.debug("Plugin {}: closed {}", id, open);
    } catch (PluginCallFailed e) {
      fail(e.getMessage());
    }
    environment.loops().forget(ending.sinks());
    stopEntry(deadline);
    for (String stray : ending.threads().end(environment.deadlines().threads())) {
      LOG.warn("Plugin {} left a thread that does not end: {}", id, stray);
    }
    remainders.forEach(Runnable::run);
    remainders.clear();
  }

  private void stopEntry(Duration deadline) {
    if (mayRunStart) {
      // start may still be running, and callbacks never overlap
      LOG.warn("Plugin {}: stop is not called, because start is not over", id);
      return;
    }
    boolean failed = state == PluginState.FAILED;
    try {
      control.call(
          "stop",
          deadline,
          () -> {
            entry.stop();
            return null;
          });
    } catch (PluginCallFailed e) {
      if (failed) {
        LOG.debug("Plugin {}: stop after a failure: {}", id, e.getMessage());
      } else {
        fail("cannot stop: " + e.getMessage());
      }
    }
  }

  /** Waits until its control thread has seen what was posted so far. */
  boolean settle(Duration wait) {
    return control == null || control.begin("settling", () -> null).settled(wait);
  }

  /** Lets go of its classes, after {@link #stop}. It can be opened again unless discarded. */
  void close() {
    if (!isOpen()) {
      return;
    }
    try {
      if (unit.hasJdbcDrivers()) {
        control.call(
            "deregistering its JDBC drivers",
            environment.deadlines().stop(),
            Executors.callable(unit::deregisterJdbcDrivers));
      }
    } catch (PluginCallFailed e) {
      LOG.warn("Plugin {}: {}", id, e.getMessage());
    }
    environment.sections().release(id);
    entry = null;
    declaration = null;
    mayRunStart = false;
    for (Thread stray : control.end(environment.deadlines().threads())) {
      LOG.warn("Plugin {} left its control thread {} running", id, stray.getName());
    }
    control = null;
    unit.close();
    if (unit.unloadable()) {
      for (String left : LeftThreads.of(loader, LAST_THREADS)) {
        if (!left.startsWith("natrium-" + id + "-")) { // or it was named before
          LOG.warn("Plugin {} left a thread that it started by itself: {}", id, left);
        }
      }
      if (!unit.keepsClasses()) {
        environment.loaders().watch(id, loader);
      }
    }
    loader = null;
    if (state != PluginState.FAILED) {
      state = PluginState.DISCOVERED;
    }
  }

  /** Lets go of its classes and files for good. */
  void discard() {
    close();
    unit.discard();
    state = PluginState.UNLOADED;
  }

  /** Whether it was built for SPI 0.1. Thread: any, once it has an entry object. */
  boolean targetsSpi01() {
    ServerPlugin running = entry;
    return running != null && Spi01.isTargetOf(running.getClass());
  }
}
