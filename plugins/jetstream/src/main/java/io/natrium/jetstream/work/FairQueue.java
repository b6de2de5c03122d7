package io.natrium.jetstream.work;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives accounts turns by deficit round robin, so an account gains nothing by having more items.
 * The items of one account keep their order. An item is charged after it has run, when its cost is
 * known. Owner: one thread at a time.
 */
public final class FairQueue<T> {
  private static final long QUANTUM = 8 << 10;

  /** So many accounts without items are kept, so that a turn does not allocate. */
  private static final int MAX_IDLE = 1024;

  private final class Account {
    final ArrayDeque<T> items = new ArrayDeque<>(2);

    /** What it may still spend in its turn; negative after an expensive item. */
    long deficit;

    boolean isInRotation;
  }

  private final Map<String, Account> accounts = new HashMap<>();
  private final ArrayDeque<Account> rotation = new ArrayDeque<>(2);
  private @Nullable Account served;
  private int size;

  public boolean isEmpty() {
    return size == 0;
  }

  public int size() {
    return size;
  }

  /** How many items an account has. */
  public int size(String account) {
    Account known = accounts.get(account);
    return known == null ? 0 : known.items.size();
  }

  /** About how many accounts have items. */
  public int accounts() {
    return rotation.size();
  }

  public void add(String account, T item) {
    enter(account).items.add(item);
  }

  /** Puts an item back ahead of the others of its account. */
  public void addFirst(String account, T item) {
    enter(account).items.addFirst(item);
  }

  private Account enter(String name) {
    Account account = accounts.get(name);
    if (account == null) {
      if (accounts.size() > MAX_IDLE + 2 * rotation.size()) {
        accounts.values().removeIf(each -> !each.isInRotation);
      }
      account = new Account();
      accounts.put(name, account);
    }
    if (!account.isInRotation) {
      account.isInRotation = true;
      account.deficit += QUANTUM;
      rotation.add(account);
    }
    size++;
    return account;
  }

  public void remove(String account, T item) {
    Account known = accounts.get(account);
    if (known != null && known.items.remove(item)) {
      size--;
    }
  }

  /** Removes the item whose turn it is. There must be one. */
  public T next() {
    Account account = rotation.element();
    while (account.items.isEmpty() || account.deficit <= 0) {
      rotation.remove();
      if (account.items.isEmpty()) {
        account.isInRotation = false;
        account.deficit = Math.min(0, account.deficit);
      } else {
        account.deficit = rotation.isEmpty() ? QUANTUM : account.deficit + QUANTUM;
        rotation.add(account);
      }
      account = rotation.element();
    }
    served = account;
    size--;
    return account.items.remove();
  }

  /** Charges the account of the item that {@link #next} has returned last. */
  public void charge(long cost) {
    Objects.requireNonNull(served).deficit -= cost;
  }

  /**
   * Runs as many items as there are now, or fewer if they have cost {@link WorkMeter#ROUND}.
   *
   * @param minSteps what an item costs however little it has counted
   */
  public void runRound(WorkMeter meter, long minSteps, Consumer<T> action) {
    long spent = 0;
    for (int left = size; left > 0 && size > 0 && spent < WorkMeter.ROUND; left--) {
      long before = meter.steps();
      action.accept(next());
      long cost = Math.max(minSteps, meter.steps() - before);
      charge(cost);
      spent += cost;
    }
  }
}
