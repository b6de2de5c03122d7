package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.client.MigrationException;
import java.time.Instant;

/** A copy cannot be brought up to date, and has to be made again. */
final class DivergedException extends MigrationException {
  private static final long serialVersionUID = 1L;

  private final Divergence.Kind kind;
  private final String difference;

  DivergedException(String stream, Divergence.Kind kind, String difference) {
    super(stream + ": " + difference);
    this.kind = kind;
    this.difference = difference;
  }

  /** Fails unless the origin's stream is the one that was copied up to a sequence. */
  static void requireSame(StreamInfo origin, String created, long last) {
    int age = Instant.parse(origin.created()).compareTo(Instant.parse(created));
    if (age > 0) {
      throw new DivergedException(
          origin.name(), Divergence.Kind.REPLACED, "it was created again at the origin");
    }
    if (age < 0) {
      throw new DivergedException(
          origin.name(), Divergence.Kind.OLDER, "the origin has an older stream of this name");
    }
    if (origin.last() < last) {
      throw new DivergedException(
          origin.name(),
          Divergence.Kind.OLDER,
          "the origin has lost its last messages, " + (origin.last() + 1) + " to " + last);
    }
  }

  Divergence divergence() {
    return new Divergence(kind, difference);
  }
}
