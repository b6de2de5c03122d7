package io.natrium.shared.log.task;

/** The states of something, as an enum that lists its legal transitions. */
public interface Lifecycle<S extends Lifecycle<S>> {

  boolean canBecome(S next);

  /**
   * Returns the next state.
   *
   * @throws IllegalStateException if it cannot follow this one
   */
  default S to(S next) {
    if (!canBecome(next)) {
      throw new IllegalStateException(
          getClass().getName() + " cannot go from " + this + " to " + next);
    }
    return next;
  }
}
