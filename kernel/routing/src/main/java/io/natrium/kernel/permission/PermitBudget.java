package io.natrium.kernel.permission;

import io.natrium.kernel.memory.Shortage;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** The heap for the {@link ReplyPermits} of all connections. Thread: any. */
@NullMarked
public final class PermitBudget {

  private static final String SHARE = "reply_permits";

  private final HeapMeter meter;
  private final Shortage shortage;
  private final Set<ReplyPermits> holders = ConcurrentHashMap.newKeySet();

  public PermitBudget(MemoryBudget memory) {
    meter = memory.meter(SHARE, HeapMeter.Kind.TRANSIENT, memory.total() / 4);
    shortage = new Shortage(SHARE, meter);
  }

  /** Counts more for a holder of so many bytes; the one with the most is refused first. */
  boolean take(long held, int more) {
    if (!HeapMeter.isFair(held + more, meter.free() - more)) {
      shortage.warn("a client with allow_responses may not answer its newest requests");
      return false;
    }
    meter.add(more);
    return true;
  }

  void give(long bytes) {
    meter.add(-bytes);
  }

  void enter(ReplyPermits holder) {
    holders.add(holder);
  }

  void leave(ReplyPermits holder) {
    holders.remove(holder);
  }

  /** Removes the permits that are used up or too old, and those of closed connections. */
  public void prune() {
    holders.forEach(ReplyPermits::tidy);
  }
}
