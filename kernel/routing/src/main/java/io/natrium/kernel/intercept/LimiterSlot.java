package io.natrium.kernel.intercept;

import io.natrium.kernel.account.PublishHooks;
import io.natrium.spi.intercept.LimiterSpec;
import io.natrium.spi.intercept.PublishLimiter;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A limiter that fails closed. It stays among the limiters while its plugin is out of service, and
 * answers in its stead. Thread: any; never blocks.
 */
public final class LimiterSlot implements InterceptorSlot, PublishLimiter {

  /** The verdict on a message that the limiter could not judge; equal by identity. */
  public static final Verdict UNAVAILABLE = Verdict.refuse("its limits cannot be checked");

  private static final Verdict WAIT = Verdict.askAgainAfter(Duration.ofMillis(20));

  /** A slot only moves forward through these. */
  private enum State {
    TAKEN,
    /** Messages wait until the deadline. */
    VACANT,
    /** Messages are refused. */
    SHUT,
    /** It has left the limiters; who still asks it must look for a successor. */
    CLOSED
  }

  private final PublishHooks hooks;
  private final String owner;
  private final LimiterSpec spec;
  private final PublishLimiter limiter;
  private final AtomicReference<State> state = new AtomicReference<>(State.TAKEN);
  private volatile long leftAt;

  private LimiterSlot(PublishHooks hooks, String owner, LimiterSpec spec, PublishLimiter limiter) {
    this.hooks = hooks;
    this.owner = owner;
    this.spec = spec;
    this.limiter = limiter;
  }

  /**
   * Adds a limiter, which succeeds one that its owner left on the same terms.
   *
   * @param limiter answers {@link #UNAVAILABLE} when it cannot judge
   */
  public static LimiterSlot take(
      PublishHooks hooks, String owner, LimiterSpec spec, PublishLimiter limiter) {
    LimiterSlot slot = new LimiterSlot(hooks, owner, spec, limiter);
    hooks.limit(slot);
    leftBy(hooks, owner).stream()
        .filter(former -> former.spec.equals(spec))
        .findFirst()
        .ifPresent(LimiterSlot::close);
    return slot;
  }

  /** The slots whose limiters are away. */
  static List<LimiterSlot> left(PublishHooks hooks) {
    return hooks.limiters().stream()
        .filter(LimiterSlot.class::isInstance)
        .map(LimiterSlot.class::cast)
        .filter(slot -> slot.state.get() != State.TAKEN)
        .toList();
  }

  static List<LimiterSlot> leftBy(PublishHooks hooks, String owner) {
    return left(hooks).stream().filter(slot -> slot.owner.equals(owner)).toList();
  }

  String owner() {
    return owner;
  }

  /** Whether its terms include the clients of an account. */
  public boolean covers(String account, boolean isSystem) {
    return spec.accounts().contains(account)
        || (!isSystem && spec.accounts().contains(LimiterSpec.EACH_ACCOUNT));
  }

  @Override
  public boolean limits(Client client) {
    return state.get() != State.TAKEN || limiter.limits(client);
  }

  @Override
  public Verdict admit(Client client, Message message) {
    Verdict verdict = state.get() == State.TAKEN ? limiter.admit(client, message) : UNAVAILABLE;
    if (verdict != UNAVAILABLE) {
      return verdict;
    }
    return switch (state.get()) { // it may have left while it was asked
      case TAKEN, SHUT -> UNAVAILABLE;
      case VACANT ->
          System.nanoTime() - leftAt < TimeUnit.NANOSECONDS.convert(spec.deadline())
              ? WAIT
              : UNAVAILABLE;
      case CLOSED -> WAIT;
    };
  }

  @Override
  public void leave() {
    leftAt = System.nanoTime();
    state.compareAndSet(State.TAKEN, State.VACANT);
  }

  /** Ends the wait for a limiter that is away; false if that was done before. */
  boolean shut() {
    return state.compareAndSet(State.VACANT, State.SHUT);
  }

  @Override
  public void close() {
    hooks.remove(this);
    state.set(State.CLOSED);
  }
}
