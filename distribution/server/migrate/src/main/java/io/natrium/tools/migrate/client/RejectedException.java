package io.natrium.tools.migrate.client;

/** A server has refused a request. */
public final class RejectedException extends MigrationException {
  /** In place of a code, for a subject that the user may not publish to. */
  public static final int DENIED = -1;

  public static final int CONSUMER_NOT_FOUND = 10014;
  public static final int NO_MESSAGE = 10037;
  public static final int STREAM_NOT_FOUND = 10059;
  public static final int SUBJECT_OVERLAP = 10065;
  public static final int WRONG_LAST_SEQUENCE = 10071;
  public static final int NOT_CLUSTERED = 10074;
  public static final int MAX_BYTES_REQUIRED = 10113;

  private static final long serialVersionUID = 1L;

  private final int code;

  public RejectedException(int code, String reason) {
    super(reason);
    this.code = code;
  }

  public int code() {
    return code;
  }

  /** Throws this unless it has the code that the caller handles. */
  public void expect(int handled) {
    if (code != handled) {
      throw this;
    }
  }
}
