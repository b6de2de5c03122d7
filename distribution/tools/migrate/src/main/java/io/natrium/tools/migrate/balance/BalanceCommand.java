package io.natrium.tools.migrate.balance;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.plugin.OfflineCommand;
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

/** {@code natrium balance}. Used once, by the main thread. */
public final class BalanceCommand implements OfflineCommand {

  private static final String USAGE =
      """
      usage: natrium balance --server URL [--apply] [OPTION...]

      Prints the moves that even out the replicas of a cluster. Needs a user of the system account.

        --apply         moves the replicas, one at a time
        --timeout TIME  how long to wait without progress, as for a server that is down (5m)

      """
          + ClusterFlags.USAGE;

  private static final int FAILED = 1;
  private static final int MISUSED = 2;

  private final Map<String, String> environment;

  public BalanceCommand() {
    this(System.getenv());
  }

  BalanceCommand(Map<String, String> environment) {
    this.environment = environment;
  }

  @Override
  public int run(List<String> arguments, PrintStream out, PrintStream err) {
    if (ClusterFlags.asksForHelp(arguments)) {
      out.print(USAGE);
      return 0;
    }
    Map<String, String> flags;
    Settings settings;
    Duration timeout;
    try {
      flags = ClusterFlags.read(arguments, Set.of("--apply"), Set.of("--timeout"));
      settings = ClusterFlags.settings(flags, environment);
      timeout = ClusterFlags.timeout(flags, "5m");
    } catch (MigrationException e) {
      new Report(err).say("natrium balance: " + e.reason());
      err.print(USAGE);
      return MISUSED;
    }
    try (Client client = new Client("cluster", settings)) {
      Balancing balancing = new Balancing(client, settings, timeout, new Report(out));
      if (flags.containsKey("--apply")) {
        balancing.apply();
      } else {
        balancing.show();
      }
      return 0;
    } catch (MigrationException | JsonException e) {
      new Report(err).say("natrium balance: " + e.getMessage());
      return FAILED;
    }
  }
}
