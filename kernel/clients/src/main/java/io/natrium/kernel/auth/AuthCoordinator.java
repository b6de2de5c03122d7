package io.natrium.kernel.auth;

import io.natrium.kernel.auth.AuthenticatorSlot.Purpose;
import io.natrium.spi.Registration;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.ConnectionType;
import io.natrium.spi.auth.LoginThrottle;
import io.natrium.spi.auth.Refusal;
import io.natrium.spi.nkey.PublicNkey;
import io.natrium.spi.transport.Endpoint;
import io.natrium.spi.transport.EndpointAccess;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.PeerInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the authenticators in their order, and has each {@link Login} ask them. Fails closed: an
 * authenticator that throws denies the client; while a required one is away clients wait, and once
 * it is out of service they are denied. Thread: any.
 */
public final class AuthCoordinator implements AuthenticatorSlots {

  /** No server has more changes than this while one client is authenticated. */
  private static final int MOST_ATTEMPTS = 16;

  /** How much longer than its patience a session waits for a verdict. */
  private static final Duration SLACK = Duration.ofMillis(500);

  /** In the order in which they are asked; changed under its own lock. */
  private final CopyOnWriteArrayList<AuthenticatorSlot> slots = new CopyOnWriteArrayList<>();

  private final AtomicLong changes = new AtomicLong();

  /** By account the number of changes, of whatever accounts, at its last one. */
  private final Map<String, Long> changedAccounts = new ConcurrentHashMap<>();

  private final AtomicLong accountChanges = new AtomicLong();
  private long numbers;
  private volatile List<String> unloaded = List.of();
  private volatile boolean ending;
  private volatile boolean hasDecided;
  private final AtomicBoolean hasNewcomer = new AtomicBoolean();
  private final IntSupplier failedLoginRateLimit;
  private final BooleanSupplier hasNoAuthUser;
  private final ShadowedUsers shadowedUsers = new ShadowedUsers();
  private final LoginThrottle throttle;
  private volatile Consumer<Predicate<AuthRequest>> reauthentication = which -> {};

  /** Makes one that lets any number of logins fail. */
  public AuthCoordinator() {
    this(() -> 0, () -> false);
  }

  /**
   * Makes one for a configuration.
   *
   * @param failedLoginRateLimit logins from one address that may fail in a second, 0 for any number
   * @param hasNoAuthUser whether {@code no_auth_user} is set
   */
  public AuthCoordinator(IntSupplier failedLoginRateLimit, BooleanSupplier hasNoAuthUser) {
    this.hasNoAuthUser = hasNoAuthUser;
    this.failedLoginRateLimit = failedLoginRateLimit;
    throttle = new LoginThrottle(failedLoginRateLimit, System::nanoTime);
  }

  @Override
  public int failedLoginRateLimit() {
    return failedLoginRateLimit.getAsInt();
  }

  /** The server stops: the log no longer warns of authenticators that leave. */
  public void end() {
    ending = true;
  }

  @Override
  public Registration register(Authenticator authenticator) {
    AuthenticatorSlot slot = slotOf(authenticator);
    hasNewcomer.set(hasDecided);
    return () -> {
      if (!slot.leave(authenticator, ending)) {
        slots.remove(slot);
      }
      changed(); // after that, or a verdict could be found by it once more
    };
  }

  /**
   * The slot that the authenticator left before, or a new one in place of replaceable ones. One
   * that is not required ends no wait, since a starting plugin may be about to register a required
   * one.
   */
  private AuthenticatorSlot slotOf(Authenticator authenticator) {
    synchronized (slots) {
      boolean required = authenticator.required();
      for (AuthenticatorSlot slot : slots) {
        if (slot.awaits(authenticator)
            && (slot.isExchangedFor(authenticator) || (required && !isOvertaken(slot)))) {
          slot.take(authenticator);
          giveUp(other -> other.stoodFor(authenticator));
          return slot;
        }
      }
      AuthenticatorSlot slot = new AuthenticatorSlot(authenticator, numbers++);
      insert(slot);
      changed();
      if (required) {
        boolean closes = slot.isGuard() || !slot.admitsAnonymous();
        giveUp(other -> (closes && other.isReplaceable()) || other.stoodFor(authenticator));
      }
      return slot;
    }
  }

  /**
   * A plugin's authenticators of equal order are asked as it registers them, also after a reload.
   */
  private boolean isOvertaken(AuthenticatorSlot slot) {
    return slotsOf(slot.owner())
        .anyMatch(
            other -> !other.isVacant() && other.order() == slot.order() && other.isAfter(slot));
  }

  private void insert(AuthenticatorSlot slot) {
    long before = slots.stream().filter(slot::isAfter).count();
    slots.add((int) before, slot);
  }

  /**
   * Whether an authenticator has come since the last call that earlier clients were not shown to.
   */
  public boolean takeNewcomer() {
    return hasNewcomer.getAndSet(false);
  }

  private void giveUp(Predicate<AuthenticatorSlot> which) {
    for (AuthenticatorSlot slot : slots) {
      if (which.test(slot)) {
        slots.remove(slot);
        slot.giveUp();
      }
    }
  }

  private Stream<AuthenticatorSlot> slotsOf(String owner) {
    return slots.stream().filter(slot -> slot.isOf(owner));
  }

  @Override
  public Set<String> requiredOwners() {
    Set<String> owners = new LinkedHashSet<>();
    for (AuthenticatorSlot slot : slots) {
      if (slot.required()) {
        owners.add(slot.owner());
      }
    }
    return owners;
  }

  @Override
  public Set<String> absent() {
    return slots.stream()
        .filter(AuthenticatorSlot::isVacant)
        .map(AuthenticatorSlot::owner)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  @Override
  public Map<String, Duration> absences() {
    return slots.stream()
        .filter(AuthenticatorSlot::isVacant)
        .collect(
            Collectors.toMap(
                AuthenticatorSlot::owner, AuthenticatorSlot::vacantFor, (first, second) -> first));
  }

  @Override
  public void expect(String owner) {
    synchronized (slots) {
      if (slotsOf(owner).allMatch(slot -> slot.is(Purpose.DEMANDED))) {
        insert(new AuthenticatorSlot(owner, Purpose.EXPECTED, numbers++));
        changed();
      }
    }
  }

  @Override
  public void hold(String owner) {
    synchronized (slots) {
      if (slotsOf(owner).noneMatch(slot -> slot.is(Purpose.DEMANDED))) {
        insert(new AuthenticatorSlot(owner, Purpose.DEMANDED, numbers++));
        changed();
      }
    }
  }

  @Override
  public void release(String owner) {
    synchronized (slots) {
      giveUp(slot -> slot.isOf(owner) && slot.is(Purpose.DEMANDED));
    }
  }

  @Override
  public void unloaded(List<String> plugins) {
    if (!plugins.equals(unloaded)) {
      unloaded = plugins;
      changed();
    }
  }

  @Override
  public void shut(String owner) {
    slotsOf(owner).forEach(AuthenticatorSlot::shut);
  }

  @Override
  public void replaceable(String owner) {
    synchronized (slots) {
      giveUp(slot -> slot.isOf(owner) && slot.is(Purpose.EXPECTED));
      slotsOf(owner)
          .filter(slot -> slot.is(Purpose.REGISTERED))
          .forEach(AuthenticatorSlot::replaceable);
    }
  }

  @Override
  public void free(String owner) {
    synchronized (slots) {
      giveUp(slot -> slot.isVacant() && slot.isOf(owner) && !slot.is(Purpose.DEMANDED));
    }
  }

  /** Has clients that are being authenticated judged again, because the rules changed. */
  public void changed() {
    changes.incrementAndGet();
  }

  /** Has clients that are about to join an account judged again, because it changed. */
  public void changed(String account) {
    changedAccounts.put(account, accountChanges.incrementAndGet());
  }

  /** Sets who carries {@link #reauthenticate} out on the connections. */
  public void reauthenticateWith(Consumer<Predicate<AuthRequest>> connections) {
    reauthentication = connections;
  }

  @Override
  public void reauthenticate(Predicate<AuthRequest> which) {
    changed();
    reauthentication.accept(which);
  }

  private boolean isStale(AuthDecision verdict, long asked, long askedAccounts) {
    return changes.get() != asked
        || (verdict instanceof AuthDecision.Admit admit
            && changedAccounts.getOrDefault(admit.grant().account(), 0L) > askedAccounts);
  }

  /** True if clients need credentials. */
  public boolean required() {
    return !unloaded.isEmpty() || anySlot(AuthenticatorSlot::required);
  }

  /** True if a client needs credentials; its listener may have rules of its own. */
  public boolean required(PeerInfo peer) {
    return overrides(peer).isPresent() || required();
  }

  private static Optional<EndpointAccess> access(PeerInfo peer) {
    return peer.endpoint().flatMap(Endpoint::access);
  }

  static Optional<EndpointAccess> overrides(PeerInfo peer) {
    return access(peer).filter(EndpointAccess::overrides);
  }

  /** The timeout of authentication, if the listener or an authenticator sets one. */
  public Optional<Duration> timeout(PeerInfo peer) {
    Optional<Duration> timeout = access(peer).flatMap(EndpointAccess::timeout);
    for (AuthenticatorSlot slot : slots) {
      timeout = timeout.or(slot::timeout);
    }
    return timeout;
  }

  /** True if a client without credentials may be admitted although they are asked for. */
  public boolean admitsAnonymous(PeerInfo peer) {
    return overrides(peer)
        .map(own -> !own.noAuthUser().isEmpty())
        .orElseGet(() -> anySlot(this::takesAnonymous));
  }

  @Override
  public boolean admitsAnonymous() {
    return !required() || anySlot(this::takesAnonymous);
  }

  private boolean takesAnonymous(AuthenticatorSlot slot) {
    return slot.admitsAnonymous()
        && (!slot.is(Origin.CONFIGURED_USERS)
            || (unloaded.isEmpty() && !anySlot(AuthenticatorSlot::isGuard))
            || hasNoAuthUser.getAsBoolean());
  }

  /** The authenticators in the order in which they are asked. */
  public List<LoginChain.Entry> chain() {
    List<LoginChain.Entry> entries = new ArrayList<>();
    Set<String> away = new HashSet<>();
    for (AuthenticatorSlot slot : slots) {
      if (!slot.isVacant() || away.add(slot.owner())) {
        entries.add(slot.describe());
      }
    }
    for (String plugin : unloaded) {
      entries.add(
          new LoginChain.Entry(plugin, OptionalInt.empty(), false, LoginChain.State.UNLOADED, ""));
    }
    return entries;
  }

  /** The longest CONNECT that an authenticator asks for, 0 if none does. */
  public int maxConnectLine() {
    int max = 0;
    for (AuthenticatorSlot slot : slots) {
      max = Math.max(max, slot.maxConnectLine());
    }
    return max;
  }

  /** True if a user name has no meaning for a client, and may be the token in the wrong field. */
  public boolean hasSharedToken(PeerInfo peer) {
    return overrides(peer)
        .map(own -> !own.token().isEmpty())
        .orElseGet(() -> anySlot(AuthenticatorSlot::hasSharedToken));
  }

  /** True if INFO needs a nonce. */
  public boolean challenges() {
    return anySlot(AuthenticatorSlot::challenges);
  }

  /** Admits or denies a client, again if the rules changed meanwhile; calls back on its loop. */
  public void decide(AuthRequest request, IoLoop loop, Consumer<AuthDecision> then) {
    hasDecided = true;
    decide(request, loop, then, 1);
  }

  private void decide(AuthRequest request, IoLoop loop, Consumer<AuthDecision> then, int attempt) {
    long asked = changes.get();
    long askedAccounts = accountChanges.get();
    boolean throttled = attempt == 1 && isThrottled(request);
    (throttled ? throttle.decide(request, loop, this::login) : login(request))
        .whenComplete(
            (verdict, failure) -> {
              Runnable telling =
                  () -> {
                    if (verdict == AuthenticatorSlot.ABANDONED
                        || !isStale(verdict, asked, askedAccounts)) {
                      then.accept(verdict);
                    } else if (attempt < MOST_ATTEMPTS) {
                      decide(request, loop, then, attempt + 1);
                    } else {
                      then.accept(
                          new AuthDecision.Deny(
                              "the rules do not cease to change", Refusal.UNAVAILABLE));
                    }
                  };
              if (loop.inLoop()) {
                telling.run();
              } else {
                loop.execute(telling);
              }
            });
  }

  /** Names the plugins that may have held up a login which has timed out after its CONNECT. */
  public void reportTimeout(String client) {
    slots.forEach(slot -> slot.reportTimeout(client));
  }

  private boolean isThrottled(AuthRequest request) {
    return failedLoginRateLimit() > 0
        && request.connectionType() != ConnectionType.IN_PROCESS
        && required(request.peer());
  }

  /** Checks a connected client again. The stage completes on any thread and never fails. */
  public CompletionStage<AuthDecision> decide(AuthRequest request) {
    return judge(request, false, () -> false);
  }

  private CompletionStage<AuthDecision> login(AuthRequest request) {
    long began = System.nanoTime();
    return judge(
        request,
        true,
        () ->
            Duration.ofNanos(System.nanoTime() - began).minus(SLACK).compareTo(request.patience())
                > 0);
  }

  private CompletionStage<AuthDecision> judge(
      AuthRequest request, boolean isNew, BooleanSupplier timedOut) {
    return new Login(slots, unloaded, request, isNew, timedOut)
        .verdict()
        .thenApply(
            verdict -> {
              shadowedUsers.check(slots, request, verdict);
              return namePostQuantumKey(request, verdict.decision());
            });
  }

  private static AuthDecision namePostQuantumKey(AuthRequest request, AuthDecision verdict) {
    if (!(verdict instanceof AuthDecision.Deny deny)) {
      return verdict;
    }
    return PublicNkey.postQuantumProblem(request.credentials().nkey())
        .map(
            problem ->
                new AuthDecision.Deny(problem, deny.cause(), deny.account(), deny.explanation()))
        .orElse(deny);
  }

  /** Runs ten times for each client, and a stream is slow until it is compiled. */
  private boolean anySlot(Predicate<AuthenticatorSlot> test) {
    for (AuthenticatorSlot slot : slots) {
      if (test.test(slot)) {
        return true;
      }
    }
    return false;
  }
}
