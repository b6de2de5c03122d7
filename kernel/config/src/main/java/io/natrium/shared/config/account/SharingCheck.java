package io.natrium.shared.config.account;

import io.natrium.kernel.account.ImportCheck;
import io.natrium.spi.account.AccountExport;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks that imports have an export, can be transformed and form no cycle. Thread: any one. */
final class SharingCheck {

  private final Map<String, AccountSpec> accounts;
  private final Problems problems;
  private final Position position;

  /** By account, what was found in order: an import makes a circle with those before it. */
  private final Map<String, List<AccountImport>> sound = new HashMap<>();

  private final ImportCheck check;

  SharingCheck(Map<String, AccountSpec> accounts, Problems problems, Position position) {
    this.accounts = accounts;
    this.problems = problems;
    this.position = position;
    this.check = new ImportCheck(accounts::get, name -> sound.getOrDefault(name, List.of()), false);
  }

  void run() {
    accounts.values().forEach(this::checkExports);
    for (AccountSpec account : accounts.values()) {
      Set<String> seen = new HashSet<>();
      for (AccountImport one : account.imports()) {
        String kind = one instanceof AccountImport.Stream ? "stream" : "service";
        if (!accounts.containsKey(one.account())) {
          error('"' + one.account() + "\" account not defined for " + kind + " import");
          continue;
        }
        String wrong = check.problemWith(account, one, seen);
        String adding = "Error adding " + kind + " import \"" + one.subject() + "\": ";
        if (wrong != null) {
          error(adding + wrong);
          continue;
        }
        if (check.formsCycle(account, one)) {
          problems.warning(position, adding + ImportCheck.CYCLE);
        }
        sound.computeIfAbsent(account.name(), key -> new ArrayList<>()).add(one);
      }
    }
  }

  private void error(String text) {
    problems.error(position, text);
  }

  private void checkExports(AccountSpec account) {
    List<String> services = new ArrayList<>();
    for (AccountExport export : account.exports()) {
      String kind = export instanceof AccountExport.Stream ? "stream" : "service";
      for (String name : export.access().accounts().orElse(Set.of())) {
        if (!accounts.containsKey(name)) {
          error('"' + name + "\" account not defined for " + kind + " export");
        }
      }
      int at = export.access().tokenPosition();
      String[] tokens = export.subject().split("\\.", -1);
      if (!Subjects.isValid(export.subject())
          || (at > 0 && (at > tokens.length || !tokens[at - 1].equals("*")))) {
        error("Error adding " + kind + " export \"" + export.subject() + "\": invalid subject");
      }
      if (export instanceof AccountExport.Service service) {
        services.add(service.subject());
        service.latency().ifPresent(latency -> checkLatency(service, latency, services));
      }
    }
  }

  private void checkLatency(
      AccountExport.Service service, AccountExport.Latency latency, List<String> services) {
    String wrong = null;
    if (services.stream().anyMatch(exported -> ImportCheck.covers(exported, latency.subject()))) {
      wrong = "invalid publish subject";
    } else if (service.response() != AccountExport.ResponseType.SINGLETON) {
      wrong = "bad service response type";
    }
    if (wrong != null) {
      error(
          "Error adding service latency sampling for \""
              + service.subject()
              + "\" on subject \""
              + latency.subject()
              + "\": "
              + wrong);
    }
  }
}
