package io.natrium.audit;

import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the distinct sums of one interval, so that one client can neither fill the heap nor crowd
 * out the others. Thread: any.
 */
final class KeyQuota {

  private static final int MAX_PER_OWNER = 1_000;

  private final int max;
  private final Map<String, Integer> byOwner = new HashMap<>();
  private int total;

  KeyQuota(int max) {
    this.max = max;
  }

  /** Takes room for a sum of an owner. A quarter is kept for {@link #takeOverflow}. */
  synchronized boolean take(String owner) {
    if (total >= max - max / 4
        || byOwner.getOrDefault(owner, 0) >= Math.min(MAX_PER_OWNER, max / 4)) {
      return false;
    }
    byOwner.merge(owner, 1, Integer::sum);
    total++;
    return true;
  }

  /** Takes room for the coarser sum of an owner that got no other. */
  synchronized boolean takeOverflow() {
    if (total >= max) {
      return false;
    }
    total++;
    return true;
  }
}
