package io.natrium.shared.config.account;

import io.natrium.kernel.account.AccountOptions;
import io.natrium.spi.account.AccountExport;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.ConfiguredUsers;
import io.natrium.spi.account.OperatorMode;
import io.natrium.spi.account.UserSpec;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.wire.Quoted;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Reads everything about accounts but who may connect. Runs on the conductor. */
public final class AccountsSection implements ConfigSection<AccountOptions> {

  private static final String[] SYSTEM = {"system_account", "system"};
  private static final String[] NO_SYSTEM = {"no_system_account", "no_system", "no_sys_acc"};

  private final Consumer<AccountOptions> commit;

  /** Makes the section; {@code commit} applies accounts on the conductor and must not block. */
  public AccountsSection(Consumer<AccountOptions> commit) {
    this.commit = commit;
  }

  @Override
  public String name() {
    return ConfiguredUsers.SECTION;
  }

  @Override
  public Set<String> keys() {
    return Set.of(
        "accounts",
        "mappings",
        "maps",
        "system_account",
        "system",
        "no_system_account",
        "no_system",
        "no_sys_acc",
        StoredDenies.KEY);
  }

  @Override
  public AccountOptions defaults() {
    return AccountOptions.defaults();
  }

  @Override
  public AccountOptions read(ConfigFields fields, Problems problems) {
    AccountReader reader = new AccountReader(problems);
    fields.entry("accounts").ifPresent(reader::readAll);
    Map<String, AccountSpec> accounts = reader.accounts();
    AccountSpec global = AccountSpec.named(Grant.GLOBAL_ACCOUNT);
    Optional<ConfigMap> mappings = fields.block("mappings", "maps");
    if (mappings.isPresent()) {
      global = global.withMappings(new MappingReader(problems, global.name()).read(mappings.get()));
    }
    accounts.put(Grant.GLOBAL_ACCOUNT, global);
    String system = system(fields, accounts);
    if (!problems.hasErrors()) {
      new SharingCheck(accounts, problems, fields.positionOf("accounts")).run();
    }
    boolean checksDenies = fields.bool("check_subscribe_denies").orElse(true);
    return new AccountOptions(accounts, reader.users(), system, checksDenies);
  }

  private static String system(ConfigFields fields, Map<String, AccountSpec> accounts) {
    Optional<String> written = fields.text(SYSTEM);
    boolean none = fields.bool(NO_SYSTEM).orElse(false);
    if (written.isPresent()) {
      return written.get();
    }
    if (none) {
      return "";
    }
    accounts.computeIfAbsent(AccountOptions.DEFAULT_SYSTEM, AccountSpec::named);
    return AccountOptions.DEFAULT_SYSTEM;
  }

  @Override
  public void check(AccountOptions own, ConfigView all, Problems problems) {
    Position accounts =
        all.root().find("accounts").map(ConfigMap.Entry::keyPosition).orElse(Position.none());
    boolean operated =
        all.section(OperatorMode.SECTION, OperatorMode.class)
            .filter(OperatorMode::isOn)
            .isPresent();
    if (!operated
        && !own.systemAccount().isEmpty()
        && !own.accounts().containsKey(own.systemAccount())) {
      problems.error(
          all.root().findLast(SYSTEM).map(ConfigMap.Entry::keyPosition).orElseGet(Position::none),
          "error resolving system account: account missing: \"" + own.systemAccount() + '"');
    }
    Set<String> seen = new HashSet<>();
    for (UserSpec user : own.inAccounts()) {
      if (!seen.add(user.id())) {
        String kind = user.nkey().isEmpty() ? "user " : "nkey ";
        problems.error(accounts, "Duplicate " + kind + Quoted.of(user.id()) + " detected");
      }
    }
    if (!own.inAccounts().isEmpty()) {
      UnreachedParts unreached = new UnreachedParts(own, problems, accounts);
      unreached.reportUsers();
      if (!placesUsers(all)) {
        unreached.reportImports();
      }
    }
    if (own.systemAccount().isEmpty() && own.accounts().values().stream().anyMatch(this::isTimed)) {
      problems.error(accounts, "Error adding service latency sampling: system account not setup");
    }
  }

  @Override
  public void test(AccountOptions own, ConfigView all, Problems problems) {
    StoredDenies.advise(all, problems);
  }

  private boolean isTimed(AccountSpec account) {
    return account.exports().stream()
        .anyMatch(
            export ->
                export instanceof AccountExport.Service service && service.latency().isPresent());
  }

  /** True if an auth callout may place users into any account. */
  private static boolean placesUsers(ConfigView all) {
    return all.root().block("authorization").flatMap(map -> map.find("auth_callout")).isPresent();
  }

  @Override
  public ReloadPlan plan(AccountOptions from, AccountOptions to) {
    if (from.equals(to)) {
      return ReloadPlan.unchanged();
    }
    if (!from.systemAccount().equals(to.systemAccount())) {
      return ReloadPlan.reject(
          "config reload not supported for SystemAccount: old="
              + from.systemAccount()
              + ", new="
              + to.systemAccount());
    }
    return new ReloadPlan.Apply(() -> commit.accept(to), true);
  }
}
