package io.natrium.tools.migrate;

import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.client.Client;
import io.natrium.tools.migrate.client.Setting;
import io.natrium.tools.migrate.client.WrongSetupException;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.copy.Report;
import io.natrium.tools.migrate.copy.StreamIdentity;
import io.natrium.tools.migrate.read.Throttle;
import io.natrium.tools.migrate.state.Ledger;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The connections of a run to both sides of each account. Owner: the main thread. */
final class Sides {
  private final Options options;
  private final PrintStream out;
  private final List<JetStream> origins = new ArrayList<>();
  private final List<JetStream> targets = new ArrayList<>();
  private final String run = Ledger.newRun();
  private final Throttle throttle;

  /** What each account is called in the output; empty until all have answered. */
  private volatile List<String> names = List.of();

  /** Reads the credentials, and adds the clients to those that the caller closes. */
  Sides(Options options, List<Client> clients, PrintStream out) {
    this.options = options;
    this.out = out;
    throttle = new Throttle(options.rate());
    for (Options.Account each : options.accounts()) {
      if (each.from().has(Setting.URL) && !options.showsAges()) {
        Client from = new Client("origin", each.from());
        clients.add(from);
        origins.add(new JetStream(from, each.from(), options.waits().timeout()));
      }
      Client to = new Client("target", each.to());
      clients.add(to);
      JetStream target = new JetStream(to, each.to(), options.waits().timeout());
      targets.add(target);
      if (origins.size() < targets.size()) {
        origins.add(target); // 'open' asks an origin only which stream a source means
      }
    }
  }

  /** Reads the state of each account. It needs only the target. */
  List<Selection> read() {
    targets.stream().filter(JetStream::isLocal).forEach(Sides::requireRelease);
    names = targets.size() == 1 ? List.of("") : names(targets);
    List<Ledger> ledgers = Ledger.read(targets, run);
    List<Selection> accounts = new ArrayList<>();
    for (int i = 0; i < targets.size(); i++) {
      accounts.add(select(i, ledgers.get(i), names.get(i)));
    }
    Selection.bind(accounts, options.step());
    return accounts;
  }

  /** Likewise for one account, which does not depend on the others. Any thread calls it. */
  Selection read(int index) {
    JetStream target = targets.get(index);
    if (target.isLocal()) {
      requireRelease(target);
    }
    String name = names.isEmpty() ? target.accountName() : names.get(index);
    return select(index, Ledger.read(List.of(target), run).get(0), name);
  }

  private Selection select(int index, Ledger ledger, String name) {
    JetStream origin = origins.get(index);
    JetStream target = targets.get(index);
    Migration migration =
        new Migration(
            origin.equals(target)
                ? origin
                : origin.identifiedBy(new StreamIdentity(origin, target, ledger)),
            target,
            ledger,
            throttle,
            new Report(out, name),
            options::acceptsLoss);
    return new Selection(migration, options.accounts().get(index), options.isStandby());
  }

  private static void requireRelease(JetStream target) {
    String release = target.serverInfo().text("natrium");
    if (release.matches("|0\\.[0-6]\\..*")) {
      throw new WrongSetupException("the target is not Natrium 0.7.0 or later");
    }
  }

  /** An account whose name is unknown or taken, as in another domain, gets its position. */
  private static List<String> names(List<JetStream> targets) {
    List<String> names = new ArrayList<>();
    Set<List<String>> seen = new HashSet<>();
    for (JetStream target : targets) {
      String name = target.accountName();
      if (!name.isEmpty()
          && !seen.add(
              List.of(
                  target.user().text("account"), target.client().address(), target.subject(">")))) {
        throw new WrongSetupException("the account " + name + " of the target is given twice");
      }
      names.add(name.isEmpty() || names.contains(name) ? name + (names.size() + 1) : name);
    }
    return names;
  }
}
