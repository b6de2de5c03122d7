package io.natrium.kernel.guard;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * The authenticators in a jar, a zip or a folder, found without loading a class. Immutable.
 *
 * @param pluginId that of a descriptor in it; empty for none
 * @param registers whether any of its code uses the server's registry of authenticators
 * @param used those of its authenticators that its other classes use or name, and the classes from
 *     elsewhere that it uses
 * @param archives the jars and zips in it at any depth, except its own libraries
 */
public record Authenticators(
    String pluginId,
    List<AuthenticatorClass> classes,
    boolean registers,
    Set<String> used,
    List<Archive> archives) {

  /**
   * A jar or zip within the place that was searched.
   *
   * @param file the file that is it or holds it
   * @param entry its name in that file; empty for the file itself
   * @param failure why it cannot be searched; usually empty
   */
  public record Archive(Path file, String entry, Authenticators content, String failure) {}

  public static final Authenticators NONE =
      new Authenticators("", List.of(), false, Set.of(), List.of());

  /** Reads all class files, also those of the jars in a folder named {@code lib}. */
  public static Authenticators in(Path place) throws IOException {
    return AuthenticatorSearch.of(place);
  }

  /** The same for a place of which nothing needs to be known if it cannot be read. */
  public static Authenticators ifReadable(Path place) {
    try {
      return in(place);
    } catch (IOException e) {
      LoggerFactory.getLogger(Authenticators.class)
          .debug("{} cannot be read: {}", place, e.toString());
      return NONE;
    }
  }

  public boolean isEmpty() {
    return classes.isEmpty();
  }

  /** The names of the classes, sorted. */
  public List<String> names() {
    return classes.stream().map(AuthenticatorClass::name).toList();
  }

  /** Whether there are some, and none of them ever requires credentials. */
  public boolean areOptional() {
    return !isEmpty() && classes.stream().allMatch(AuthenticatorClass::isOptional);
  }

  /** Whether code from elsewhere builds on one of them. */
  public boolean areUsedBy(Authenticators other) {
    return names().stream().anyMatch(other.used::contains);
  }
}
