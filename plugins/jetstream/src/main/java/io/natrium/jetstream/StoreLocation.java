package io.natrium.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Says where the store of a server without {@code store_dir} lies. Immutable; its methods block.
 *
 * @param variables the environment
 * @param system as {@code os.name}
 * @param home counts if the environment names none
 * @param temporary the temporary directory
 */
@NullMarked
record StoreLocation(Map<String, String> variables, String system, String home, Path temporary) {

  /** The image names its data volume with this variable. */
  private static final String VOLUME = "NATRIUM_DATA_DIR";

  /** Leaves out the folders of ports, and the devices of Windows. */
  private static final Pattern PORTABLE =
      Pattern.compile(
          "(?!port-\\d+$|(con|prn|aux|nul|com\\d|lpt\\d)(\\.|$))\\w[\\w.-]{0,63}(?<!\\.)");

  private static final Pattern TEST_FRAMEWORK =
      Pattern.compile("(org\\.(junit|testng|spockframework|scalatest)|io\\.(cucumber|kotest))\\.");

  static StoreLocation ofProcess() {
    return new StoreLocation(
        System.getenv(),
        System.getProperty("os.name"),
        System.getProperty("user.home", ""),
        Path.of(System.getProperty("java.io.tmpdir")));
  }

  /** Whether a test framework runs in this JVM. One that is only on the class path is no test. */
  static boolean isInTest() {
    for (StackTraceElement[] stack : Thread.getAllStackTraces().values()) {
      for (StackTraceElement frame : stack) {
        if (TEST_FRAMEWORK.matcher(frame.getClassName()).lookingAt()) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * The name of a server's folder. Two servers never get names that a file system takes for the
   * same.
   *
   * @param application empty unless the store belongs to one
   * @param server empty if the server has no name
   */
  static String folder(String application, String server, int port) {
    if (!application.isEmpty()) {
      return portable(application) + '@' + (server.isEmpty() ? "" : portable(server) + '@') + "app";
    }
    return server.isEmpty() ? "port-" + port : portable(server);
  }

  private static String portable(String name) {
    if (PORTABLE.matcher(name).matches() && name.chars().noneMatch(Character::isUpperCase)) {
      return name;
    }
    String readable = name.replaceAll("[^\\w-]", "_");
    return readable.substring(0, Math.min(readable.length(), 48))
        + '+'
        + UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).toString().substring(24);
  }

  /**
   * The store of a container; empty elsewhere. The image has no {@code /tmp/nats}, so one that
   * exists is mounted, or has outlived a container.
   */
  Optional<Path> volume() {
    Path former = temporary.resolve("nats");
    return absolute(VOLUME)
        .map(
            data ->
                Files.isDirectory(former)
                        && (DefaultStore.hasStore(former) || !DefaultStore.hasStore(data))
                    ? former
                    : data);
  }

  /** The directory with a folder for each server of this user. It need not exist. */
  Path state() throws IOException {
    Optional<Path> named =
        absolute("XDG_STATE_HOME")
            .or(() -> absolute("STATE_DIRECTORY"))
            .or(() -> absolute("LOCALAPPDATA").filter(any -> system.startsWith("Windows")));
    if (named.isPresent()) {
      return named.get().resolve("natrium");
    }
    Path user = absolute("HOME").orElseGet(() -> Path.of(home));
    if (!user.isAbsolute() || !Files.isDirectory(user)) {
      throw new IOException(
          "JetStream has no place for its store, because the home directory "
              + user
              + " does not exist; set store_dir (-sd) or XDG_STATE_HOME");
    }
    return user.resolve(system.startsWith("Mac") ? "Library/Application Support" : ".local/state")
        .resolve("natrium");
  }

  /** The XDG specification has relative paths ignored. systemd may list several directories. */
  private Optional<Path> absolute(String variable) {
    return Optional.ofNullable(variables.get(variable))
        .map(value -> variable.equals("STATE_DIRECTORY") ? value.split(":", 2)[0] : value)
        .map(Path::of)
        .filter(Path::isAbsolute);
  }
}
