package io.natrium.spi.memory;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Divides a heap among meters. The limits are computed again whenever a meter has moved by a step.
 * Thread: any.
 */
final class HeapPool {

  /** For the server's code and the young generation, before anything takes its part. */
  static final long RESERVED = 48 << 20;

  /**
   * A share keeps this part of its max whatever the others use, so that no function stops
   * altogether.
   */
  private static final int GUARANTEED_PART = 16;

  private static final int STEPS = 512;

  final long total;

  /** For the lasting shares together. It is a little more than the largest may take. */
  private final long lasting;

  /** What only the transient shares can use, so that messages flow on a full server. */
  private final long headroom;

  private final int stepShift;
  private final AtomicInteger changes = new AtomicInteger();
  private volatile HeapMeter[] meters = {};

  HeapPool(long total) {
    this.total = total;
    lasting = Math.max(total / 16 * 7, (total - RESERVED) / 16 * 11);
    headroom = total / 16;
    stepShift = Long.SIZE - Long.numberOfLeadingZeros(total / STEPS);
  }

  /** For all shares together, beside their guaranteed parts. */
  long limit() {
    return lasting + headroom;
  }

  List<HeapMeter> meters() {
    return List.of(meters);
  }

  synchronized void add(HeapMeter meter) {
    if (meter.owner.isClosed()) {
      return;
    }
    HeapMeter[] more = Arrays.copyOf(meters, meters.length + 1);
    more[meters.length] = meter;
    meters = more;
    update();
  }

  synchronized void removeAll(MemoryBudget budget) {
    meters = Arrays.stream(meters).filter(meter -> !budget.has(meter)).toArray(HeapMeter[]::new);
    update();
  }

  void changed(long before, long after) {
    if (before >> stepShift != after >> stepShift) {
      update();
    }
  }

  /** A thread that finds another one at it leaves the work to that one. */
  private void update() {
    for (int seen = changes.getAndIncrement() == 0 ? 1 : 0;
        seen > 0;
        seen = changes.addAndGet(-seen)) {
      divide(meters);
    }
  }

  private void divide(HeapMeter[] all) {
    long used = 0;
    long usedLasting = 0;
    for (HeapMeter meter : all) {
      long own = meter.used();
      meter.counted = own;
      used += own;
      usedLasting += meter.kind == HeapMeter.Kind.LASTING ? own : 0;
    }
    for (HeapMeter meter : all) {
      long room = meter.counted + limit() - used;
      long limit =
          switch (meter.kind) {
            case LASTING ->
                Math.min(meter.max(), Math.min(room, meter.counted + lasting - usedLasting));
            case TRANSIENT -> Math.min(meter.max(), room);
            case EACH -> room;
          };
      meter.limit(Math.max(limit, meter.max() / GUARANTEED_PART));
    }
  }
}
