package io.natrium.tools.migrate.check;

import static io.natrium.tools.migrate.finding.Finding.Kind.REFUSED;

import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.finding.Finding;
import io.natrium.tools.migrate.finding.Findings;
import io.natrium.tools.migrate.flow.Flow;
import io.natrium.tools.migrate.flow.StreamRef;
import io.natrium.tools.migrate.state.Configs;
import io.natrium.tools.migrate.state.Ledger;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs all checks. Owner: the main thread. */
public final class Forecast {
  private Forecast() {}

  public static void run(List<Inventory> accounts, Findings findings) {
    Map<StreamRef, StreamRecord> records = new LinkedHashMap<>();
    accounts.stream()
        .flatMap(each -> each.candidates().stream())
        .filter(each -> !each.hasForeignFence())
        .forEach(
            each ->
                records.put(
                    each.ref(),
                    each.record().config(Configs.unfenced(each.origin().config(), each.record()))));
    Flow flow = new Flow(records);
    for (Inventory account : accounts) {
      Migration migration = account.migration();
      Consumer<Finding> out = finding -> findings.add(migration, finding);
      account.unmatched().forEach(out);
      Workers.each(account.switched(), new FenceCheck(migration, out)::run);
      if (account.candidates().isEmpty()) {
        continue;
      }
      new AccountCheck(migration, out).run(account);
      Workers.each(account.candidates(), each -> new StreamCheck(migration, out).run(each, flow));
      List<Candidate> allowed =
          account.candidates().stream().filter(each -> findings.allowsCopy(each.ref())).toList();
      new FlowCheck(migration, flow, out).run(allowed);
      checkLimits(migration, allowed, findings);
    }
  }

  /** Checks only whether the streams can be copied. A copy that exists goes on as far as it can. */
  public static void ofStandby(List<Inventory> accounts, Findings findings) {
    for (Inventory account : accounts) {
      Migration migration = account.migration();
      Consumer<Finding> out = finding -> findings.add(migration, finding);
      account.unmatched().forEach(out);
      List<Candidate> fresh =
          account.candidates().stream()
              .filter(each -> each.copy().isEmpty() || each.hasForeignFence())
              .toList();
      Workers.each(fresh, new StreamCheck(migration, out)::admit);
      checkLimits(
          migration,
          fresh.stream().filter(each -> findings.allowsCopy(each.ref())).toList(),
          findings);
    }
  }

  private static void checkLimits(Migration migration, List<Candidate> allowed, Findings findings) {
    new LimitCheck(migration)
        .run(allowed)
        .ifPresent(
            reason -> {
              findings.add(migration, REFUSED.of(Ledger.STREAM, reason, ""));
              allowed.forEach(each -> findings.refuse(each.ref()));
            });
  }
}
