package io.natrium.shared.jwt;

import java.io.IOException;
import java.io.Serial;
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
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    // The subclasses of IOException need their names, since their message may be just a path.
    return cause instanceof BadTokenException || cause.getClass() == IOException.class
        ? cause.getMessage()
        : cause.toString();
  }
}
