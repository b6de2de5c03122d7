package io.natrium.kernel.plugin.source;

import io.natrium.shared.config.section.OptionalPlugins;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A place that plugins come from. Owner: the thread that runs the host's operations. */
public interface PluginSource extends AutoCloseable {

  /** Lists what is there when the server starts, in a stable order. */
  Found discover();

  /**
   * Reads one jar for a running server.
   *
   * @throws PluginRefused if the jar is not a complete and acceptable plugin, or the source takes
   *     no jars
   */
  default PluginUnit inspect(Path jar) throws PluginRefused {
    throw new PluginRefused("this source takes no jars");
  }

  /**
   * The id in a file, "" if that cannot be read; empty for a file that the source ignores. Thread:
   * any.
   */
  default Optional<String> pluginIn(Path file) {
    return Optional.empty();
  }

  /** The files and folders that it passes over, although they may hold code. Thread: any. */
  default List<IgnoredPath> ignored() {
    return List.of();
  }

  /** Those of an embedding application, which may use their code by itself. */
  default List<IgnoredPath> leftToApplication() {
    return List.of();
  }

  /** What in it has no effect, for the log and for {@code -t}. */
  default List<String> warnings() {
    return List.of();
  }

  /** The directory that jars come from; empty for other sources. */
  default Optional<Path> directory() {
    return Optional.empty();
  }

  /** Frees what the source owns, such as private copies of jars. */
  @Override
  void close();

  /**
   * What a source found.
   *
   * @param units plugins that can be loaded
   * @param refused what looked like a plugin and cannot be one
   */
  record Found(List<PluginUnit> units, List<Refusal> refused) {

    public Found {
      units = List.copyOf(units);
      refused = List.copyOf(refused);
    }
  }

  /**
   * Something that is not taken in.
   *
   * @param id id where it is known, otherwise the name of the file
   * @param source where it is
   * @param reason what is wrong and what to do
   * @param aliases further names for {@code optional_plugins}, such as that of its folder
   */
  record Refusal(String id, String source, String reason, List<String> aliases) {
    public Refusal(String id, String source, String reason) {
      this(id, source, reason, List.of());
    }

    /** The same with aliases. */
    public Refusal alsoNamed(String... names) {
      return new Refusal(
          id, source, reason, Stream.of(names).filter(name -> !name.isEmpty()).toList());
    }

    /** Whether these values of {@code optional_plugins} let a server go without it. */
    public boolean isOptional(Set<String> names) {
      return names.contains(OptionalPlugins.ANY)
          || names.contains(id)
          || names.contains(String.valueOf(Path.of(source).getFileName()))
          || aliases.stream().anyMatch(names::contains);
    }

    /** A jar that is refused. */
    public static Refusal of(Path jar, PluginRefused why) {
      String id = why.id().isEmpty() ? String.valueOf(jar.getFileName()) : why.id();
      return new Refusal(id, jar.toAbsolutePath().normalize().toString(), why.getMessage());
    }

    /** Whether it could not be told which plugin it is. */
    public boolean isUnnamed() {
      return Path.of(source).endsWith(id);
    }
  }
}
