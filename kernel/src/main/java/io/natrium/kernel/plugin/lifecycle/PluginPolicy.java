package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PluginSource.Refusal;
import io.natrium.kernel.plugin.source.PluginUnit;
import io.natrium.spi.config.ConfigSection;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The server's rules for changes of plugins, which the host asks at each step of an operation.
 * Thread: the one that runs the host's operations, unless a method says otherwise.
 */
@NullMarked
public interface PluginPolicy {

  /** The veto on the successor of one build. */
  interface UpdateCheck {
    /** Why the host must roll back a build that has started; empty to keep it. */
    Optional<String> objectionTo(InstalledPlugin successor);
  }

  /** Called once, before anything else. */
  void attach(InstalledPlugins plugins);

  /** Checks a build before any of its classes is loaded. */
  void inspect(PluginUnit unit) throws PluginRefused;

  /**
   * Refuses files that the sources do not load. Called after discovery and each operation. Thread:
   * any.
   */
  List<Refusal> reviewIgnoredFiles();

  /** A plugin that was added to a running server has declared, and is about to start. */
  void onLoading(InstalledPlugin plugin);

  /** These plugins are about to stop, and may start again. */
  void onStopping(Collection<? extends InstalledPlugin> plugins);

  /** A plugin is about to be unloaded. */
  void onRemoving(InstalledPlugin plugin);

  /** Called while the build that an update may replace still runs. */
  UpdateCheck beforeUpdate(InstalledPlugin former);

  /**
   * Whether only the use of a running plugin shows that it works. After an update, the host keeps
   * the former build until its {@link io.natrium.kernel.plugin.execution.BuildTrial} is decided,
   * and leaves its absence to the policy's own health check.
   */
  boolean needsTrial(InstalledPlugin plugin);

  /** A configuration with these sections is about to be applied. */
  void onConfiguring(Predicate<ConfigSection<?>> configured);

  /**
   * An operation has ended.
   *
   * @param reloaded whether it was a reload of the configuration
   */
  void settle(boolean reloaded);

  /**
   * The plugins that the server cannot work without and that are away, with the time since. Thread:
   * any.
   */
  Map<String, Duration> absences();

  /**
   * Why the process must not exit in order to be restarted; empty if it may. Asked after each
   * operation.
   */
  Optional<String> obstacleToExit();
}
