package io.natrium.shared.log.chunk;

import java.io.IOException;

/** Bytes of a chunk are proved to be damaged. A failed read is another {@link IOException}. */
public final class CorruptChunkException extends IOException {
  private static final long serialVersionUID = 1;

  CorruptChunkException(String message) {
    super(message);
  }

  CorruptChunkException(String message, Throwable cause) {
    super(message, cause);
  }
}
