package io.natrium.kernel.plugin.context;

import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.plugin.ConfigHandle;
import java.util.List;
import java.util.Set;

/**
 * The configuration as the plugin host needs it. Thread: the one that runs the host's operations,
 * except {@link #claim}, which comes from a control thread while that one waits.
 */
public interface ConfigSections {

  /** The IDs in {@code required_plugins}, as it is in force. */
  default List<String> requiredPlugins() {
    return List.of();
  }

  /** The values of {@code optional_plugins}, as it is in force. Thread: any. */
  default Set<String> optionalPlugins() {
    return Set.of();
  }

  /** Where the options of a plugin come from. */
  enum Source {
    /** The configuration file as it is now, for a plugin that is loaded or reloaded. */
    FILE,
    /** What is in force, for one that only comes back with another. */
    IN_FORCE,
    /** What was in force when it last read the file, for one that goes back to a former build. */
    FORMER
  }

  /**
   * Gives the keys of a section to a plugin.
   *
   * @throws IllegalStateException if another owner has one of the keys; the message names it
   */
  <T> ConfigHandle<T> claim(String pluginId, ConfigSection<T> section);

  /** Takes back all sections of a plugin and forgets their objects. */
  void release(String pluginId);

  /** Makes {@link Source#FORMER} mean the options in force, until the plugin reads the file. */
  default void forgetFormer(String pluginId) {}

  /**
   * Reads the sections of a plugin that joins a running server.
   *
   * @return what is wrong with its part of the configuration, and then nothing is changed; empty
   *     when the options were taken
   */
  List<String> read(String pluginId, Source source);
}
