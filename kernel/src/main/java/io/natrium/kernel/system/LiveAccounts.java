package io.natrium.kernel.system;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.session.SessionEnvironment;
import io.natrium.shared.system.AccountTable;
import io.natrium.shared.system.AccountView;
import java.util.List;
import java.util.Optional;

/** The accounts as the SPI shows them. Thread: any. */
public record LiveAccounts(SessionEnvironment environment) implements AccountTable {

  @Override
  public List<AccountView> all() {
    return environment.accounts().all().stream().map(this::view).toList();
  }

  @Override
  public Optional<AccountView> byName(String name) {
    return environment.accounts().byName(name).map(this::view);
  }

  @Override
  public AccountView global() {
    return view(environment.accounts().global());
  }

  @Override
  public AccountView system() {
    return view(environment.accounts().system());
  }

  @Override
  public boolean hasSystem() {
    return environment.accounts().hasSystem();
  }

  @Override
  public long subscriptions() {
    return environment.accounts().subscriptions();
  }

  private AccountView view(Account account) {
    return new LiveAccount(environment, account);
  }

  @Override
  public long active() {
    return environment.accounts().all().stream()
        .filter(account -> account.isInUse() || account.internalClients().get() > 0)
        .count();
  }
}
