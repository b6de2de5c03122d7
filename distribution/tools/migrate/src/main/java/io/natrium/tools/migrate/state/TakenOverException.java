package io.natrium.tools.migrate.state;

import io.natrium.tools.migrate.client.MigrationException;

/** Another run of the command has changed a record, so this one must touch nothing more. */
public final class TakenOverException extends MigrationException {
  private static final long serialVersionUID = 1L;

  TakenOverException(String stream) {
    super(
        stream.equals(Heartbeat.KEY)
            ? "another run of the command has changed " + Ledger.STREAM
            : "another run of the command has taken over stream " + stream);
  }
}
