package io.natrium.tools.migrate;

import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.check.Candidate;
import io.natrium.tools.migrate.check.Inventory;
import io.natrium.tools.migrate.check.OriginChange;
import io.natrium.tools.migrate.check.Placeholders;
import io.natrium.tools.migrate.copy.Aside;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.finding.Findings;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Makes the records and copies at the target match the streams that the origin has. Owner: the main
 * thread.
 *
 * @param describe lists the streams that it is about, at this moment
 */
record Admission(Options options, Supplier<List<Inventory>> describe) {
  /**
   * Sets aside the copies that cannot follow the origin, and describes what is left. An origin that
   * has lost one stream's data is trusted for none, so it stops before any change.
   */
  List<Inventory> followOrigin(Findings findings, Runnable beforeChanges) {
    List<Inventory> inventories = describe.get();
    List<OriginChange> changes =
        inventories.stream().flatMap(each -> OriginChange.find(each, findings).stream()).toList();
    findings.print();
    findings.requireNoProblem("copied");
    beforeChanges.run();
    changes.forEach(Admission::setAside);
    boolean isChanged = !changes.isEmpty();
    for (Inventory account : inventories) {
      forgetWhatIsGone(account);
      isChanged |= options.isStandby() && Placeholders.remove(account);
    }
    return isChanged ? describe.get() : inventories;
  }

  private static void forgetWhatIsGone(Inventory account) {
    Migration migration = account.migration();
    Set<String> present =
        account.candidates().stream().map(Candidate::name).collect(Collectors.toSet());
    for (StreamRecord each : account.recorded()) {
      String name = each.stream();
      if (!each.phase().isDecided()
          && !present.contains(name)
          && migration.ledger().find(name).isPresent()
          && migration.findCopy(each).isEmpty()
          && migration.origin().findStream(name).isEmpty()) {
        migration.ledger().remove(name);
      }
    }
  }

  private static void setAside(OriginChange change) {
    Aside aside = new Aside(change.stream().migration(), change.stream().name());
    if (!change.fits()) {
      aside.discard();
    } else if (change.divergence().needsName()) {
      aside.rename();
    } else {
      aside.park();
    }
  }

  /** Records the streams that may be copied, and returns them. */
  static List<Candidate> register(Inventory account, Findings findings) {
    Migration migration = account.migration();
    List<Candidate> allowed =
        account.candidates().stream().filter(each -> findings.allowsCopy(each.ref())).toList();
    allowed.stream()
        .mapToLong(each -> each.standby().number("num_replicas"))
        .max()
        .ifPresent(migration.ledger()::create);
    Workers.each(allowed, each -> migration.ledger().update(each.record()));
    return allowed;
  }
}
