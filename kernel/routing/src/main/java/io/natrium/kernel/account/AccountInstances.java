package io.natrium.kernel.account;

import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Gives the same account for a name as long as something holds it. Links use an account before it
 * is loaded, and streams and other clients inside the server outlive its removal. Thread: any.
 */
@NullMarked
final class AccountInstances {

  private final Function<String, Account> factory;
  private final Map<String, WeakReference<Account>> byName = new HashMap<>();
  private int sweepAt;

  AccountInstances(Function<String, Account> factory) {
    this.factory = factory;
  }

  synchronized Optional<Account> find(String name) {
    return Optional.ofNullable(byName.get(name)).map(WeakReference::get);
  }

  synchronized Account get(String name) {
    Account account = find(name).orElse(null);
    if (account == null) {
      if (byName.size() >= sweepAt) {
        byName.values().removeIf(former -> former.refersTo(null));
        sweepAt = 2 * byName.size();
      }
      account = factory.apply(name);
      byName.put(name, new WeakReference<>(account));
    }
    return account;
  }
}
