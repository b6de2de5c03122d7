package io.natrium.kernel.plugin.execution;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;

/** Whether the authenticators of one build of a plugin can check logins. Thread: any. */
@NullMarked
public final class LoginRecord {

  /** A build only moves down this list. */
  private enum State {
    UNTRIED,
    /** It has lacked a class or a method, and has given no verdict. */
    BROKEN,
    /** It has admitted, denied or abstained, whatever it lacks for other logins. */
    PROVEN
  }

  private final AtomicReference<State> state = new AtomicReference<>(State.UNTRIED);
  private final CompletableFuture<Void> broken = new CompletableFuture<>();
  private volatile String fault = "";

  /** Notes a verdict. */
  public void decided() {
    state.set(State.PROVEN);
  }

  /** Notes a login that the build could not check. */
  public void failed(LinkageError error) {
    if (fault.isEmpty()) { // later errors only say that a class has failed to initialize
      fault = "its authenticator cannot check a login: " + Failures.describe(error);
    }
    if (state.compareAndSet(State.UNTRIED, State.BROKEN)) {
      broken.complete(null);
    }
  }

  /** What the first linkage error was; empty if there was none. */
  public String fault() {
    return fault;
  }

  /** Whether it has had a linkage error, and has given no verdict. */
  public boolean isBroken() {
    return state.get() == State.BROKEN;
  }

  /** Whether it has given a verdict. */
  public boolean isProven() {
    return state.get() == State.PROVEN;
  }

  /** Runs an action, which must not block, if the build turns out to be broken. */
  public void whenBroken(Runnable action) {
    broken.thenRun(action);
  }
}
