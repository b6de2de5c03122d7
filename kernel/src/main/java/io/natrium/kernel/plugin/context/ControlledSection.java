package io.natrium.kernel.plugin.context;

import io.natrium.kernel.plugin.execution.ControlThread;
import io.natrium.kernel.plugin.execution.PluginCallFailed;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.plugin.ConfigHandle;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A section of a plugin as the configuration sees it: each call goes to the plugin's control thread
 * and has a deadline. The name and the keys are read once, when it is made.
 *
 * <p>Thread: the one that reads the configuration, never the control thread of the same plugin.
 */
final class ControlledSection<T> implements ConfigSection<T> {

  private static final Logger LOG = LoggerFactory.getLogger(ControlledSection.class);
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final ConfigSection<T> section;
  private final ControlThread control;
  private final Duration deadline;
  private final String name;
  private final Set<String> keys;
  private final T defaults;
  private volatile ConfigHandle<T> inForce;

  /** As it was when the section was read last; no other callback begins before the reload ends. */
  private volatile boolean busy;

  /** Thread: control thread of the plugin. */
  ControlledSection(ConfigSection<T> section, ControlThread control, Duration deadline) {
    this.section = section;
    this.control = control;
    this.deadline = deadline;
    this.name = section.name();
    this.keys = Set.copyOf(section.keys());
    this.defaults = section.defaults();
  }

  /** Says where it finds what the plugin has. */
  void inForce(ConfigHandle<T> handle) {
    inForce = handle;
  }

  /**
   * Looks whether the plugin is in a callback that takes long, such as a start that hangs: it keeps
   * its options then, and the rest of the configuration does not wait for it.
   */
  private boolean looksBusy() {
    busy = control.isEngaged() && !control.begin("waiting", () -> null).settled(PATIENCE);
    return busy;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Set<String> keys() {
    return keys;
  }

  @Override
  public T defaults() {
    return defaults;
  }

  @Override
  public T read(ConfigFields fields, Problems problems) {
    if (looksBusy()) {
      fields.skipAll();
      return inForce.get();
    }
    return call("reading", () -> section.read(fields, problems));
  }

  @Override
  public void check(T own, ConfigView all, Problems problems) {
    if (busy) {
      return;
    }
    run("checking", () -> section.check(own, all, problems));
  }

  @Override
  public void test(T own, ConfigView all, Problems problems) {
    run("testing", () -> section.test(own, all, problems));
  }

  @Override
  public ReloadPlan plan(T from, T to) {
    if (busy) {
      LOG.warn("Section {} follows the next reload only, because its plugin is busy", name);
      return from.equals(to) // as read above, unless its keys are gone
          ? ReloadPlan.unchanged()
          : ReloadPlan.reject(name + ": its plugin is busy");
    }
    ReloadPlan plan =
        call("planning", () -> Objects.requireNonNull(section.plan(from, to), "no plan"));
    if (plan instanceof ReloadPlan.Apply apply) {
      return new ReloadPlan.Apply(() -> run("committing", apply.commit()), apply.reauthenticate());
    }
    return plan;
  }

  @Override
  public ReloadPlan testReload(T from, T to) {
    return call("testing a reload of", () -> section.testReload(from, to));
  }

  @Override
  public void abandon() {
    if (!busy) {
      run("abandoning", section::abandon);
    }
  }

  private void run(String what, Runnable body) {
    call(what, Executors.callable(body));
  }

  private <R> R call(String what, Callable<R> body) {
    try {
      return control.call(what + " section " + name, deadline, body);
    } catch (PluginCallFailed e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }
}
