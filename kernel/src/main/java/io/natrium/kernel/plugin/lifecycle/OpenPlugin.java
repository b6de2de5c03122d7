package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.context.HostedDeclaration;
import io.natrium.kernel.plugin.context.KernelServices;
import io.natrium.kernel.plugin.execution.ControlThread;
import io.natrium.kernel.plugin.execution.LeftThreads;
import io.natrium.kernel.plugin.execution.PluginCallFailed;
import io.natrium.kernel.plugin.execution.PluginMeter;
import io.natrium.kernel.plugin.source.PluginUnit;
import io.natrium.spi.plugin.ServerPlugin;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What lives as long as the classes of a plugin: their loader, the control thread, the entry object
 * and its declaration. Owner: the thread that runs the host's operations.
 */
final class OpenPlugin {

  static final String CANCELLED = "cancelled by the shutdown";

  private static final Logger LOG = LoggerFactory.getLogger(HostedPlugin.class);

  /** How long threads that the plugin started by itself may need to see that it is stopped. */
  private static final Duration LAST_THREADS = Duration.ofSeconds(1);

  final String id;
  final PluginUnit unit;
  final ClassLoader loader;
  final ControlThread control;
  final HostEnvironment environment;

  /** Null until it is made, and so is the declaration. Thread: any may read. */
  volatile ServerPlugin entry;

  volatile HostedDeclaration declaration;

  /** Whether the last start overran its deadline, and so may still be running. */
  boolean hasOverrunStart;

  OpenPlugin(PluginUnit unit, ClassLoader loader, PluginMeter meter, HostEnvironment environment) {
    this.id = unit.manifest().id();
    this.unit = unit;
    this.loader = loader;
    this.environment = environment;
    this.control = new ControlThread(id, loader, meter, environment.spawner());
  }

  void declare() throws PluginCallFailed {
    Duration deadline = environment.deadlines().declare();
    HostedDeclaration made = new HostedDeclaration(id, environment.sections(), control, deadline);
    try {
      entry = call("making the entry object", deadline, unit::create);
      if (KernelServices.isOwn(entry.getClass())) {
        control.restWhenIdle(); // others may hold a lock or a thread local from start to stop
      }
      call("declare", deadline, Executors.callable(() -> entry.declare(made)));
      declaration = made;
    } finally {
      made.close();
    }
  }

  <T> T call(String what, Duration limit, Callable<T> callback) throws PluginCallFailed {
    return await(control.begin(what, callback), limit);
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

  void close() {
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
    for (Thread stray : control.end(environment.deadlines().threads())) {
      LOG.warn("Plugin {} left its control thread {} running", id, stray.getName());
    }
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
  }
}
