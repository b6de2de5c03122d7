package io.natrium.tools.migrate;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.plugin.OfflineCommand;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.client.Client;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.read.Throttle;
import io.natrium.tools.migrate.state.Ledger;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** {@code natrium migrate}. Used once, by the main thread. */
public final class MigrateCommand implements OfflineCommand {
  private static final int FAILED = 1;
  private static final int MISUSED = 2;

  private final Map<String, String> environment;

  public MigrateCommand() {
    this(System.getenv());
  }

  MigrateCommand(Map<String, String> environment) {
    this.environment = environment;
  }

  @Override
  public int run(List<String> arguments, PrintStream out, PrintStream err) {
    if (arguments.stream().anyMatch(Set.of("-h", "-help", "--help")::contains)
        || arguments.equals(List.of("help"))) {
      out.print(Options.USAGE);
      return 0;
    }
    Report errors = new Report(err);
    Options options;
    try {
      options = new Options(arguments, environment);
    } catch (MigrationException e) {
      errors.say("natrium migrate: " + e.reason());
      err.print(Options.USAGE);
      return MISUSED;
    }
    CompletableFuture<Boolean> ended = interruptAtExit();
    try (Client origin = new Client("origin", options.from());
        Client target = new Client("target", options.to())) {
      run(options, origin, target, new Report(out));
      return 0;
    } catch (MigrationException | JsonException e) {
      errors.say("natrium migrate: " + e.getMessage());
      return FAILED;
    } finally {
      ended.complete(true);
    }
  }

  private static void run(Options options, Client from, Client to, Report report) {
    JetStream origin = new JetStream(from, options.from(), options.timeout());
    JetStream target = new JetStream(to, options.to(), options.timeout());
    if (!target.serverInfo().has("natrium") && target.isLocal()) {
      throw new MigrationException("the target is not Natrium 0.4.0 or later");
    }
    Migration migration =
        new Migration(origin, target, new Ledger(target), new Throttle(options.rate()), report);
    Selection selection = new Selection(migration, options);
    Steps steps = new Steps(migration, options, selection);
    switch (options.step()) {
      case COPY -> steps.copy();
      case STATUS -> new Status(migration, selection).run(options.verifies());
      case SWITCH -> steps.switchOver();
      case ABORT -> steps.abort();
    }
  }

  /** Lets a switch undo its fence after Ctrl-C. The JVM ends once the result is complete. */
  private static CompletableFuture<Boolean> interruptAtExit() {
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    Thread main = Thread.currentThread();
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  if (!ended.isDone()) {
                    main.interrupt();
                    ended.join();
                  }
                },
                "natrium-migrate-exit"));
    return ended;
  }
}
