package io.natrium.shared.http;

import java.io.IOException;

/** A failure whose message has no address or credential, so that clients may see it. */
public sealed class HttpException extends IOException {
  private static final long serialVersionUID = 1;

  HttpException(String message) {
    super(message);
  }

  HttpException(String message, Throwable cause) {
    super(message, cause);
  }

  /** The body of a response is longer than its reader allows. */
  public static final class TooLong extends HttpException {
    private static final long serialVersionUID = 1;

    TooLong(long max) {
      super("the response is too long: it has more than " + max + " bytes");
    }
  }
}
