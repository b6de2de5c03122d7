package io.natrium.tools.migrate.client;

/** A failure that may pass, such as a lost connection. The request may have taken effect. */
public class UnavailableException extends MigrationException {
  private static final long serialVersionUID = 1L;

  public UnavailableException(String reason) {
    super(reason);
  }
}
