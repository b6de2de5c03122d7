package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.context.ConfigSections;
import io.natrium.kernel.plugin.context.ServiceRegistry;
import io.natrium.kernel.plugin.execution.CallDeadlines;
import io.natrium.kernel.plugin.execution.LoopWatch;
import io.natrium.kernel.plugin.execution.ThreadSpawner;
import io.natrium.kernel.plugin.pause.Pauses;
import java.util.function.Consumer;

/**
 * What all plugins of one host share.
 *
 * @param faulted told, on any thread, the id of a running plugin that cannot go on
 */
record HostEnvironment(
    ConfigSections sections,
    ServiceRegistry services,
    ThreadSpawner spawner,
    CallDeadlines deadlines,
    LoaderWatch loaders,
    LoopWatch loops,
    PluginTurn turn,
    Pauses pauses,
    PluginPolicy policy,
    Consumer<String> faulted) {}
