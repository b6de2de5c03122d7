package io.natrium.kernel.plugin.source;

import io.natrium.spi.plugin.ServerPlugin;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * One plugin as its source holds it, before and after its classes are loaded. Owner: the thread
 * that runs the host's operations; only {@link #create} runs on the plugin's control thread.
 */
public interface PluginUnit {

  /** What the plugin says of itself. */
  PluginManifest manifest();

  /** Where it came from, for people. */
  String source();

  /** The file it was read from; empty for an instance of the class path. */
  Optional<Path> jar();

  /** The file that the next start of the server would need for it; empty if that is not known. */
  default Optional<Path> file() {
    return jar();
  }

  /**
   * SHA-256 of the file that its classes come from, in hexadecimal; empty for an instance of the
   * class path, or once the unit is discarded. Reads the file when asked first. Thread: any.
   */
  Optional<String> checksum();

  /** Whether it comes with Natrium, and so has no extensions and declares all that it does. */
  boolean isOfNatrium();

  /**
   * The jar, zip or folder that its classes are read from; empty if that is not known. Thread: any.
   */
  Optional<Path> code();

  /** The name of its {@code Plugin-Class}; empty for none. */
  String entryClass();

  /**
   * The classes that the server registers as its extensions; before {@link #create}, those that may
   * be some.
   */
  default List<String> extensions() {
    return List.of();
  }

  /** Whether a version of another plugin is one that the dependency allows. */
  boolean accepts(PluginManifest.Dependency dependency, String version);

  /**
   * Makes the class loader. Loads no class of the plugin.
   *
   * @throws PluginRefused if the plugin cannot be loaded
   */
  ClassLoader open(Function<String, Optional<ClassLoader>> peers) throws PluginRefused;

  /**
   * May load the classes that a running build uses, ahead of {@link #open}, so that the plugin is
   * away for a shorter time. Runs no code of the plugin.
   */
  default void preloadLike(ClassLoader running) throws PluginRefused {}

  /**
   * Whether the host should watch that the class loader is collected after {@link #close}. False
   * for classes that live as long as the application.
   */
  boolean unloadable();

  /** Whether it is a part of every server, which starts first and stays until the end. */
  default boolean isBuiltin() {
    return false;
  }

  /** Makes the entry object. Runs code of the plugin, so on its control thread only. */
  ServerPlugin create() throws Exception;

  /** Whether the JDK may hold its classes through a JDBC driver. */
  default boolean hasJdbcDrivers() {
    return false;
  }

  /** Ends that, before {@link #close}. Runs code of the plugin, so on its control thread only. */
  default void deregisterJdbcDrivers() {}

  /** Lets go of the classes; {@link #open} may come again. Idempotent. */
  void close();

  /** Whether {@link #close} has kept the classes, because a native library is bound to them. */
  default boolean keepsClasses() {
    return false;
  }

  /** Removes what the source keeps of it, after {@link #close}. Idempotent. */
  void discard();
}
