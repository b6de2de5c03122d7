package io.natrium.s3;

import java.io.IOException;
import java.nio.file.FileSystemException;

/** A failure whose message is fit for logs and clients: it has no address, path or credential. */
final class Refusal extends IOException {
  private static final long serialVersionUID = 1;

  Refusal(String message) {
    super(message);
  }

  /** Of any other failure it tells only the kind. */
  static String describe(Throwable failure) {
    Throwable cause = failure;
    while (!(cause instanceof IOException) && cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof Refusal) {
      return String.valueOf(cause.getMessage());
    }
    return cause instanceof FileSystemException files && files.getReason() != null
        ? files.getReason()
        : cause.getClass().getSimpleName();
  }
}
