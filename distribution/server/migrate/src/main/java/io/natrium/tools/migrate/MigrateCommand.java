package io.natrium.tools.migrate;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.OfflineCommand;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.client.Client;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.Setting;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.read.Throttle;
import io.natrium.tools.migrate.state.Ledger;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashSet;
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
      run(options, connect(options, clients, out), new Report(out));
      return 0;
    } catch (MigrationException | JsonException e) {
      errors.say("natrium migrate: " + e.getMessage());
      return FAILED;
    } finally {
      clients.forEach(Client::close);
      ended.complete(true);
    }
  }

  private static void run(Options options, List<Selection> accounts, Report report) {
    Steps steps = new Steps(accounts, options, report);
    switch (options.step()) {
      case COPY -> steps.copy();
      case STATUS -> new Status(accounts, options, report).run();
      case SWITCH -> steps.switchOver();
      case ABORT -> steps.abort();
      case REVERT -> steps.revert();
      case OPEN -> steps.open();
    }
  }

  /** Reads the state of each account, and adds its connections to those that the caller closes. */
  private static List<Selection> connect(Options options, List<Client> clients, PrintStream out) {
    List<JetStream> origins = new ArrayList<>();
    List<JetStream> targets = new ArrayList<>();
    for (Options.Account each : options.accounts()) {

      if (each.from().has(Setting.URL)) {
        Client from = new Client("origin", each.from());
        clients.add(from);
        origins.add(new JetStream(from, each.from(), options.waits().timeout()));
      }
      Client to = new Client("target", each.to());
      clients.add(to);
      JetStream target = new JetStream(to, each.to(), options.waits().timeout());
      if (!target.serverInfo().has("natrium") && target.isLocal()) {
        throw new MigrationException("the target is not Natrium 0.4.0 or later");
      }
      targets.add(target);
      if (origins.size() < targets.size()) {
        origins.add(target); // 'open' asks an origin only which stream a source means
      }
    }
    List<String> names = targets.size() == 1 ? List.of("") : names(targets);
    List<Ledger> ledgers = Ledger.read(targets);
    Throttle throttle = new Throttle(options.rate());
    List<Selection> accounts = new ArrayList<>();
    for (int i = 0; i < targets.size(); i++) {
      Migration migration =
          new Migration(
              origins.get(i),
              targets.get(i),
              ledgers.get(i),
              throttle,
              new Report(out, names.get(i)),
              options::acceptsLoss);
      accounts.add(new Selection(migration, options.accounts().get(i)));
    }
    Selection.bind(accounts, options.step());
    return accounts;
  }

  /** An account whose name is unknown or taken, as in another domain, gets its position. */
  private static List<String> names(List<JetStream> targets) {
    List<String> names = new ArrayList<>();
    Set<List<String>> seen = new HashSet<>();
    for (JetStream target : targets) {
      JsonObject user = target.user();
      String name = user.text("account_name", user.text("account"));
      if (!name.isEmpty()
          && !seen.add(
              List.of(user.text("account"), target.client().address(), target.subject(">")))) {
        throw new MigrationException("the account " + name + " of the target is given twice");
      }
      names.add(name.isEmpty() || names.contains(name) ? name + (names.size() + 1) : name);
    }
    return names;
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
