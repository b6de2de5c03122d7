package io.natrium.kernel.auth;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tells a plugin that lacks a class or a method from one that refuses a login by throwing. Pure.
 */
public final class Linkage {

  private static final int MAX_CAUSES = 100;

  private Linkage() {}

  /** The linkage error among a failure and its causes. */
  public static Optional<LinkageError> errorIn(@Nullable Throwable failure) {
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
      if (cause instanceof LinkageError error) {
        return Optional.of(error);
      }
    }
    return Optional.empty();
  }
}
