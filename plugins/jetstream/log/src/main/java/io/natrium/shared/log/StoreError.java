package io.natrium.shared.log;

import java.io.Serial;

/**
 * Something unexpected has happened while a store was changed, so the state in memory may differ
 * from the log. It is an error and not an exception, so that it passes every handler up to the
 * shard, which stops.
 */
public class StoreError extends Error {

  @Serial private static final long serialVersionUID = 1L;

  /**
   * Makes the error.
   *
   * @param action what could not be done, such as {@code commit}
   */
  public StoreError(String action, Throwable cause) {
    super("cannot " + action + ": " + FailureText.of(cause), cause);
  }

  /** An invariant of the log does not hold. Writing on could destroy stored messages. */
  public static StoreError violation(String what) {
    return new StoreError("trust the state of the log", new IllegalStateException(what));
  }

  /** The cause itself if it is a store error, which knows better what has failed. */
  public static StoreError of(String action, Throwable cause) {
    return cause instanceof StoreError known ? known : new StoreError(action, cause);
  }
}
