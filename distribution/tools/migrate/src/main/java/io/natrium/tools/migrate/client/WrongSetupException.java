package io.natrium.tools.migrate.client;

/** The command line names sides with which no later attempt can succeed either. */
public final class WrongSetupException extends MigrationException {
  private static final long serialVersionUID = 1L;

  public WrongSetupException(String reason) {
    super(reason);
  }
}
