package io.natrium.shared.system;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Where a server finds the files of plugins. Thread: any. */
public interface PluginDirectories {

  /** The plugins directories. */
  List<Path> directories();

  /** Whether changes in the directories are to be followed. */
  boolean watchesDirectories();

  /**
   * The id of the plugin in a jar or zip, "" if that cannot be read; empty for a file that the
   * server ignores. Reads the file.
   */
  Optional<String> pluginIn(Path file);
}
