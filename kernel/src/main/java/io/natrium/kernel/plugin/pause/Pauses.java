package io.natrium.kernel.plugin.pause;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Sessions;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Predicate;

/** The pauses of all plugins. Thread: any. */
public final class Pauses implements AutoCloseable {
  private static final Duration MAX_TIME = Duration.ofSeconds(30);
  private static final long MAX_BYTES = 128 << 20;

  private final ScheduledThreadPoolExecutor timer;
  private final Map<String, PluginPause> byPlugin = new ConcurrentHashMap<>();

  public Pauses(ScheduledThreadPoolExecutor timer) {
    this.timer = timer;
    timer.setRemoveOnCancelPolicy(true);
  }

  /** The pause of a plugin, in a server with a memory budget. */
  public PluginPause of(String plugin, Sessions sessions, MemoryBudget memory) {
    long max = Math.min(MAX_BYTES, memory.total() / 8);
    HeapMeter heap = memory.meter("plugin_pauses", HeapMeter.Kind.EACH, max);
    return byPlugin.computeIfAbsent(
        plugin, any -> new PluginPause(plugin, sessions, heap, MAX_TIME, timer));
  }

  /** Ends the pauses of the plugins that will not come back by themselves. Blocks. */
  public void end(Predicate<String> isDown) {
    byPlugin.forEach(
        (plugin, pause) -> {
          if (pause.isOn() && isDown.test(plugin)) {
            pause.release();
          }
        });
  }

  @Override
  public void close() {
    end(plugin -> true);
    timer.shutdown();
  }
}
