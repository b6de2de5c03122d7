package io.natrium.kernel.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.account.PendingReplies;
import io.natrium.kernel.account.ServiceImport;
import io.natrium.kernel.account.Traffic;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.interest.SubscriptionOwner;
import io.natrium.kernel.outbound.BlockPool;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.route.LoopContext;
import io.natrium.spi.Registration;
import io.natrium.spi.account.AccountExport;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.subject.TransformException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Subscribes accounts to imported services and those of the system. Thread: one at a time binds;
 * the conductor expires replies.
 */
public final class ServiceBinder {

  private static final String[] ACCOUNT_SERVICES = {
    "$SYS.REQ.ACCOUNT.PING.CONNZ", "$SYS.REQ.ACCOUNT.%s.CONNZ",
    "$SYS.REQ.SERVER.PING.CONNZ", "$SYS.REQ.ACCOUNT.%s.CONNZ",
    "$SYS.REQ.ACCOUNT.PING.STATZ", "$SYS.REQ.ACCOUNT.%s.STATZ"
  };
  private static final String USER_INFO = "$SYS.REQ.USER.INFO";
  private static final String USER_INFO_OF = "$SYS.REQ.USER.%s.INFO";

  private final Accounts accounts;
  private final LoopContext context;
  private final OutboundBuffer gate = new OutboundBuffer(new BlockPool(0), Long.MAX_VALUE);
  private final Map<Account, Map<Binding, SubscriptionEntry>> entered = new HashMap<>();
  private final ReplyExpiry expiry = new ReplyExpiry(this::expireReplies);
  private final List<Loan> loans = new CopyOnWriteArrayList<>();

  /** A service of the system account that others may use. */
  private record Loan(AccountExport.Service export, String subject, Predicate<String> borrowers) {

    AccountImport.Service use(String system) {
      return new AccountImport.Service(system, subject, subject, true);
    }
  }

  /**
   * All that the subscription of an import is made of. Generating its methods would slow each
   * start.
   */
  private record Binding(
      Account to, AccountImport.Service service, AccountExport.Service export, boolean toSystem) {
    @Override
    public boolean equals(Object object) {
      return object instanceof Binding other
          && to == other.to
          && toSystem == other.toSystem
          && service.subject().equals(other.service.subject())
          && service.to().equals(other.service.to())
          && service.share() == other.service.share()
          && Objects.equals(export, other.export);
    }

    @Override
    public int hashCode() {
      return Objects.hash(service.account(), service.subject(), service.to());
    }
  }

  public ServiceBinder(Accounts accounts, Traffic traffic) {
    this.accounts = accounts;
    this.context =
        new LoopContext(traffic, accounts.memory().spares(), LoopContext.Owner.PUBLISHER);
  }

  /** Adds a service that accounts use without importing it, from the next binding on. */
  public Registration lend(String subject, Predicate<String> borrowers) {
    AccountExport.Service export =
        new AccountExport.Service(
            subject,
            AccountExport.Access.PUBLIC,
            AccountExport.ResponseType.SINGLETON,
            AccountExport.Service.DEFAULT_THRESHOLD,
            Optional.empty(),
            true);
    Loan loan = new Loan(export, subject, borrowers);
    loans.add(loan);
    return () -> loans.remove(loan);
  }

  /** Binds the imports of all accounts again. */
  public void bind() {
    bind(accounts.all());
    Set<Account> gone = new HashSet<>(entered.keySet());
    accounts.all().forEach(gone::remove);
    gone.forEach(this::forget);
  }

  /** Binds the imports of some accounts again. */
  public void bind(Collection<Account> changed) {
    for (Account account : changed) {
      Map<Binding, SubscriptionEntry> added = new HashMap<>();
      account.imports().forEach(one -> bind(account, one, added));
      if (accounts.hasSystem()) {
        bindSystem(account, added);
      }
      Map<Binding, SubscriptionEntry> former = entered.put(account, added);
      if (former != null) {
        former.keySet().removeAll(added.keySet());
        former.values().forEach(SubscriptionEntry::leave);
      }
    }
  }

  public void forget(Account account) {
    Optional.ofNullable(entered.remove(account))
        .ifPresent(imports -> imports.values().forEach(SubscriptionEntry::leave));
  }

  private void bind(Account account, AccountImport one, Map<Binding, SubscriptionEntry> added) {
    if (one instanceof AccountImport.Service service) {
      accounts
          .byName(service.account())
          .ifPresent(to -> enter(account, to, service, export(to, service.subject()), added));
    }
  }

  private static AccountExport.Service export(Account account, String subject) {
    AccountExport.Service covering = null;
    for (AccountExport export : account.spec().exports()) {
      if (export instanceof AccountExport.Service service) {
        if (service.subject().equals(subject)) {
          return service;
        }
        if (Subjects.covers(service.subject().getBytes(UTF_8), subject.getBytes(UTF_8))) {
          covering = service;
        }
      }
    }
    return covering;
  }

  private void bindSystem(Account account, Map<Binding, SubscriptionEntry> added) {
    Account system = accounts.system();
    for (AccountImport.Service service : systemImports(account, system)) {
      enter(account, system, service, null, added);
    }
    for (Loan loan : loans) {
      if (account != system && loan.borrowers().test(account.name())) {
        enter(account, system, loan.use(system.name()), loan.export(), added);
      }
    }
  }

  /** The services of the system account that an account has without importing them. */
  public static List<AccountImport.Service> systemImports(Account account, Account system) {
    List<AccountImport.Service> imports = new ArrayList<>();
    int services = account == system ? 0 : ACCOUNT_SERVICES.length;
    for (int i = 0; i < services; i += 2) {
      String remote = ACCOUNT_SERVICES[i + 1].replace("%s", account.name());
      imports.add(new AccountImport.Service(system.name(), remote, ACCOUNT_SERVICES[i], false));
    }
    String remote = USER_INFO_OF.replace("%s", account.name());
    imports.add(new AccountImport.Service(system.name(), remote, USER_INFO, true));
    imports.removeIf(automatic -> isImported(account, automatic));
    return imports;
  }

  private static boolean isImported(Account account, AccountImport.Service automatic) {
    return account.spec().imports().stream()
        .anyMatch(
            one ->
                one instanceof AccountImport.Service
                    && one.account().equals(automatic.account())
                    && one.to().equals(automatic.to()));
  }

  private void enter(
      Account account,
      Account to,
      AccountImport.Service service,
      AccountExport.Service export,
      Map<Binding, SubscriptionEntry> added) {
    // An unchanged import keeps its subscription, or a request could match both and cross twice.
    Binding binding = new Binding(to, service, export, to == accounts.system());
    SubscriptionEntry known =
        entered.getOrDefault(account, Map.of()).getOrDefault(binding, added.get(binding));
    if (known != null) {
      added.put(binding, known);
      return;
    }
    try {
      ServiceImport bound = ServiceImport.of(to, service, export);
      SubscriptionEntry entry =
          SubscriptionEntry.leaving(
              SubscriptionOwner.NONE,
              gate,
              bound.local(),
              new ServiceImportRoute(account, bound, binding.toSystem(), gate, expiry));
      account.index().add(entry);
      added.put(binding, entry);
    } catch (TransformException wrong) {
      throw new IllegalArgumentException(
          account.name() + " imports " + service.subject() + ": " + wrong.getMessage(), wrong);
    }
  }

  /** Has replies expire on the conductor, whose executor runs each task after a pause. */
  public void watchReplies(Executor afterPause) {
    expiry.begin(afterPause);
  }

  /** Removes replies that are late, or that nobody waits for any more; true if others are left. */
  private boolean expireReplies() {
    boolean left = false;
    long now = System.nanoTime();
    for (Account account : accounts.all()) {
      account.replies().expire(now, this::isAbandoned, this::lost);
      left |= !account.replies().isEmpty();
    }
    context.tidyLater(any -> false); // nothing else would free the caches of removed accounts
    context.endBatch();
    return left;
  }

  private boolean isAbandoned(PendingReplies.Route route) {
    byte[] subject = ServiceImportRoute.mapped(route.requester(), route.subject());
    return !context.cache(route.requester()).match(subject, 0, subject.length).hasReceivers();
  }

  private void lost(PendingReplies.Route route, boolean abandoned) {
    if (route.timing() instanceof ServiceTiming measured) {
      if (abandoned) {
        measured.abandoned(context.fanOut());
      } else {
        measured.timedOut(context.fanOut());
      }
    }
  }
}
