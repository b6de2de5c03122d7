package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.context.ContextLoader;
import io.natrium.kernel.plugin.context.HostedContext;
import io.natrium.kernel.plugin.context.KernelServices;
import io.natrium.kernel.plugin.context.RegistrationLedger;
import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.kernel.plugin.context.RegistrationLedger.Leave;
import io.natrium.kernel.plugin.context.StartScope;
import io.natrium.kernel.plugin.execution.ControlThread;
import io.natrium.kernel.plugin.execution.PluginCallFailed;
import io.natrium.kernel.plugin.execution.PluginMeter;
import io.natrium.kernel.plugin.execution.PluginThreads;
import io.natrium.spi.plugin.DrainReason;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One start of a plugin, up to the end of its stop. Owner: the thread that runs the host's
 * operations; the plugin's code runs on its control thread.
 */
final class PluginRun {

  private static final Logger LOG = LoggerFactory.getLogger(HostedPlugin.class);
  private static final Set<Kind> PEER_ENTRANCES = EnumSet.of(Kind.TRANSPORT, Kind.PROTOCOL);

  final StartScope scope;

  /** Not a field that the context sets, because a context may be held for longer than its run. */
  final AtomicBoolean usesTransport = new AtomicBoolean();

  private final OpenPlugin plugin;
  private final HostEnvironment environment;
  private final KernelServices kernel;
  private final List<Runnable> remainders = new CopyOnWriteArrayList<>(); // added to by its code
  private volatile Leave leave = Leave.FOR_NOW;

  PluginRun(OpenPlugin plugin, PluginMeter meter, KernelServices kernel) {
    this.plugin = plugin;
    this.environment = plugin.environment;
    this.kernel = kernel;
    String id = plugin.id;
    scope =
        StartScope.of(
            id,
            ContextLoader.of(plugin.entry.getClass(), plugin.loader),
            new PluginThreads(id, plugin.loader, meter, environment.spawner(), kernel.memory()),
            meter,
            environment.loops(),
            environment.pauses().of(id, kernel.sessions(), kernel.memory()));
    Consumer<String> faulted = environment.faulted();
    scope.fault().thenRun(() -> faulted.accept(id));
  }

  void start(Consumer<String> schemeCheck) throws PluginCallFailed {
    AtomicBoolean used = usesTransport;
    HostedContext context =
        HostedContext.of(
            kernel,
            plugin.entry.getClass(),
            plugin.declaration,
            plugin.control,
            environment.services(),
            scope,
            schemeCheck.andThen(scheme -> used.set(true)));
    scope.pause().beforeStart();
    plugin.call(
        "start",
        plugin.declaration.startLimit(environment.deadlines().start()),
        () -> {
          context.declaration().followIn(context);
          plugin.entry.start(context);
          return null;
        });
    scope.pause().afterStart();
  }

  /** Tells that whoever runs the server removes it, so that nothing has to wait for it. */
  void dismiss() {
    leave = Leave.FOR_GOOD;
  }

  ControlThread.Pending<CompletionStage<Void>> drain(
      DrainReason why, Duration grace, Duration stay) {
    return plugin.control.begin(
        "drain",
        () -> {
          if (why != DrainReason.LAME_DUCK) {
            plugin.entry.beforeDrain(why, grace);
            scope.ledger().quiet();
          }
          if (why == DrainReason.UNLOAD || why == DrainReason.RELOAD) {
            closeEntrances(stay);
          } else if (why == DrainReason.SHUTDOWN) {
            scope.ledger().close(PEER_ENTRANCES, leave);
          }
          return plugin.entry.drain(why, stay);
        });
  }

  /** Lets nothing more in, and asks for those who came in this way to go. */
  private void closeEntrances(Duration grace) {
    RegistrationLedger ledger = scope.ledger();
    Set<String> schemes = ledger.names(Kind.TRANSPORT);
    Set<String> protocols = ledger.names(Kind.PROTOCOL);
    ledger.close(Kind.ENTRANCES, leave);
    if (!schemes.isEmpty() || !protocols.isEmpty()) {
      remainders.add(kernel.departures().leave(schemes, protocols, grace));
    }
  }

  /** Closes its registrations, stops it and ends its threads, whichever of these steps fails. */
  void end(Consumer<String> cannotClose, Consumer<String> cannotStop) {
    Duration deadline = environment.deadlines().stop();
    try {
      List<String> open =
          plugin.control.call(
              "closing its registrations",
              deadline,
              () -> {
                closeEntrances(Duration.ZERO);
                return scope.ledger().closeAll(leave);
              });
      LOG.debug("Plugin {}: closed {}", plugin.id, open);
    } catch (PluginCallFailed e) {
      cannotClose.accept(e.getMessage());
    }
    environment.loops().forget(scope.sinks());
    try {
      if (plugin.hasOverrunStart) { // callbacks never overlap
        LOG.warn("Plugin {}: stop is not called, because start is not over", plugin.id);
      } else {
        plugin.control.call("stop", deadline, Executors.callable(plugin.entry::stop));
      }
    } catch (PluginCallFailed e) {
      cannotStop.accept(e.getMessage());
    }
    for (String stray : scope.threads().end(environment.deadlines().threads())) {
      LOG.warn("Plugin {} left a thread that does not end: {}", plugin.id, stray);
    }
    remainders.forEach(Runnable::run);
  }
}
