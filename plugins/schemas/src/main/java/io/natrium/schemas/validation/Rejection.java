package io.natrium.schemas.validation;

import com.networknt.schema.SchemaException;

/**
 * Ends a compilation or a validation with a reason for the user. The library passes exceptions of
 * this supertype on without logging them.
 */
final class Rejection extends SchemaException {
  private static final long serialVersionUID = 1;

  private final String reason;

  Rejection(String reason) {
    super(reason);
    this.reason = reason;
  }

  String reason() {
    return reason;
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
