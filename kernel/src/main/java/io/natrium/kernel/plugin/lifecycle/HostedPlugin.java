package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.PluginHandle;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.context.ConfigSections;
import io.natrium.kernel.plugin.context.HostedDeclaration;
import io.natrium.kernel.plugin.context.KernelServices;
import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.kernel.plugin.execution.BuildTrial;
import io.natrium.kernel.plugin.execution.Failures;
import io.natrium.kernel.plugin.execution.PluginCallFailed;
import io.natrium.kernel.plugin.execution.PluginMeter;
import io.natrium.kernel.plugin.lifecycle.PluginStatus.Cause;
import io.natrium.kernel.plugin.lifecycle.PluginStatus.Prospect;
import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PluginUnit;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.plugin.DrainReason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One build of a plugin, which it moves through the transitions of {@link PluginStatus}. It has an
 * {@link OpenPlugin} while its classes are loaded, and a {@link PluginRun} from each start to the
 * following stop. Owner: the thread that runs the host's operations; any thread may ask.
 */
final class HostedPlugin implements InstalledPlugin {

  private static final Logger LOG = LoggerFactory.getLogger(HostedPlugin.class);

  private final PluginUnit unit;
  private final String id;
  private final HostEnvironment environment;
  private final PluginMeter meter = new PluginMeter();
  private volatile PluginStatus status = PluginStatus.FOUND;
  private volatile OpenPlugin classes;
  private volatile PluginRun run;
  private volatile Instant startedAt;
  private volatile long stoppedAt = System.nanoTime();
  private ConfigSections.Source options = ConfigSections.Source.IN_FORCE;

  HostedPlugin(PluginUnit unit, HostEnvironment environment) {
    this.unit = unit;
    this.id = unit.manifest().id();
    this.environment = environment;
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public PluginUnit unit() {
    return unit;
  }

  @Override
  public boolean is(PluginState expected) {
    return status.state() == expected;
  }

  String reason() {
    return status.reason();
  }

  /** Whether it would be tried again when another plugin comes. */
  boolean isUnresolved() {
    return status.isLacking();
  }

  boolean isOpen() {
    return classes != null;
  }

  /** Whether {@link #stop} has something to do. */
  boolean isRunning() {
    return run != null;
  }

  Optional<ClassLoader> loader() {
    return Optional.ofNullable(classes).map(open -> open.loader);
  }

  @Override
  public Optional<HostedDeclaration> declaration() {
    return Optional.ofNullable(classes).map(open -> open.declaration);
  }

  private boolean declares(Predicate<HostedDeclaration> fact) {
    return declaration().filter(fact).isPresent();
  }

  Set<Class<?>> provided() {
    return declaration().map(HostedDeclaration::provided).orElse(Set.of());
  }

  Map<Class<?>, Boolean> used() {
    return declaration().map(HostedDeclaration::used).orElse(Map.of());
  }

  /** Whether it is to start even if no other plugin needs it. */
  boolean wantsStart() {
    return !unit.manifest().startWhenConfigured() || isConfigured();
  }

  @Override
  public boolean wouldStart(Predicate<ConfigSection<?>> configured) {
    return !unit.manifest().startWhenConfigured()
        || !declares(made -> !made.configuredBy(configured));
  }

  BuildTrial trial() {
    return meter.trial();
  }

  /** Has a linkage error of its first calls count against the update of a plugin. */
  void beginTrial(String updated) {
    meter.begin(new BuildTrial(updated, () -> environment.faulted().accept(id)));
  }

  @Override
  public boolean isDown() {
    return is(PluginState.FAILED) || isUnresolved();
  }

  @Override
  public boolean isConfigured() {
    return declares(HostedDeclaration::configured);
  }

  boolean drainsFirst() {
    return declares(HostedDeclaration::isDrainedFirst);
  }

  PluginHandle handle() {
    PluginStatus now = status;
    return new PluginHandle(
        id,
        unit.manifest().version(),
        unit.source(),
        now.state(),
        now.reason().isEmpty() ? trial().fault() : now.reason(),
        meter.calls(),
        meter.errors(),
        meter.timeSpent(),
        meter.p99(),
        meter.longest(),
        meter.loopHolds(),
        Optional.ofNullable(startedAt));
  }

  /** Why it has failed, or is about to be stopped as failed. */
  Optional<String> failure() {
    PluginRun running = run;
    PluginStatus now = status;
    return now.state() == PluginState.FAILED
        ? Optional.of(now.reason())
        : Optional.ofNullable(running).map(each -> each.scope.fault().getNow(null));
  }

  boolean isRestartable() {
    return is(PluginState.FAILED) && status.prospect() == Prospect.RESTART;
  }

  boolean hasFailedToDeclare() {
    return is(PluginState.FAILED) && isOpen() && declaration().isEmpty();
  }

  /** Whether it is about to say which keys it has. */
  boolean isDeclaring() {
    return is(PluginState.RESOLVED) && !isUnresolved();
  }

  /** Whether a callback that overran its deadline is still running. */
  boolean hasStrayCallback() {
    return isOpen() && classes.control.hasStrays();
  }

  /** Whether it failed only because the shutdown did not wait for it. */
  boolean isCancelled() {
    return environment.turn().isEnding() && reason().endsWith(OpenPlugin.CANCELLED);
  }

  /** Whether peers are connected through it. */
  boolean carriesPeers() {
    return Stream.of(Kind.TRANSPORT, Kind.LISTENER, Kind.PROTOCOL)
        .anyMatch(kind -> !registered(kind).isEmpty());
  }

  /** Whether connections may close with it, also those that it dials. */
  boolean hasConnections() {
    PluginRun running = run;
    return running != null
        && (running.usesTransport.get() || carriesPeers() || !registered(Kind.LINK).isEmpty());
  }

  @Override
  public Set<String> registered(Kind kind) {
    PluginRun running = run;
    return running == null ? Set.of() : running.scope.ledger().names(kind);
  }

  long stoppedAt() {
    return stoppedAt;
  }

  private void move(Cause cause) {
    status = status.after(cause);
  }

  /** Marks it as one that cannot go on. What it registered is closed by {@link #stop}. */
  void fail(String why) {
    fail(Cause.FAULT, why);
  }

  private void fail(Cause cause, String why) {
    status = status.after(cause).because(why);
    if (!isCancelled()) {
      LOG.error("Plugin {} failed: {}", id, why);
    }
  }

  /** Marks it as one that lacks something which may still come. */
  void lack(String why, boolean failure) {
    if (isUnresolved() && reason().equals(why)) {
      return; // said before
    }
    status = status.awaiting(Prospect.OTHER_PLUGIN);
    if (failure) {
      fail(why);
    } else {
      explain(why);
      LOG.warn("Plugin {} waits: {}", id, why);
    }
  }

  /** Says why it stays in its state. */
  void explain(String why) {
    status = status.because(why);
  }

  /** Takes back a failure, and what {@link #lack} said. */
  void retry() {
    PluginStatus next = status.because("").awaiting(Prospect.NONE);
    Cause cause =
        declaration().isPresent()
            ? Cause.RETRY_WITH_DECLARATION
            : isOpen() ? Cause.RETRY_WITHOUT_DECLARATION : Cause.RETRY_WITHOUT_CLASSES;
    status = is(PluginState.FAILED) ? next.after(cause) : next;
  }

  /** Loads its classes and lets it declare. */
  void open(Function<String, Optional<ClassLoader>> peers) {
    try {
      classes = new OpenPlugin(unit, unit.open(peers), meter, environment);
      move(Cause.CLASSES_OPENED);
      classes.declare();
      move(Cause.DECLARE_RETURNED);
    } catch (PluginRefused e) {
      fail(Cause.CLASSES_REFUSED, e.getMessage());
    } catch (PluginCallFailed e) {
      fail("cannot declare: " + e.getMessage());
    }
  }

  /** Fails it if it would start with such a configuration and says that it cannot run here. */
  void checkEnvironment(Predicate<ConfigSection<?>> configured) {
    if (!is(PluginState.DECLARED) || !wouldStart(configured)) {
      return;
    }
    OpenPlugin open = classes;
    try {
      open.call(
          "checkEnvironment",
          environment.deadlines().start(),
          () -> {
            open.entry.checkEnvironment();
            return null;
          });
    } catch (PluginCallFailed e) {
      fail(e.getMessage());
    }
  }

  /** Says where it finds its options when it reads them next. */
  void readOptionsFrom(ConfigSections.Source source) {
    options = source;
  }

  /** Reads its options, and returns what is wrong with them. */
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
    move(Cause.OPTIONS_READ);
  }

  boolean start(KernelServices kernel, Consumer<String> schemeCheck) {
    if (classes.hasOverrunStart && hasStrayCallback()) {
      status = status.awaiting(Prospect.RESTART);
      fail("its last start is still running; restart the server");
      return false;
    }
    classes.hasOverrunStart = false;
    move(Cause.START_BEGAN);
    run = new PluginRun(classes, meter, kernel);
    long began = System.nanoTime();
    try {
      run.start(schemeCheck);
    } catch (PluginCallFailed e) {
      classes.hasOverrunStart = e.overrun();
      fail(e.getMessage());
      endRun();
      return false;
    }
    startedAt = Instant.now();
    move(Cause.START_RETURNED);
    LOG.debug("Plugin {} started in {} us", id, (System.nanoTime() - began) / 1000);
    return true;
  }

  /** Tells that whoever runs the server removes it, so that nothing has to wait for it. */
  void dismiss() {
    if (isRunning()) {
      run.dismiss();
    }
  }

  /**
   * Asks it to finish; the answer is waited for with {@link Drain#await}.
   *
   * @param stay the part of the grace for which its peers may stay
   */
  Drain beginDrain(DrainReason why, Duration grace, Duration stay) {
    move(Cause.DRAIN_BEGAN);
    Duration delay = why == DrainReason.RELOAD ? classes.declaration.reloadDelay() : Duration.ZERO;
    return new Drain(this, classes, grace, delay, run.drain(why, grace, stay));
  }

  /** Closes its registrations, stops it and ends its threads. A failed plugin stays failed. */
  void stop() {
    stoppedAt = System.nanoTime();
    endRun();
    move(Cause.STOP_RETURNED);
  }

  private void endRun() {
    PluginRun ending = run;
    run = null;
    ending.end(
        this::fail,
        why -> {
          if (is(PluginState.FAILED)) {
            LOG.debug("Plugin {}: stop after a failure: {}", id, why);
          } else {
            fail("cannot stop: " + why);
          }
        });
  }

  /** Waits until its control thread has seen what was posted so far. */
  boolean settle(Duration wait) {
    return !isOpen() || classes.control.begin("settling", () -> null).settled(wait);
  }

  /** Lets go of its classes, after {@link #stop}. It can be opened again unless discarded. */
  void close() {
    if (isOpen()) {
      classes.close();
      classes = null;
      move(Cause.CLASSES_CLOSED);
    }
  }

  /** Lets go of its classes and files for good. */
  void discard() {
    close();
    unit.discard();
    move(Cause.DISCARDED);
  }
}
