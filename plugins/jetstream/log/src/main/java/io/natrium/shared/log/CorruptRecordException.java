package io.natrium.shared.log;

import java.io.IOException;
import java.io.Serial;

/**
 * A record is proved to be damaged: the disk has returned its bytes twice without an error, and
 * they were wrong both times. Every other {@link IOException} of a read says nothing about the
 * record, and the read may succeed later.
 */
public final class CorruptRecordException extends IOException {

  @Serial private static final long serialVersionUID = 1L;

  public CorruptRecordException(String message) {
    super(message);
  }

  public CorruptRecordException(String message, Throwable cause) {
    super(message, cause);
  }
}
