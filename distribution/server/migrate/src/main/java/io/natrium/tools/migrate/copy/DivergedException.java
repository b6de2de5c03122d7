package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.client.MigrationException;

/** A copy cannot be brought up to date, and has to be made again. */
final class DivergedException extends MigrationException {
  private static final long serialVersionUID = 1L;

  DivergedException(String stream, String reason) {
    super(stream + ": " + reason);
  }
}
