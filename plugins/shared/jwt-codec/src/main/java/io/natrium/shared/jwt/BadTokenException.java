package io.natrium.shared.jwt;

import java.io.IOException;
import java.io.Serial;
import java.util.Locale;
import java.util.concurrent.CompletionException;

/** A token that is malformed or not signed by its issuer. The message fits after "error: ". */
public final class BadTokenException extends Exception {

  @Serial private static final long serialVersionUID = 1;

  public BadTokenException(String message) {
    super(message);
  }

  /** A reason for the log. It may quote a token, whose author shall not write lines there. */
  public static String inOneLine(String reason) {
    return reason.replaceAll("\\p{Cntrl}", "?");
  }

  /** What a failed stage says, without what wraps it. */
  public static String reason(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null
        && (cause instanceof CompletionException
            || cause.getCause().toString().equals(cause.getMessage()))) {
      cause = cause.getCause();
    }
    if (cause instanceof BadTokenException || cause.getClass() == IOException.class) {
      return cause.getMessage();
    }
    // The message of the others may be just a path. Clients see this, so the kind is put into
    // words.
    String kind = cause.getClass().getSimpleName().replaceFirst("Exception$", "Error");
    String words = kind.replaceAll("(?<=.)(?=[A-Z][a-z])", " ").toLowerCase(Locale.ROOT);
    return cause.getMessage() == null ? words : words + ": " + cause.getMessage();
  }
}
