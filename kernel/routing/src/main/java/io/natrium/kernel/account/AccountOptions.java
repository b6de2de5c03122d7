package io.natrium.kernel.account;

import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.ConfiguredUsers;
import io.natrium.spi.account.UserSpec;
import io.natrium.spi.auth.Grant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The accounts of the configuration file and their users. Immutable.
 *
 * @param accounts includes the default account and the system account
 * @param systemAccount empty for none
 * @param checksDenies whether the deny rules of subscribe permissions hold for stored messages
 */
public record AccountOptions(
    Map<String, AccountSpec> accounts,
    List<UserSpec> inAccounts,
    String systemAccount,
    boolean checksDenies)
    implements ConfiguredUsers {

  /** The system account where none is configured. */
  public static final String DEFAULT_SYSTEM = "$SYS";

  public AccountOptions {
    accounts = Collections.unmodifiableMap(new LinkedHashMap<>(accounts));
    inAccounts = List.copyOf(inAccounts);
    Objects.requireNonNull(systemAccount, "systemAccount");
  }

  @Override
  public boolean onlySystemConfigured() {
    return accounts.size() == 2 && accounts.containsKey(systemAccount) && !inAccounts.isEmpty();
  }

  @Override
  public Optional<AccountSpec> account(String name) {
    return Optional.ofNullable(accounts.get(name));
  }

  /** The same with the system account of an operator, whose specification comes from its claims. */
  public AccountOptions withSystem(String name) {
    Map<String, AccountSpec> others = new LinkedHashMap<>(accounts);
    others.remove(DEFAULT_SYSTEM);
    return new AccountOptions(others, inAccounts, name, checksDenies);
  }

  public static AccountOptions defaults() {
    Map<String, AccountSpec> accounts = new LinkedHashMap<>();
    accounts.put(Grant.GLOBAL_ACCOUNT, AccountSpec.named(Grant.GLOBAL_ACCOUNT));
    accounts.put(DEFAULT_SYSTEM, AccountSpec.named(DEFAULT_SYSTEM));
    return new AccountOptions(accounts, List.of(), DEFAULT_SYSTEM, true);
  }
}
