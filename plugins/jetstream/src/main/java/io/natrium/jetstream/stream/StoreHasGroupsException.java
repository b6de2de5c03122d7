package io.natrium.jetstream.stream;

import java.io.IOException;

/** A store has Raft groups, and was opened without the means to read them. */
public final class StoreHasGroupsException extends IOException {
  private static final long serialVersionUID = 1L;

  StoreHasGroupsException() {
    super("The store belongs to a member of a cluster");
  }

  public static boolean isCauseOf(Throwable failure) {
    return failure != null
        && (failure instanceof StoreHasGroupsException || isCauseOf(failure.getCause()));
  }
}
