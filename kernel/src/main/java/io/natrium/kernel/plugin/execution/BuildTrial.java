package io.natrium.kernel.plugin.execution;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;

/**
 * The outcome of the first calls into a plugin after an update. The JVM links lazily, so a build
 * that has started may still lack a class or a method. Thread: any.
 */
@NullMarked
public final class BuildTrial {

  /** A trial only moves down this list. */
  private enum State {
    UNTRIED,
    /** A call had a linkage error, and none has succeeded. */
    BROKEN,
    /** A call has succeeded, whatever others lack. */
    PROVEN
  }

  private final AtomicReference<State> state = new AtomicReference<>(State.UNTRIED);
  private final String updated;
  private final Runnable onBroken;
  private volatile String fault = "";

  /**
   * Begins one.
   *
   * @param updated the ID of the plugin whose update is on trial: this one, or a dependency
   * @param onBroken must not block
   */
  public BuildTrial(String updated, Runnable onBroken) {
    this.updated = updated;
    this.onBroken = onBroken;
  }

  public String updated() {
    return updated;
  }

  /** Notes a call that has succeeded. */
  public void passed() {
    state.set(State.PROVEN);
  }

  /** Notes a call with a linkage error. */
  public void failed(String why) {
    if (fault.isEmpty()) { // later errors only say that a class has failed to initialize
      fault = why;
    }
    if (state.compareAndSet(State.UNTRIED, State.BROKEN)) {
      onBroken.run();
    }
  }

  /** What the first linkage error was; empty if there was none. */
  public String fault() {
    return fault;
  }

  public boolean isBroken() {
    return state.get() == State.BROKEN;
  }

  public boolean isProven() {
    return state.get() == State.PROVEN;
  }
}
