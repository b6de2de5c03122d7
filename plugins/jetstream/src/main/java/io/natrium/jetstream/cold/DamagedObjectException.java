package io.natrium.jetstream.cold;

import java.io.IOException;

/** An archive has answered, and an object is missing or damaged there. */
public final class DamagedObjectException extends IOException {
  private static final long serialVersionUID = 1;

  DamagedObjectException(String message) {
    super(message);
  }
}
