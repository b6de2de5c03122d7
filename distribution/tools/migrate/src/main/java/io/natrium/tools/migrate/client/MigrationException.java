package io.natrium.tools.migrate.client;

import java.util.Objects;

/** Why a step has failed, in words for the operator. It never contains a credential. */
public class MigrationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MigrationException(String reason) {
    super(reason);
  }

  public MigrationException(String reason, Throwable cause) {
    super(reason, cause);
  }

  /** Keeps the thread interrupted, so that its next wait ends too. */
  public static MigrationException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new MigrationException("interrupted", cause);
  }

  /** Whether a server or an account is full. */
  public boolean lacksRoom() {
    return getCause() instanceof MigrationException cause && cause.lacksRoom();
  }

  public String reason() {
    return Objects.requireNonNull(getMessage());
  }
}
