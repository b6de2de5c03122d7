package io.natrium.kernel.permission;

import io.natrium.kernel.interest.ByteKey;
import java.util.Arrays;
import java.util.function.BooleanSupplier;

/**
 * Judges the publishes of one connection. Verdicts on recent subjects are kept in a small table, so
 * that a known subject allocates nothing. Owned by the connection's loop.
 */
public final class PublishGuard {

  /** Allowed, as long as the permissions stay the same. */
  public static final int ALLOWED = 0;

  /** Allowed as a reply; the next publish has to be judged again. */
  public static final int ALLOWED_ONCE = 1;

  public static final int DENIED = 2;

  /** Bytes of heap with a table of usual subjects, roughly. */
  static final int BYTES = 1 << 10;

  private static final int SLOTS = 16;
  private static final int LONGEST = 96;

  private final Rights rights;
  private final ReplyPermits permits;
  private final ByteKey probe = ByteKey.probe();
  private final byte[][] subjects = new byte[SLOTS][];
  private final int[] lengths = new int[SLOTS];
  private final boolean[] verdicts = new boolean[SLOTS];

  private PublishGuard(Rights rights, PermitBudget budget, BooleanSupplier isClosed) {
    this.rights = rights;
    this.permits = rights.responses() == null ? null : new ReplyPermits(rights, budget, isClosed);
  }

  /** The guard of a connection, null if it may publish everything. */
  public static PublishGuard of(Rights rights, PermitBudget budget, BooleanSupplier isClosed) {
    return rights.restrictsPublish() ? new PublishGuard(rights, budget, isClosed) : null;
  }

  /** The allowed replies, null if there is no rule for them. */
  public ReplyPermits permits() {
    return permits;
  }

  public int judge(byte[] bytes, int offset, int length) {
    if (allows(bytes, offset, length)) {
      return ALLOWED;
    }
    return permits != null && permits.use(bytes, offset, length) ? ALLOWED_ONCE : DENIED;
  }

  /** True if publishes on a subject are allowed other than as a reply. */
  public boolean allows(byte[] bytes, int offset, int length) {
    if (length > LONGEST) {
      return rights.mayPublish(bytes, offset, length, probe);
    }
    int hash = 0;
    for (int at = offset; at < offset + length; at++) {
      hash = hash * 31 + bytes[at];
    }
    int slot = (hash ^ hash >>> 15) & (SLOTS - 1);
    byte[] known = subjects[slot];
    if (known != null
        && lengths[slot] == length
        && Arrays.equals(known, 0, length, bytes, offset, offset + length)) {
      return verdicts[slot];
    }
    boolean allowed = rights.mayPublish(bytes, offset, length, probe);
    if (known == null || known.length < length) {
      known = new byte[Math.max(32, length)];
      subjects[slot] = known;
    }
    System.arraycopy(bytes, offset, known, 0, length);
    lengths[slot] = length;
    verdicts[slot] = allowed;
    return allowed;
  }
}
