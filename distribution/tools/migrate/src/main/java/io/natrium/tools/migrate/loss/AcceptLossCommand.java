package io.natrium.tools.migrate.loss;

import static io.natrium.tools.migrate.client.ClusterFlags.require;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.OfflineCommand;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.client.Client;
import io.natrium.tools.migrate.client.ClusterFlags;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.Settings;
import io.natrium.tools.migrate.copy.Report;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code natrium accept-loss}. Used once, by the main thread. */
public final class AcceptLossCommand implements OfflineCommand {

  private static final String USAGE =
      """
      usage: natrium accept-loss --server URL [--account NAME --stream NAME | --meta | --all] [OPTION...]

      Lists the streams of a cluster that wait for lost stores. Needs a user of the system account,
      unless the cluster has no accounts.
      With these flags they go on, without the acknowledged messages that only those stores had:

        --account NAME --stream NAME  one stream
        --meta                        the meta group
        --all                         the meta group and all streams

      """
          + ClusterFlags.USAGE;

  private static final Duration ANSWER_TIME = Duration.ofSeconds(5);
  private static final int FAILED = 1;
  private static final int MISUSED = 2;

  private final Map<String, String> environment;

  public AcceptLossCommand() {
    this(System.getenv());
  }

  AcceptLossCommand(Map<String, String> environment) {
    this.environment = environment;
  }

  @Override
  public int run(List<String> arguments, PrintStream out, PrintStream err) {
    if (ClusterFlags.asksForHelp(arguments)) {
      out.print(USAGE);
      return 0;
    }
    Map<String, Object> scope;
    Settings settings;
    try {
      Map<String, String> flags =
          ClusterFlags.read(arguments, Set.of("--meta", "--all"), Set.of("--account", "--stream"));
      scope = scope(flags);
      settings = ClusterFlags.settings(flags, environment);
    } catch (MigrationException e) {
      new Report(err).say("natrium accept-loss: " + e.reason());
      err.print(USAGE);
      return MISUSED;
    }
    try (Client client = new Client("cluster", settings)) {
      ask(new JetStream(client, settings, ANSWER_TIME), scope, new Report(out));
      return 0;
    } catch (MigrationException | JsonException e) {
      new Report(err).say("natrium accept-loss: " + e.getMessage());
      return FAILED;
    }
  }

  /** The body of the request; empty to list. */
  private static Map<String, Object> scope(Map<String, String> flags) {
    require(
        flags.containsKey("--account") == flags.containsKey("--stream"),
        "--account and --stream need each other");
    require(
        Stream.of("--stream", "--meta", "--all").filter(flags::containsKey).count() <= 1,
        "give only one of --stream, --meta and --all");
    return flags.containsKey("--stream")
        ? Map.of("account", flags.get("--account"), "stream", flags.get("--stream"))
        : Stream.of("meta", "all")
            .filter(name -> flags.containsKey("--" + name))
            .collect(Collectors.toMap(name -> name, name -> true));
  }

  private static void ask(JetStream cluster, Map<String, Object> scope, Report report) {
    JsonObject answer = list(cluster);
    if (!scope.isEmpty()) {
      // Not repeated, because a later request could meet a later loss.
      answer = cluster.attempt("LOSS.ACCEPT", scope, ANSWER_TIME);
    }
    List<JsonObject> groups = answer.objects("waiting");
    for (JsonObject group : groups) {
      report.say(
          (group.text("stream").isEmpty()
                  ? "The meta group"
                  : group.text("account") + " > " + group.text("stream"))
              + (scope.isEmpty() ? " waits for " : " goes on without the stores of ")
              + String.join(", ", group.texts("servers")));
    }
    if (answer.flag("more")) {
      report.say("There are more streams than these.");
    }
    if (groups.isEmpty()) {
      require(!scope.containsKey("stream"), "no such stream waits for a lost store");
      report.say("Nothing waits for a lost store.");
    } else if (scope.isEmpty()) {
      report.say("Start those servers with their stores, or run again with --all or --stream.");
    }
  }

  /** Other accounts, single servers and older releases do not answer at all. */
  private static JsonObject list(JetStream cluster) {
    cluster.serverInfo();
    try {
      return cluster.request("LOSS.LIST", Map.of());
    } catch (MigrationException e) {
      throw new MigrationException(
          e.reason()
              + "; it needs a user of the system account, and a cluster of Natrium 0.8.0 or later",
          e);
    }
  }
}
