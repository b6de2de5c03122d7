package io.natrium.kernel.plugin.context;

import io.natrium.kernel.plugin.execution.InlineCalls;
import io.natrium.kernel.plugin.execution.LoopWatch;
import io.natrium.kernel.plugin.execution.PluginMeter;
import io.natrium.kernel.plugin.execution.PluginThreads;
import io.natrium.kernel.plugin.pause.PluginPause;
import java.util.concurrent.CompletableFuture;

/**
 * What lives from one start of a plugin to the following stop.
 *
 * @param pluginId id of the plugin
 * @param loader the context class loader of its callbacks
 * @param ledger its registrations
 * @param threads its threads
 * @param meter where calls into it are counted; lives as long as the plugin is listed
 * @param loops watches what it does on the threads of others
 * @param sinks calls into all of its subscriptions
 * @param pause lives as long as the server
 * @param fault completed with the reason if this run of the plugin cannot go on
 */
public record StartScope(
    String pluginId,
    ContextLoader loader,
    RegistrationLedger ledger,
    PluginThreads threads,
    PluginMeter meter,
    LoopWatch loops,
    InlineCalls sinks,
    PluginPause pause,
    CompletableFuture<String> fault) {

  public static StartScope of(
      String pluginId,
      ContextLoader loader,
      PluginThreads threads,
      PluginMeter meter,
      LoopWatch loops,
      PluginPause pause) {
    InlineCalls sinks =
        new InlineCalls(pluginId, "one of its subscriptions", meter, loops, threads::owns);
    return new StartScope(
        pluginId,
        loader,
        new RegistrationLedger(pluginId),
        threads,
        meter,
        loops,
        sinks,
        pause,
        new CompletableFuture<>());
  }

  /** Watches code of the plugin that runs on the threads of its callers. */
  InlineCalls inline(String what) {
    InlineCalls calls = new InlineCalls(pluginId, what, meter, loops, threads::owns);
    loops.watch(calls);
    return calls;
  }

  /** Counts calls into code that may take its time, because nobody makes them on an IO loop. */
  InlineCalls patient(String what) {
    return new InlineCalls(pluginId, what, meter, loops, caller -> true);
  }
}
