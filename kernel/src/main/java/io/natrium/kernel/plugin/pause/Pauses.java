package io.natrium.kernel.plugin.pause;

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

  /** The pause of a plugin, in a server with so many bytes of heap. */
  public PluginPause of(String plugin, Sessions sessions, long heap) {
    return byPlugin.computeIfAbsent(
        plugin,
        any -> new PluginPause(plugin, sessions, Math.min(MAX_BYTES, heap / 8), MAX_TIME, timer));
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
