package io.natrium.tools.migrate.client;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Reads the flags of a command that connects to one cluster. Pure. */
@NullMarked
public final class ClusterFlags {

  /** The end of the help of such a command. */
  public static final String USAGE =
      """
      It takes these flags of the nats CLI, or variables such as NATS_URL and NATS_PASSWORD:
      --context, --user, --password, --token, --creds, --nkey, --jwt, --seed, --tlscert, --tlskey,
      --tlsca, --tlsfirst, --js-domain, --js-api-prefix, --inbox-prefix.
      """;

  private ClusterFlags() {}

  public static boolean asksForHelp(List<String> arguments) {
    return arguments.stream().anyMatch(Set.of("-h", "-help", "--help")::contains)
        || arguments.equals(List.of("help"));
  }

  /**
   * An error never repeats a value, which may be a secret.
   *
   * @param switches the command's own flags without a value
   * @param valued those with one
   */
  public static Map<String, String> read(
      List<String> arguments, Set<String> switches, Set<String> valued) {
    Deque<String> words = new ArrayDeque<>(arguments);
    Map<String, String> flags = new HashMap<>();
    while (!words.isEmpty()) {
      String[] parts = words.remove().split("=", 2);
      String flag = parts[0].equals("-s") ? "--server" : parts[0].replaceFirst("^--?", "--");
      require(flag.matches("--[a-z-]+"), "an argument is not a flag");
      require(!flags.containsKey(flag), flag + " is given twice");
      if (switches.contains(flag) || flag.equals("--tlsfirst")) {
        require(parts.length == 1, flag + " takes no value");
        flags.put(flag, "true");
      } else {
        require(
            valued.contains(flag)
                || Arrays.stream(Setting.values()).anyMatch(each -> each.flag("").equals(flag)),
            "there is no flag " + flag);
        require(parts.length == 2 || !words.isEmpty(), flag + " needs a value");
        flags.put(flag, parts.length == 2 ? parts[1] : words.remove());
      }
    }
    return flags;
  }

  public static Settings settings(Map<String, String> flags, Map<String, String> environment) {
    Settings settings = new Settings("", flags, environment);
    require(settings.has(Setting.URL), "--server or --context is missing");
    return settings;
  }

  /** Rejects a wrong use of the command. */
  public static void require(boolean isRight, String reason) {
    if (!isRight) {
      throw new MigrationException(reason);
    }
  }
}
