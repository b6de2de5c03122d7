package io.natrium.tools.migrate.client;

import java.util.Set;

/** A server has refused a request. */
public final class RejectedException extends MigrationException {
  /** In place of a code, for a subject that the user may not publish to. */
  public static final int DENIED = -1;

  public static final int SUBJECT_OVERLAP = 10065;
  public static final int PURGE_FAILED = 10110;
  public static final int MAX_BYTES_REQUIRED = 10113;

  /** Limits of the account, of its number of streams, of memory and of storage. */
  private static final Set<Integer> NO_ROOM = Set.of(10002, 10027, 10028, 10047);

  private static final long serialVersionUID = 1L;

  private final int code;

  public RejectedException(int code, String reason) {
    super(reason);
    this.code = code;
  }

  /** Whether a server's reason names a rate quota, so that a later attempt may pass. */
  public static boolean isOverRate(String reason) {
    return reason.contains("quota exceeded (") && reason.endsWith("_per_second)");
  }

  public int code() {
    return code;
  }

  @Override
  public boolean lacksRoom() {
    // The last two share their codes with other errors.
    return NO_ROOM.contains(code)
        || reason().contains("exceed the storage limit")
        || reason().contains("insufficient storage");
  }

  /** Throws this unless it has the code that the caller handles. */
  public void expect(int handled) {
    if (code != handled) {
      throw this;
    }
  }
}
