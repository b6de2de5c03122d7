package io.natrium.mqtt.retained;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.Message;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Decides which retained messages of all accounts are on the heap. Readers find them in their
 * entries, without a lock. Thread: any.
 */
final class RetainedCache {
  private static final int BYTES_PER_ENTRY = 128;

  private final HeapMeter meter;

  /** The oldest first. Guarded by this. */
  private final Set<RetainedEntry> entries = new LinkedHashSet<>();

  RetainedCache(HeapMeter meter) {
    this.meter = meter;
    meter.onExcess(() -> makeRoom(0));
  }

  /** Keeps a message that has just been stored, in place of the oldest ones. */
  synchronized void put(RetainedEntry entry, Message borrowed) {
    if (mayKeep(borrowed)) {
      makeRoom(costOf(borrowed));
      offer(entry, borrowed);
    }
  }

  /**
   * Keeps a message if there is room. A replay of more than fits would otherwise displace each
   * message before the next replay reaches it.
   */
  synchronized void offer(RetainedEntry entry, Message borrowed) {
    if (entry.cached == null && mayKeep(borrowed) && meter.tryAdd(costOf(borrowed))) {
      entry.cached = borrowed.copy();
      entries.add(entry);
    }
  }

  /** The readers of a message that is large for the heap need that room for their copies. */
  private boolean mayKeep(Message message) {
    return costOf(message) <= meter.limit() / 4;
  }

  synchronized void invalidate(RetainedEntry entry) {
    if (entries.remove(entry)) {
      meter.add(-costOf(entry.cached));
      entry.cached = null;
    }
  }

  private synchronized void makeRoom(long bytes) {
    while (meter.free() < bytes && !entries.isEmpty()) {
      invalidate(entries.iterator().next());
    }
  }

  private static long costOf(Message message) {
    return (long) BYTES_PER_ENTRY
        + message.subjectLength()
        + message.replyLength()
        + message.headerLength()
        + message.payloadLength();
  }
}
