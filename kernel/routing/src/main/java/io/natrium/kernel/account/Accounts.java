package io.natrium.kernel.account;

import io.natrium.kernel.interest.MatchMemory;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.subject.TransformException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The accounts of the server by name. Thread: any; one at a time changes them. */
public final class Accounts {

  /** Observes accounts. Thread: any, one at a time. */
  public interface Listener {

    /** An account was added, or exists when the listener comes. */
    void added(Account account);

    default void removed(Account account) {}
  }

  private static final Logger LOG = LoggerFactory.getLogger(Accounts.class);

  private static final int ACCOUNT_BYTES = 12 << 10;
  private static final int RULE_BYTES = 1 << 10;

  private final ConcurrentMap<String, Account> byName = new ConcurrentHashMap<>();

  /** By account, which may come later, and server how many clients are connected there. */
  private final Map<String, Map<String, Account.Connected>> elsewhere = new ConcurrentHashMap<>();

  private final AccountInstances instances = new AccountInstances(this::create);

  private final PublishHooks hooks = new PublishHooks();
  private final MemoryBudget memory;
  private final MatchMemory matches;
  private final HeapMeter heap;
  private final Account global;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  /** The importing accounts by the exporting one. */
  private final Map<String, Set<String>> importers = new HashMap<>();

  private volatile Account system;
  private volatile Consumer<String> source = name -> {};
  private volatile String cluster = "";
  private volatile AccountOptions options = AccountOptions.defaults();

  public Accounts(MemoryBudget memory) {
    this.memory = memory;
    matches = new MatchMemory(memory);
    heap = memory.meter("accounts", HeapMeter.Kind.LASTING, memory.total());
    global = specifyBuiltIn(Grant.GLOBAL_ACCOUNT);
    system = specifyBuiltIn(AccountOptions.DEFAULT_SYSTEM);
  }

  private Account specifyBuiltIn(String name) {
    Account account = instances.get(name);
    account.loaded(true);
    byName.put(name, account);
    heap.add(weight(account.spec()));
    return account;
  }

  private Account create(String name) {
    return new Account(name, () -> elsewhere.getOrDefault(name, Map.of()), hooks, memory, matches);
  }

  public MemoryBudget memory() {
    return memory;
  }

  public MatchMemory matches() {
    return matches;
  }

  /**
   * Counts accounts and what exists for each. None is refused for memory, because its streams and
   * its links need it; the other shares get less.
   */
  public HeapMeter heap() {
    return heap;
  }

  /** Bytes of heap of a loaded account without its subscriptions, roughly. */
  private static long weight(AccountSpec spec) {
    long rules = (long) spec.imports().size() + spec.exports().size() + spec.mappings().size();
    return ACCOUNT_BYTES + RULE_BYTES * rules + spec.token().token().length();
  }

  public PublishHooks hooks() {
    return hooks;
  }

  private Map<String, Account.Connected> connectionsElsewhere(String name) {
    return elsewhere.computeIfAbsent(name, key -> new ConcurrentHashMap<>());
  }

  /** Sets how many clients and leaf nodes of an account are connected to another server. */
  public void connectedElsewhere(String name, String server, int clients, int leafNodes) {
    if (clients > 0 || leafNodes > 0) {
      connectionsElsewhere(name).put(server, new Account.Connected(clients, leafNodes));
    } else {
      connectionsElsewhere(name).remove(server);
    }
  }

  /** The default account. */
  public Account global() {
    return global;
  }

  /** The system account, also if none is configured. */
  public Account system() {
    return system;
  }

  /** True if clients can belong to the system account. */
  public boolean hasSystem() {
    return !options.systemAccount().isEmpty();
  }

  /** The accounts of the configuration file. */
  public AccountOptions options() {
    return options;
  }

  public Optional<Account> byName(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** The account of a name, whether or not it is loaded. Loading it keeps its subscriptions. */
  public Account instance(String name) {
    return instances.get(name);
  }

  /** An account that is loaded, or that links or clients hold all the same. */
  public Optional<Account> held(String name) {
    return instances.find(name);
  }

  /** As {@link #byName}; if there is none, whoever can bring it is asked to. */
  public Optional<Account> wanted(String name) {
    Optional<Account> found = byName(name);
    if (found.isEmpty()) {
      source.accept(name);
    }
    return found;
  }

  /** Sets who can bring accounts. Thread: any. */
  public void source(Consumer<String> newSource) {
    source = newSource;
  }

  public Collection<Account> all() {
    return byName.values();
  }

  public long subscriptions() {
    return all().stream().mapToLong(account -> account.index().size()).sum();
  }

  /** Shows a listener every account, then each change. Thread: any. */
  public synchronized void observe(Listener listener) {
    listeners.add(listener);
    byName.values().forEach(listener::added);
  }

  public void forget(Listener listener) {
    listeners.remove(listener);
  }

  /**
   * Applies the accounts of the configuration file. Those that it no longer names are removed;
   * their clients stay connected.
   */
  public synchronized void apply(AccountOptions newOptions) {
    hooks.checksDenies(newOptions.checksDenies());
    for (String name : options.accounts().keySet()) {
      if (!newOptions.accounts().containsKey(name) && !name.equals(global.name())) {
        remove(name);
      }
    }
    newOptions.accounts().values().forEach(this::specify);
    if (!newOptions.systemAccount().isEmpty()) {
      system = existing(newOptions.systemAccount());
    }
    options = newOptions;
    byName.values().forEach(this::bind); // those of plugins import from these too
  }

  /** The account of a name, which is added if its specification comes later. */
  private Account existing(String name) {
    return byName.containsKey(name) ? byName.get(name) : specify(AccountSpec.named(name));
  }

  /** The cluster that the server is part of, empty for none. */
  public String cluster() {
    return cluster;
  }

  /**
   * Sets the cluster that the server is part of, empty for none. Mappings may differ by it.
   *
   * @return whether it changed
   */
  public synchronized boolean joins(String newCluster) {
    if (newCluster.equals(cluster)) {
      return false;
    }
    cluster = newCluster;
    for (Account account : byName.values()) {
      AccountSpec spec = account.spec();
      account.specify(spec, MappingTable.of(spec.mappings(), cluster));
    }
    return true;
  }

  /** Applies one account; gives it and, if its exports changed, those that import from it. */
  public synchronized List<Account> put(AccountSpec spec) {
    boolean shares =
        byName(spec.name())
            .filter(known -> known.spec().exports().equals(spec.exports()))
            .isEmpty();
    List<Account> changed = new ArrayList<>();
    changed.add(specify(spec));
    if (shares) {
      importers.getOrDefault(spec.name(), Set.of()).stream()
          .map(byName::get)
          .filter(other -> other != null && other != changed.get(0))
          .forEach(changed::add);
    }
    changed.forEach(this::bind);
    return changed;
  }

  /** Removes one account; gives the accounts that imported from it. */
  public synchronized List<Account> retire(String name) {
    remove(name);
    List<Account> changed =
        importers.getOrDefault(name, Set.of()).stream()
            .filter(byName::containsKey)
            .map(byName::get)
            .toList();
    changed.forEach(this::bind);
    return changed;
  }

  private void remove(String name) {
    Account gone = byName.remove(name);
    if (gone != null) {
      gone.loaded(false);
      heap.add(-weight(gone.spec()));
      gone.replies().clear();
      noteImports(gone.spec(), false);
      listeners.forEach(listener -> listener.removed(gone));
    }
  }

  private Account specify(AccountSpec spec) {
    Account account = byName.get(spec.name());
    boolean isNew = account == null;
    if (isNew) {
      account = instances.get(spec.name());
    } else {
      noteImports(account.spec(), false);
    }
    long former = isNew ? 0 : weight(account.spec());
    account.specify(spec, MappingTable.of(spec.mappings(), cluster));
    heap.add(weight(spec) - former);
    noteImports(spec, true);
    if (isNew) {
      account.loaded(true);
      byName.put(spec.name(), account);
      for (Listener listener : listeners) {
        listener.added(account);
      }
    }
    return account;
  }

  private void noteImports(AccountSpec spec, boolean added) {
    for (AccountImport one : spec.imports()) {
      Set<String> names = importers.computeIfAbsent(one.account(), key -> new LinkedHashSet<>());
      if (added) {
        names.add(spec.name());
      } else {
        names.remove(spec.name());
      }
      if (names.isEmpty()) {
        importers.remove(one.account());
      }
    }
  }

  /** Binds the imports of an account; those of the configuration file were checked with it. */
  private void bind(Account account) {
    if (!options.accounts().containsKey(account.name())) {
      ImportCheck check = new ImportCheck(this::specOf, this::importsOf, true);
      Set<String> seen = new HashSet<>();
      List<AccountImport> sound = new ArrayList<>();
      for (AccountImport one : account.spec().imports()) {
        String wrong =
            byName.containsKey(one.account())
                ? check.problemWith(account.spec(), one, seen)
                : "there is no such account yet";
        if (wrong == null) {
          sound.add(one);
        } else {
          LOG.debug(
              "{} cannot import {} from {}: {}", account, one.subject(), one.account(), wrong);
        }
      }
      account.imports(sound);
    }
    bindStreams(account);
  }

  private AccountSpec specOf(String name) {
    Account account = byName.get(name);
    return account == null ? null : account.spec();
  }

  private List<AccountImport> importsOf(String name) {
    Account account = byName.get(name);
    return account == null ? List.of() : account.imports();
  }

  private void bindStreams(Account account) {
    List<StreamImport> imports = new ArrayList<>();
    for (AccountImport one : account.imports()) {
      Account from = byName.get(one.account());
      if (one instanceof AccountImport.Stream stream && from != null) {
        try {
          imports.add(new StreamImport(from, stream));
        } catch (TransformException wrong) {
          throw new IllegalArgumentException(
              account.name() + " imports " + stream.subject() + ": " + wrong.getMessage(), wrong);
        }
      }
    }
    account.streamImports(imports);
  }
}
