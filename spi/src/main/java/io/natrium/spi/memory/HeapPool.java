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

  /** For the caches together, while the other shares leave room. */
  private final long mostCached;

  /** What the caches keep beside full shares, so that a full server is not also a slow one. */
  private final long leastCached;

  private final int stepShift;
  private final AtomicInteger changes = new AtomicInteger();
  private volatile HeapMeter[] meters = {};

  HeapPool(long total) {
    this.total = total;
    lasting = Math.max(total / 16 * 7, (total - RESERVED) / 16 * 11);
    headroom = total / 16;
    mostCached = total / 8;
    leastCached = total / 32;
    stepShift = Long.SIZE - Long.numberOfLeadingZeros(total / STEPS);
  }

  /** For all shares together, beside their guaranteed parts. */
  long limit() {
    return lasting + headroom + leastCached;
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
    long cached = 0;
    long wanted = 0;
    for (HeapMeter meter : all) {
      long own = meter.used();
      meter.counted = own;
      if (meter.kind == HeapMeter.Kind.CACHE) {
        cached += own;
        wanted += Math.min(meter.max(), mostCached);
      } else {
        used += own;
        usedLasting += meter.kind == HeapMeter.Kind.LASTING ? own : 0;
      }
    }
    long forCaches = Math.max(leastCached, Math.min(mostCached, limit() - used));
    for (HeapMeter meter : all) {
      long room = meter.counted + lasting + headroom - used;
      long guaranteed = meter.max() / GUARANTEED_PART;
      meter.limit(
          switch (meter.kind) {
            case LASTING -> {
              long lastingRoom = Math.min(room, meter.counted + lasting - usedLasting);
              yield Math.max(guaranteed, Math.min(meter.max(), lastingRoom));
            }
            case TRANSIENT -> Math.max(guaranteed, Math.min(meter.max(), room));
            case EACH -> Math.max(guaranteed, room);
            case CACHE -> cacheLimit(meter, forCaches, cached, wanted);
          });
    }
  }

  /**
   * A cache may have what the others leave, and at least its part in proportion to its max, so that
   * the first one to fill up does not keep the others empty.
   */
  private long cacheLimit(HeapMeter cache, long forCaches, long cached, long wanted) {
    long max = Math.min(cache.max(), mostCached);
    long part = max == 0 ? 0 : (long) ((double) forCaches * max / wanted);
    return Math.min(max, Math.max(part, cache.counted + forCaches - cached));
  }
}
