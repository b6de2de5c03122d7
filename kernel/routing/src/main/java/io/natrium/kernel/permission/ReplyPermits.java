package io.natrium.kernel.permission;

import io.natrium.kernel.interest.ByteKey;
import io.natrium.kernel.interest.ReplyTracker;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The reply subjects on which a client may answer although it may not publish there. Filled by the
 * loops that deliver, used by the client's own, under one short lock. Bounded in number and time,
 * and in their sum.
 */
public final class ReplyPermits implements ReplyTracker {

  private static final int PRUNE_AFTER = 4096;
  private static final int MOST = 1 << 18;
  private static final long PRUNE_NANOS = 1_000_000_000L;

  /** Bytes of a permit beside its subject. */
  private static final int OVERHEAD = 120;

  private static final class Permit {

    private final long since;
    private final int bytes;
    private int used;

    Permit(long since, int bytes) {
      this.since = since;
      this.bytes = bytes;
    }
  }

  private final Rights rights;
  private final int max;
  private final long within;
  private final PermitBudget budget;
  private final BooleanSupplier isClosed;
  private final ByteKey probe = ByteKey.probe();

  /** Null while there are none; the budget knows those that have a map. */
  private Map<ByteKey, Permit> bySubject;

  private long bytes;
  private int addedSincePrune;
  private long prunedAt = System.nanoTime();

  ReplyPermits(Rights rights, PermitBudget budget, BooleanSupplier isClosed) {
    this.budget = budget;
    this.isClosed = isClosed;
    this.rights = rights;
    this.max = rights.responses().max();
    this.within =
        rights.responses().within().isNegative() ? 0 : rights.responses().within().toNanos();
  }

  /** Permits replies to a message that was delivered. Thread: any. */
  @Override
  public synchronized void delivered(byte[] subject, int offset, int length) {
    if (rights.mayPublish(subject, offset, length, probe)) {
      return;
    }
    if (bySubject == null) {
      bySubject = new HashMap<>();
      budget.enter(this);
    }
    long now = System.nanoTime();
    Permit permit = new Permit(now, OVERHEAD + length);
    if (bySubject.size() < MOST && budget.take(bytes, permit.bytes)) {
      Permit former = bySubject.put(ByteKey.of(subject, offset, length), permit);
      bytes += permit.bytes;
      free(former == null ? 0 : former.bytes);
    }
    if (++addedSincePrune > PRUNE_AFTER || now - prunedAt > PRUNE_NANOS) {
      prune(now, false);
    }
  }

  /** Prunes although nothing is delivered. Thread: any. */
  synchronized void tidy() {
    if (bySubject != null) {
      prune(System.nanoTime(), isClosed.getAsBoolean());
      if (bySubject.isEmpty()) {
        bySubject = null;
        budget.leave(this);
      }
    }
  }

  private void prune(long now, boolean all) {
    long freed = 0;
    for (Iterator<Permit> each = bySubject.values().iterator(); each.hasNext(); ) {
      Permit permit = each.next();
      if (all || isOver(permit, now)) {
        each.remove();
        freed += permit.bytes;
      }
    }
    free(freed);
    addedSincePrune = 0;
    prunedAt = now;
  }

  private boolean isOver(Permit permit, long now) {
    return (max > 0 && permit.used >= max) || (within > 0 && now - permit.since > within);
  }

  private void free(long freed) {
    if (freed > 0) {
      bytes -= freed;
      budget.give(freed);
    }
  }

  /** Uses one permitted reply; false if there is none. Thread: any. */
  synchronized boolean use(byte[] subject, int offset, int length) {
    Permit permit = bySubject == null ? null : probe.lookUp(bySubject, subject, offset, length);
    if (permit == null || isOver(permit, within > 0 ? System.nanoTime() : 0)) {
      return false;
    }
    permit.used++;
    return true;
  }

  synchronized int size() {
    return bySubject == null ? 0 : bySubject.size();
  }
}
