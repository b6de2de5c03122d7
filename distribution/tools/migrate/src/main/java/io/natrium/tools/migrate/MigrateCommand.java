package io.natrium.tools.migrate;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.plugin.OfflineCommand;
import io.natrium.tools.migrate.client.Client;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.copy.Report;
import java.io.PrintStream;
import java.util.ArrayList;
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
    List<Client> clients = new ArrayList<>();
    try {
      Sides sides = new Sides(options, clients, out);
      if (options.step() == Options.Step.FOLLOW) {
        return new Follow(sides, options, new Report(out)).run();
      }
      run(options, sides, new Report(out));
      return 0;
    } catch (MigrationException | JsonException e) {
      errors.say("natrium migrate: " + e.getMessage());
      // 'follow' retries all that can pass, so a service manager must not start it again.
      return options.step() == Options.Step.FOLLOW ? MISUSED : FAILED;
    } finally {
      clients.forEach(Client::close);
      ended.complete(true);
    }
  }

  private static void run(Options options, Sides sides, Report report) {
    List<Selection> accounts = sides.read();
    Steps steps = new Steps(accounts, options, report);
    switch (options.step()) {
      case COPY -> steps.copy();
      case STATUS -> {
        if (options.showsAges()) {
          new Ages(accounts, options, report).run();
        } else {
          new Status(accounts, options, report).run();
        }
      }
      case FOLLOW -> throw new IllegalArgumentException("follow reads its accounts itself");
      case SWITCH -> steps.switchOver();
      case ABORT -> steps.abort();
      case REVERT -> steps.revert();
      case OPEN -> steps.open(sides::read);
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
