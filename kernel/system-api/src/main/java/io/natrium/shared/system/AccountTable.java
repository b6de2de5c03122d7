package io.natrium.shared.system;

import java.util.List;
import java.util.Optional;

/** The accounts of a server. Thread: any. */
public interface AccountTable {

  /** All that are loaded. */
  List<AccountView> all();

  /** One that is loaded. */
  Optional<AccountView> byName(String name);

  /** The default account. */
  AccountView global();

  /** The account of the server's own clients, which exists even without {@link #hasSystem}. */
  AccountView system();

  /** False with {@code no_system_account}. */
  boolean hasSystem();

  /** How many subscriptions all accounts have. */
  long subscriptions();

  /** How many accounts have a leaf node or a client, also one inside the server. */
  long active();
}
