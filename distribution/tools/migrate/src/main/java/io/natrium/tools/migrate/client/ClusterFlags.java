package io.natrium.tools.migrate.client;

import io.natrium.spi.config.GoDuration;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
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
    return readWithOperands(arguments, switches, valued).withoutOperands();
  }

  /** Likewise, for a command that takes other arguments too. */
  public static Flags.Line readWithOperands(
      List<String> arguments, Set<String> switches, Set<String> valued) {
    Set<String> allValued = new HashSet<>(valued);
    Arrays.stream(Setting.values()).forEach(each -> allValued.add(each.flag("")));
    Set<String> allSwitches = new HashSet<>(switches);
    allSwitches.add("--tlsfirst");
    // As a short option, -s would also claim a password such as -secret.
    List<String> words =
        arguments.stream().map(word -> word.replaceFirst("^-s(?=$|=)", "--server")).toList();
    return Flags.parseLine(words, allSwitches, allValued, "there is no flag ");
  }

  public static Settings settings(Map<String, String> flags, Map<String, String> environment) {
    Settings settings = new Settings("", flags, environment);
    require(settings.has(Setting.URL), "--server or --context is missing");
    return settings;
  }

  /** The value of {@code --timeout}. */
  public static Duration timeout(Map<String, String> flags, String absent) {
    String reason = "--timeout must be a time such as 5m";
    try {
      Duration time = GoDuration.parse(flags.getOrDefault("--timeout", absent));
      require(time.compareTo(Duration.ZERO) > 0, reason);
      return time;
    } catch (IllegalArgumentException e) {
      throw new MigrationException(reason, e);
    }
  }

  /** Rejects a wrong use of the command. */
  public static void require(boolean isRight, String reason) {
    if (!isRight) {
      throw new MigrationException(reason);
    }
  }
}
