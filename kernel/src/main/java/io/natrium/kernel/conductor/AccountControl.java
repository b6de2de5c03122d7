package io.natrium.kernel.conductor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.AccountOptions;
import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.account.Traffic;
import io.natrium.kernel.auth.AuthCoordinator;
import io.natrium.kernel.interest.SubscriptionIndex;
import io.natrium.kernel.protocol.ClientProtocol;
import io.natrium.kernel.service.ServiceBinder;
import io.natrium.kernel.session.Connections;
import io.natrium.kernel.session.InterestWatch;
import io.natrium.kernel.session.ServiceOffer;
import io.natrium.kernel.session.Session;
import io.natrium.shared.config.account.AccountsSection;
import io.natrium.spi.Registration;
import io.natrium.spi.account.AccountChanges;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.ConfiguredUsers;
import io.natrium.spi.account.OperatorMode;
import io.natrium.spi.account.UserSpec;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the accounts of the configuration and of plugins, and authenticates the connected clients
 * again. Thread: the conductor, and one of its own for the changes that plugins ask for, since the
 * conductor may be waiting for those plugins. Each change holds the lock.
 */
final class AccountControl
    implements ConfiguredUsers, AccountChanges, io.natrium.spi.account.Accounts {

  private static final Logger LOG = LoggerFactory.getLogger(AccountControl.class);

  private final Accounts accounts;
  private final AuthCoordinator auth;
  private final Connections connections;
  private final ServiceBinder services;
  private final Executor conductor;
  private final ConductorThread changes = new ConductorThread("natrium-accounts");
  private final AccountsSection section = new AccountsSection(this::apply);
  private final List<Consumer<String>> observers = new CopyOnWriteArrayList<>();

  /** The system account that an operator names, empty for none. */
  private String operated = "";

  AccountControl(
      Accounts accounts,
      AuthCoordinator auth,
      Connections connections,
      Traffic traffic,
      Executor conductor) {
    this.accounts = accounts;
    this.auth = auth;
    this.connections = connections;
    this.services = new ServiceBinder(accounts, traffic);
    this.conductor = conductor;
    auth.reauthenticateWith(this::reauthenticateSome);
  }

  AccountsSection section() {
    return section;
  }

  @Override
  public List<UserSpec> inAccounts() {
    return accounts.options().inAccounts();
  }

  @Override
  public boolean onlySystemConfigured() {
    return accounts.options().onlySystemConfigured();
  }

  @Override
  public Optional<AccountSpec> account(String name) {
    return accounts.byName(name).map(Account::spec);
  }

  /** Applies the mappings for the cluster that the server is part of, empty for none. */
  void joins(String cluster) {
    if (accounts.joins(cluster)) {
      connections.lookAgain();
    }
  }

  /** Sets the operators under which accounts are applied. */
  void operatedBy(OperatorMode operators) {
    operated = operators.systemAccount();
  }

  synchronized void apply(AccountOptions options) {
    Set<String> names = new HashSet<>(configured());
    accounts.apply(operated.isEmpty() ? options : options.withSystem(operated));
    services.bind();
    names.addAll(configured());
    names.forEach(this::tell);
  }

  @Override
  public Registration observe(Consumer<String> listener) {
    observers.add(listener);
    return () -> observers.remove(listener);
  }

  private void tell(String name) {
    for (Consumer<String> observer : observers) {
      try {
        observer.accept(name);
      } catch (RuntimeException e) {
        LOG.error("A plugin cannot follow the account {}", name, e);
      }
    }
  }

  @Override
  public Optional<AccountSpec> spec(String name) {
    return account(name);
  }

  @Override
  public CompletionStage<Void> apply(AccountSpec spec) {
    return change(
        spec.name(),
        () -> {
          if (!Subjects.isValidLiteral(
              spec.name())) { // it stands in subjects and in frames of links
            throw new IllegalArgumentException(Quoted.of(spec.name()) + " is not an account name");
          }
          boolean isNew = accounts.byName(spec.name()).isEmpty();
          List<Account> changed = accounts.put(spec); // itself and importers
          services.bind(changed);
          review(isNew ? changed.subList(1, changed.size()) : changed);
        });
  }

  @Override
  public CompletionStage<Void> review(String name) {
    return change(name, () -> accounts.byName(name).ifPresent(account -> review(List.of(account))));
  }

  /** Authenticates the clients of some accounts again, and those that are about to join them. */
  private void review(List<Account> changed) {
    if (changed.isEmpty()) {
      return; // nobody can know a new account by former rules
    }
    changed.forEach(account -> auth.changed(account.name()));
    List<CompletableFuture<Void>> verdicts = new ArrayList<>();
    for (Session session : connections.withLeafNodes()) {
      Account joined = session.account();
      if (joined == null || changed.contains(joined)) {
        verdicts.add(reauthenticate(session));
      }
    }
    CompletableFuture.allOf(verdicts.toArray(new CompletableFuture<?>[0]))
        .thenRun(() -> changed.forEach(this::closeSurplus));
  }

  @Override
  public CompletionStage<Void> retire(String name) {
    return change(
        name,
        () -> {
          Optional<Account> gone = accounts.byName(name);
          services.bind(accounts.retire(name));
          gone.ifPresent(services::forget);
        });
  }

  private CompletionStage<Void> change(String name, Runnable step) {
    return CompletableFuture.runAsync(() -> changeNow(name, step), changes::execute);
  }

  private synchronized void changeNow(String name, Runnable step) {
    if (configured().contains(name)) {
      throw new IllegalArgumentException("account \"" + name + "\" is the configuration file's");
    }
    step.run();
    tell(name);
  }

  /** Ends its thread, after the plugins have stopped. */
  void close() {
    changes.end();
    changes.awaitEnd();
  }

  @Override
  public Set<String> configured() {
    return accounts.options().accounts().keySet();
  }

  @Override
  public String system() {
    return accounts.options().systemAccount();
  }

  @Override
  public Registration offer(Offer offer, Function<String, Optional<MessageSink>> sinks) {
    ServiceOffer made = new ServiceOffer(offer, sinks);
    accounts.observe(made);
    return () -> {
      accounts.forget(made);
      made.end();
    };
  }

  @Override
  public Registration lendSystemService(String subject, Predicate<String> borrowers) {
    Registration lent = services.lend(subject, borrowers);
    bindLater();
    return () -> {
      lent.close();
      bindLater();
    };
  }

  private synchronized void bind() {
    services.bind();
  }

  private void bindLater() {
    try {
      conductor.execute(this::bind);
    } catch (RejectedExecutionException ended) {
      LOG.trace("The services of accounts end with the server", ended);
    }
  }

  @Override
  public Registration source(Consumer<String> source) {
    accounts.source(source);
    accounts.all().stream()
        .filter(left -> !left.spec().token().token().isEmpty())
        .map(Account::name)
        .forEach(source);
    return () -> accounts.source(name -> {});
  }

  @Override
  public Registration watch(
      String account, String subject, String queue, Executor executor, Consumer<Boolean> listener) {
    byte[] literal = subject.getBytes(UTF_8);
    if (!Subjects.isValidLiteral(literal, 0, literal.length)) {
      throw new IllegalArgumentException('"' + subject + "\" is not a subject without wildcards");
    }
    SubscriptionIndex index =
        accounts
            .byName(account)
            .orElseThrow(
                () -> new IllegalArgumentException("there is no account \"" + account + '"'))
            .index();
    InterestWatch made =
        new InterestWatch(
            literal, queue == null ? null : queue.getBytes(UTF_8), executor, listener);
    index.watch(made);
    made.tell();
    return () -> {
      index.forget(made);
      made.close();
    };
  }

  /** Removes late replies every second, while any reply is awaited. */
  void watchReplies(ConductorThread conductor) {
    services.watchReplies(sweep -> conductor.later(sweep, 1));
  }

  /**
   * Authenticates all connected clients again; completes when every verdict is applied. Each client
   * is asked about on its loop, so that none is between two sets of rules.
   */
  CompletableFuture<Void> reauthenticate() {
    auth.changed();
    List<CompletableFuture<Void>> verdicts = new ArrayList<>();
    for (Session session : connections.withLeafNodes()) {
      verdicts.add(reauthenticate(session));
    }
    return CompletableFuture.allOf(verdicts.toArray(new CompletableFuture<?>[0]))
        .thenRun(this::closeSurplus);
  }

  private CompletableFuture<Void> reauthenticate(Session session) {
    return session
        .onLoop(() -> session.account() == null ? null : request(session))
        .thenCompose(
            request ->
                request == null
                    ? CompletableFuture.completedStage(null)
                    : decide(session, request).thenCompose(session.binding()::reauthenticate));
  }

  /** Includes clients without an account, whose loop may be admitting them right now. */
  private void reauthenticateSome(Predicate<AuthRequest> which) {
    for (Session session : connections.withLeafNodes()) {
      boolean isJoining = session.account() == null;
      AuthRequest login = session.authorization().request();
      if (isJoining || (login != null && which.test(login))) {
        reauthenticate(session);
      }
    }
  }

  /** A leaf node connection that its plugin has admitted keeps its grant. */
  private CompletionStage<AuthDecision> decide(Session session, AuthRequest request) {
    return session.isLeafNode() && session.authorization().request() == null
        ? CompletableFuture.completedStage(new AuthDecision.Admit(session.authorization().grant()))
        : auth.decide(request);
  }

  /** Closes the latest connections of accounts above their limit. */
  private void closeSurplus() {
    accounts.all().forEach(this::closeSurplus);
  }

  private void closeSurplus(Account account) {
    closeSurplus(account, false);
    closeSurplus(account, true);
  }

  private void closeSurplus(Account account, boolean leafNodes) {
    long most = account.room(leafNodes);
    if (account.connections(leafNodes).get() > most) {
      connections.withLeafNodes().stream()
          .filter(session -> session.account() == account && !session.isClosing())
          .filter(session -> session.isLeafNode() == leafNodes)
          .sorted(Comparator.comparingLong(Session::id))
          .skip(most)
          .forEach(
              session ->
                  session.expel(
                      "maximum account active connections exceeded",
                      CloseReason.MAX_ACCOUNT_CONNECTIONS_EXCEEDED));
    }
  }

  @Override
  public void connectedElsewhere(
      String name, String server, int count, int leafNodes, boolean makesRoom) {
    accounts.connectedElsewhere(name, server, count, leafNodes);
    if (makesRoom) {
      accounts.byName(name).ifPresent(this::closeSurplus);
    }
  }

  private static AuthRequest request(Session session) {
    AuthRequest shown = session.authorization().request();
    return shown != null
        ? shown
        : new AuthRequest(
            ClientProtocol.NAME,
            session.channel().peer(),
            session.channel().tls(),
            Credentials.NONE,
            "");
  }
}
