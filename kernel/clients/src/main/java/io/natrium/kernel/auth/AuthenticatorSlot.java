package io.natrium.kernel.auth;

import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.Refusal;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The place of an authenticator. It stays while a required authenticator is away, as during a
 * reload: clients wait for its return, or are denied if it will not return by itself. Holds nothing
 * of an authenticator that left. Thread: any. Fails closed.
 */
@SuppressWarnings("UndefinedEquals") // a CompletableFuture is equal to itself alone
final class AuthenticatorSlot implements Authenticator {

  private static final Logger LOG = LoggerFactory.getLogger(AuthenticatorSlot.class);
  private static final int MOST_OPEN = 65_536;

  /** Bounds memory only; clients have shorter timeouts. */
  private static final long LONGEST_SECONDS = 60;

  private static final AuthDecision UNANSWERED =
      new AuthDecision.Deny("the authenticator did not answer", Refusal.UNAVAILABLE);

  /** The verdict on a client for which the authenticator has thrown. */
  static final AuthDecision.Deny FAILED = new AuthDecision.Deny("the authenticator failed");

  /** The final verdict on a client that timed out while the authenticator was away. */
  static final AuthDecision ABANDONED =
      new AuthDecision.Deny("the authenticator was away for too long", Refusal.UNAVAILABLE);

  /** Why a slot exists. */
  enum Purpose {
    /** An authenticator has registered. */
    REGISTERED,
    /** Clients wait for an authenticator that has yet to register. */
    EXPECTED,
    /** New clients wait for a plugin of {@code required_plugins}, which may be of any kind. */
    DEMANDED
  }

  private final String owner;
  private final Origin origin;
  private final int order;
  private final long number;
  private final Purpose purpose;

  /** By their verdicts, which are cheap to hash. */
  private final Map<CompletableFuture<AuthDecision>, Question> open = new ConcurrentHashMap<>();

  private volatile Authenticator occupant;
  private volatile Optional<Duration> lastTimeout = Optional.empty();
  private volatile boolean lastChallenges;
  private volatile Object lastRun;
  private volatile int lastMaxConnectLine;
  private volatile long vacantSince = System.nanoTime();
  private volatile boolean shut;
  private volatile boolean replaceable;
  private volatile boolean givenUp;

  /** A client that waits for its verdict, and the verdict if nobody is there to ask. */
  private record Question(
      Function<Authenticator, CompletionStage<AuthDecision>> asking,
      AuthDecision withoutAnswer,
      BooleanSupplier timedOut,
      CompletableFuture<AuthDecision> verdict) {}

  /** Makes the slot of an authenticator. Numbers order one owner's slots of equal order. */
  AuthenticatorSlot(Authenticator occupant, long number) {
    this.owner = ownerOf(occupant);
    this.order = occupant.order();
    this.number = number;
    this.purpose = Purpose.REGISTERED;
    this.origin =
        occupant instanceof OwnedAuthenticator owned ? owned.origin() : Origin.THIRD_PARTY;
    this.occupant = occupant;
  }

  /** Makes a slot that only holds clients back, before all others. */
  AuthenticatorSlot(String owner, Purpose purpose, long number) {
    this.owner = owner;
    this.order = Integer.MIN_VALUE;
    this.number = number;
    this.purpose = purpose;
    this.origin = Origin.THIRD_PARTY;
  }

  private static String ownerOf(Authenticator authenticator) {
    return authenticator instanceof OwnedAuthenticator owned
        ? owned.owner()
        : authenticator.getClass().getName();
  }

  /** True if the authenticator that now returns left this slot. */
  boolean awaits(Authenticator authenticator) {
    return isVacant()
        && purpose == Purpose.REGISTERED
        && owner.equals(ownerOf(authenticator))
        && order == authenticator.order();
  }

  /** True if a running plugin puts this authenticator in the place of the one that has left. */
  boolean isExchangedFor(Authenticator authenticator) {
    return runOf(authenticator).equals(lastRun);
  }

  private static Object runOf(Authenticator authenticator) {
    return authenticator instanceof OwnedAuthenticator owned ? owned.run() : ownerOf(authenticator);
  }

  /** True if this slot only kept clients waiting for the authenticator that now comes. */
  boolean stoodFor(Authenticator authenticator) {
    return purpose == Purpose.EXPECTED && owner.equals(ownerOf(authenticator));
  }

  boolean is(Purpose which) {
    return purpose == which;
  }

  boolean is(Origin whose) {
    return origin == whose;
  }

  /** True while a plugin other than that of the configuration's users requires credentials. */
  boolean isGuard() {
    return origin != Origin.CONFIGURED_USERS && required();
  }

  LoginChain.Entry describe() {
    return new LoginChain.Entry(
        owner,
        purpose == Purpose.REGISTERED ? OptionalInt.of(order) : OptionalInt.empty(),
        origin == Origin.CONFIGURED_USERS,
        isVacant() ? LoginChain.State.AWAY : LoginChain.State.of(required()),
        occupant instanceof OwnedAuthenticator owned ? owned.fault() : "");
  }

  boolean isVacant() {
    return occupant == null;
  }

  /** Warns if logins wait for an authenticator that is there; one that is away has been logged. */
  void reportTimeout(String client) {
    if (!isVacant() && !open.isEmpty()) {
      LOG.warn(
          "{} - Authentication Timeout, while logins wait for the verdict of plugin {}",
          client,
          owner);
    }
  }

  Duration vacantFor() {
    return Duration.ofNanos(System.nanoTime() - vacantSince);
  }

  /** True if another authenticator may take the place of the one that left. */
  boolean isReplaceable() {
    return isVacant() && replaceable;
  }

  boolean isOf(String someone) {
    return owner.equals(someone);
  }

  String owner() {
    return owner;
  }

  boolean isAfter(AuthenticatorSlot other) {
    if (order != other.order) {
      return order > other.order;
    }
    if (is(Origin.CONFIGURED_USERS) != other.is(Origin.CONFIGURED_USERS)) {
      return is(Origin.CONFIGURED_USERS);
    }
    return isOf(other.owner) ? number > other.number : owner.compareTo(other.owner) > 0;
  }

  /** Takes an authenticator and asks it about all waiting clients. */
  void take(Authenticator authenticator) {
    dropTimedOut();
    occupant = authenticator;
    shut = false;
    replaceable = false;
    open.values().forEach(this::put);
  }

  /** Checking all who tried during an outage would make those time out who try after it. */
  private void dropTimedOut() {
    for (Question question : open.values()) {
      if (question.timedOut.getAsBoolean()) {
        question.verdict.complete(ABANDONED);
      }
    }
  }

  /** Denies waiting clients, and those that come, until an authenticator takes the slot. */
  void shut() {
    if (isVacant() && !shut) {
      shut = true;
      LOG.error(
          "Nobody is let in until plugin {}, which {}, is back",
          owner,
          purpose == Purpose.DEMANDED ? "is in required_plugins" : "checks peers");
      open.values().forEach(this::put);
    }
  }

  void replaceable() {
    replaceable = true;
  }

  /**
   * The authenticator leaves; true if its slot has to stay. The log warns unless that is expected.
   */
  boolean leave(Authenticator authenticator, boolean expectedly) {
    if (occupant != authenticator) {
      return true;
    }
    boolean kept = authenticator.required();
    lastTimeout = authenticator.timeout();
    lastChallenges = authenticator.challenges();
    lastRun = runOf(authenticator);
    lastMaxConnectLine = authenticator.maxConnectLine();
    vacantSince = System.nanoTime();
    occupant = null;
    if (!kept) {
      giveUp();
    } else if (!expectedly) {
      LOG.warn("The authenticator of plugin {} is away; peers wait for it", owner);
    }
    return kept;
  }

  /** Lets the other authenticators decide on waiting clients. */
  void giveUp() {
    givenUp = true;
    dropTimedOut();
    open.values().forEach(question -> question.verdict.complete(question.withoutAnswer));
  }

  @Override
  public int order() {
    return order;
  }

  @Override
  public boolean required() {
    Authenticator asked = occupant;
    return asked == null ? !givenUp : asked.required();
  }

  @Override
  public Optional<Duration> timeout() {
    Authenticator asked = occupant;
    return asked == null ? lastTimeout : asked.timeout();
  }

  @Override
  public boolean admitsAnonymous() {
    Authenticator asked = occupant;
    return asked != null && asked.admitsAnonymous();
  }

  @Override
  public boolean hasSharedToken() {
    Authenticator asked = occupant;
    return asked != null && asked.hasSharedToken();
  }

  @Override
  public boolean challenges() {
    Authenticator asked = occupant;
    return asked == null ? lastChallenges : asked.challenges();
  }

  @Override
  public int maxConnectLine() {
    Authenticator asked = occupant;
    return asked == null ? lastMaxConnectLine : asked.maxConnectLine();
  }

  @Override
  public CompletionStage<AuthDecision> decide(AuthRequest request) {
    return decide(request, () -> false);
  }

  CompletionStage<AuthDecision> decide(AuthRequest request, BooleanSupplier timedOut) {
    return ask(
        authenticator -> authenticator.decide(request), new AuthDecision.Abstain(), timedOut);
  }

  @Override
  public CompletionStage<AuthDecision> review(AuthRequest request, AuthDecision verdict) {
    return review(request, verdict, () -> false);
  }

  CompletionStage<AuthDecision> review(
      AuthRequest request, AuthDecision verdict, BooleanSupplier timedOut) {
    return ask(authenticator -> authenticator.review(request, verdict), verdict, timedOut);
  }

  private CompletionStage<AuthDecision> ask(
      Function<Authenticator, CompletionStage<AuthDecision>> asking,
      AuthDecision withoutAnswer,
      BooleanSupplier timedOut) {
    if (open.size() >= MOST_OPEN) {
      return CompletableFuture.completedFuture(
          new AuthDecision.Deny("too many peers wait for a verdict", Refusal.UNAVAILABLE));
    }
    Question question = new Question(asking, withoutAnswer, timedOut, new CompletableFuture<>());
    open.put(question.verdict, question);
    put(question);
    if (question.verdict.isDone()) {
      open.remove(question.verdict);
    } else {
      question.verdict.whenComplete((decision, failure) -> open.remove(question.verdict));
      question.verdict.completeOnTimeout(UNANSWERED, LONGEST_SECONDS, TimeUnit.SECONDS);
    }
    return question.verdict;
  }

  private void put(Question question) {
    Authenticator asked = occupant;
    if (asked == null) {
      if (givenUp) {
        question.verdict.complete(question.withoutAnswer);
      } else if (shut) {
        question.verdict.complete(
            new AuthDecision.Deny(
                (purpose == Purpose.DEMANDED
                        ? "the required plugin "
                        : "the authenticator of plugin ")
                    + owner
                    + " is out of service",
                Refusal.UNAVAILABLE));
      }
      return; // otherwise asked when the slot is taken
    }
    CompletionStage<AuthDecision> stage;
    try {
      stage = question.asking.apply(asked);
    } catch (RuntimeException | Error failure) { // code of a plugin: whatever comes refuses
      stage = CompletableFuture.failedFuture(failure);
    }
    if (stage == null) {
      question.verdict.complete(refuse(null));
      return;
    }
    stage.whenComplete(
        (decision, failure) -> {
          if (occupant == asked) {
            question.verdict.complete(decision == null ? refuse(failure) : decision);
          } // otherwise it left while it was asked, and who comes in its place decides
        });
  }

  private AuthDecision refuse(Throwable failure) {
    LOG.error("The authenticator of plugin {} gave no verdict", owner, failure);
    // Any other exception may be how a plugin refuses a wrong password, so it counts as one.
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof RejectedExecutionException || Linkage.errorIn(failure).isPresent()
        ? new AuthDecision.Deny(FAILED.reason(), Refusal.UNAVAILABLE)
        : FAILED;
  }
}
