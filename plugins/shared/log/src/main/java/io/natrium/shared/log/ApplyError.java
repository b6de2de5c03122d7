package io.natrium.shared.log;

import java.io.Serial;

/**
 * A stored record could not be put into effect, so the state in memory no longer matches the log.
 * It is an error and not an exception, so that it passes every handler up to the shard, which
 * stops.
 */
public final class ApplyError extends Error {

  @Serial private static final long serialVersionUID = 1L;

  /**
   * Makes the error.
   *
   * @param what names the record
   */
  public ApplyError(String what, RuntimeException cause) {
    super("cannot apply " + what + ": " + cause, cause);
  }
}
