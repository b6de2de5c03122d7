package io.natrium.shared.log;

import java.io.Serial;

/** A stored record could not be put into effect. */
public final class ApplyError extends StoreError {

  @Serial private static final long serialVersionUID = 1L;

  /**
   * Makes the error.
   *
   * @param what names the record
   */
  public ApplyError(String what, RuntimeException cause) {
    super("apply " + what, cause);
  }
}
