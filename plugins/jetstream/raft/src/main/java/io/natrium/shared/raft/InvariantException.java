package io.natrium.shared.raft;

import org.jspecify.annotations.NullMarked;

/** A member is in a state that Raft rules out. {@link GroupHost} stops that member. */
@NullMarked
final class InvariantException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  InvariantException(String violation) {
    super(violation);
  }
}
