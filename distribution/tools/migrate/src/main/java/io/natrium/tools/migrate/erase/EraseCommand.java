package io.natrium.tools.migrate.erase;

import static io.natrium.tools.migrate.client.ClusterFlags.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.plugin.OfflineCommand;
import io.natrium.spi.subject.Subjects;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Listing;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.client.Client;
import io.natrium.tools.migrate.client.ClusterFlags;
import io.natrium.tools.migrate.client.Flags;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.Settings;
import io.natrium.tools.migrate.copy.Report;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** {@code natrium erase}. Used once, by the main thread. */
public final class EraseCommand implements OfflineCommand {

  private static final String USAGE =
      """
      usage: natrium erase --server URL [OPTION...] FILTER...
             natrium erase --server URL --status

      Removes the messages of these subjects from all streams of the user's account, and their bytes
      from the files of the servers and archives. Needs the permission to purge each stream.

        --object BUCKET/NAME  also erase this object, with all its versions
        --all-streams         also rewrite streams that no longer take these subjects
        --force               do not ask
        --timeout TIME        how long to wait for the replicas and archives (1m)
        --status              show how far the last erasure of each stream is

      The exit status is 1 if a stream was skipped, and 3 if one is still pending.

      """
          + ClusterFlags.USAGE;

  private static final Duration RETRY_TIME = Duration.ofSeconds(30);
  private static final int FAILED = 1;
  private static final int MISUSED = 2;

  private final Map<String, String> environment;
  private final InputStream in;

  public EraseCommand() {
    this(System.getenv(), System.in);
  }

  /** Reads the answer to its question from a stream. */
  public EraseCommand(Map<String, String> environment, InputStream in) {
    this.environment = environment;
    this.in = in;
  }

  @Override
  public int run(List<String> arguments, PrintStream out, PrintStream err) {
    if (ClusterFlags.asksForHelp(arguments)) {
      out.print(USAGE);
      return 0;
    }
    Map<String, String> flags;
    List<String> filters;
    Settings settings;
    Duration timeout;
    try {
      Flags.Line line =
          ClusterFlags.readWithOperands(
              arguments,
              Set.of("--force", "--status", "--all-streams"),
              Set.of("--object", "--timeout"));
      flags = line.flags();
      filters = filters(line);
      settings = ClusterFlags.settings(flags, environment);
      timeout = ClusterFlags.timeout(flags, "1m");
    } catch (MigrationException e) {
      new Report(err).say("natrium erase: " + e.reason());
      err.print(USAGE);
      return MISUSED;
    }
    try (Client client = new Client("server", settings)) {
      JetStream server = new JetStream(client, settings, RETRY_TIME);
      server.requireErasure();
      ErasureApi api = new ErasureApi(server, timeout);
      if (filters.isEmpty()) {
        return status(api, new Report(out));
      }
      Erasure erasure = new Erasure(api, filters, new Report(out));
      if (erasure.plan(flags.containsKey("--all-streams")) && !flags.containsKey("--force")) {
        require(confirms(out), "nothing was erased; answer yes, or use --force");
      }
      return erasure.run();
    } catch (MigrationException | JsonException | IOException e) {
      new Report(err).say("natrium erase: " + e.getMessage());
      return FAILED;
    }
  }

  private static List<String> filters(Flags.Line line) {
    Set<String> filters = new LinkedHashSet<>(line.operands());
    String object = line.flags().get("--object");
    if (object != null) {
      require(object.matches("(?s)[\\w-]+/.+"), "--object must be BUCKET/NAME");
      int slash = object.indexOf('/');
      byte[] name = object.substring(slash + 1).getBytes(UTF_8);
      // The Java client uses the standard alphabet, the others that for URLs.
      for (Base64.Encoder encoder : List.of(Base64.getUrlEncoder(), Base64.getEncoder())) {
        filters.add("$O." + object.substring(0, slash) + ".M." + encoder.encodeToString(name));
      }
    }
    require(filters.stream().allMatch(Subjects::isValid), "a filter is not a valid subject");
    boolean isStatus = line.flags().containsKey("--status");
    require(filters.isEmpty() == isStatus, isStatus ? "--status takes no filter" : "give a filter");
    return List.copyOf(filters);
  }

  private boolean confirms(PrintStream out) throws IOException {
    out.print("Erase them? This cannot be undone. (y/N) ");
    out.flush();
    String answer = new BufferedReader(new InputStreamReader(in, UTF_8)).readLine();
    return answer != null && answer.strip().matches("(?i)y|yes");
  }

  private static int status(ErasureApi api, Report report) {
    Listing<StreamInfo> streams = Listing.ofStreams(api.server());
    List<StreamInfo> erased =
        streams.found().values().stream().filter(each -> each.erasure().has("id")).toList();
    if (erased.isEmpty() && streams.silent().isEmpty()) {
      report.say("No stream has had an erasure.");
      return 0;
    }
    Receipt receipt = new Receipt();
    erased.forEach(each -> receipt.erased(each.name(), "erasure " + each.erasure().text("id")));
    api.update(receipt);
    streams.silent().forEach(name -> receipt.pending(name, "it is offline or has no leader"));
    return receipt.print(report);
  }
}
