package io.natrium.kernel.plugin.context;

import io.natrium.kernel.plugin.execution.ControlThread;
import io.natrium.shared.system.SystemPort;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.ServerPlugin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * What one plugin declared. Thread: the plugin's control thread while it declares; read by the host
 * afterwards, when it no longer changes.
 */
public final class HostedDeclaration implements Declaration {

  private final String pluginId;
  private final ConfigSections sections;
  private final ControlThread control;
  private final Duration deadline;
  private final List<ConfigHandle<?>> handles = new ArrayList<>();
  private final List<ConfigSection<?>> claimed = new ArrayList<>();
  private final Set<Class<?>> provided = new LinkedHashSet<>();
  private final Map<Class<?>, Boolean> used = new LinkedHashMap<>();
  private final List<Consumer<HostedContext>> followers = new ArrayList<>();
  private boolean authenticates;
  private boolean drainsFirst;
  private Duration startLimit;
  private Duration reloadDelay = Duration.ZERO;
  private volatile boolean closed;

  public HostedDeclaration(
      String pluginId, ConfigSections sections, ControlThread control, Duration deadline) {
    this.pluginId = pluginId;
    this.sections = sections;
    this.control = control;
    this.deadline = deadline;
  }

  @Override
  public <T> ConfigHandle<T> section(ConfigSection<T> section) {
    checkOpen();
    ControlledSection<T> controlled = new ControlledSection<>(section, control, deadline);
    ConfigHandle<T> handle = sections.claim(pluginId, controlled);
    controlled.inForce(handle);
    handles.add(handle);
    claimed.add(controlled);
    return handle;
  }

  @Override
  public <T> Declaration provides(Class<T> service) {
    checkOpen();
    provided.add(requireContract(service));
    return this;
  }

  @Override
  public <T> Declaration uses(Class<T> service, boolean required) {
    checkOpen();
    used.merge(requireContract(service), required, Boolean::logicalOr);
    return this;
  }

  @Override
  public <T> Declaration usesAll(Class<T> service, Consumer<List<T>> listener) {
    uses(service, false);
    followers.add(context -> context.follow(service, listener));
    return this;
  }

  /** Registers the listeners of {@link #usesAll} for one start. */
  public void followIn(HostedContext context) {
    followers.forEach(follower -> follower.accept(context));
  }

  @Override
  public Declaration authenticates() {
    checkOpen();
    authenticates = true;
    return this;
  }

  @Override
  public Declaration drainsFirst() {
    checkOpen();
    drainsFirst = true;
    return this;
  }

  /** Whether a shutdown drains the plugin before all others. */
  public boolean isDrainedFirst() {
    return drainsFirst;
  }

  @Override
  public Declaration startWithin(Duration limit) {
    checkOpen();
    if (limit.isZero() || limit.isNegative()) {
      throw new IllegalArgumentException("a start takes longer than " + limit);
    }
    startLimit = limit;
    return this;
  }

  @Override
  public Declaration delaysReloadBy(Duration time) {
    checkOpen();
    if (time.isNegative()) {
      throw new IllegalArgumentException("a reload cannot be delayed by " + time);
    }
    reloadDelay = time;
    return this;
  }

  /** How much longer than the grace the calls before a reload may take. */
  public Duration reloadDelay() {
    return reloadDelay;
  }

  /** How long {@code start} may take. */
  public Duration startLimit(Duration standard) {
    return startLimit == null ? standard : startLimit;
  }

  private static Class<?> requireContract(Class<?> service) {
    boolean ofSpi =
        service.isInterface()
            && service.getClassLoader() == ServerPlugin.class.getClassLoader()
            && service.getPackageName().startsWith("io.natrium.spi");
    if (!ofSpi && service != SystemPort.class) {
      throw new IllegalArgumentException(
          service.getName() + " cannot be a service: only interfaces of the SPI are shared");
    }
    return service;
  }

  private void checkOpen() {
    if (closed) {
      throw new IllegalStateException("a plugin declares within declare() only");
    }
  }

  /** Takes nothing more. */
  public void close() {
    closed = true;
  }

  /** Whether one of its keys is written in the configuration. */
  public boolean configured() {
    return handles.stream().anyMatch(ConfigHandle::configured);
  }

  /** Whether one of its keys is written where sections are configured in this way. */
  public boolean configuredBy(Predicate<ConfigSection<?>> configured) {
    return claimed.stream().anyMatch(configured);
  }

  /** Whether peers must not be let in without it where sections are configured in this way. */
  public boolean authenticatesBy(Predicate<ConfigSection<?>> configured) {
    return authenticates && (claimed.isEmpty() || claimed.stream().anyMatch(configured));
  }

  /** Whether it has to check peers where its keys are written, and only there. */
  public boolean authenticatesByKeys() {
    return authenticates && !claimed.isEmpty();
  }

  public Set<Class<?>> provided() {
    return provided;
  }

  /** Services it uses; true where it cannot start without. */
  public Map<Class<?>, Boolean> used() {
    return used;
  }
}
