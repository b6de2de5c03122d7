package io.natrium.shared.http;

import java.io.IOException;

/** A failure whose message has no address or credential, so that clients may see it. */
public final class HttpException extends IOException {
  private static final long serialVersionUID = 1;

  HttpException(String message) {
    super(message);
  }

  HttpException(String message, Throwable cause) {
    super(message, cause);
  }
}
