package io.natrium.launcher.memory;

import java.util.function.LongUnaryOperator;

/**
 * Says when the heap is to be collected. A quiet server is, once, when there is something to gain;
 * a busy one when its heap has grown by a factor, so that the work of collecting is in proportion
 * to the garbage. Owned by one thread.
 */
final class HeapRule {

  /** Messages, connections and subscriptions between two looks below which a server is quiet. */
  static final long QUIET = 1_000;

  /** Quiet looks in a row before a collection. */
  static final int PATIENCE = 4;

  /** Bytes of growth for which a quiet server is worth collecting. */
  static final long WORTH = 16L << 20;

  /**
   * Bytes by which the heap of a busy server may grow, however little is alive. A full collection
   * stops all clients, so a large heap gets an eighth within these bounds.
   */
  static final long MIN_GARBAGE = 32L << 20;

  private static final long MAX_GARBAGE = 256L << 20;

  /** The young generation of a small machine. A poll may find it full or empty. */
  private static final long SMALL_YOUNG = 16L << 20;

  /** More than {@link #SMALL_YOUNG}. */
  private static final long MIN_CONCURRENT_GARBAGE = 24L << 20;

  /** Garbage beyond this may be an eighth of the live data, not half. */
  private static final long LARGE_GARBAGE = 64L << 20;

  /** The bytes by which the heap may grow, given those that are alive. */
  private final LongUnaryOperator allowance;

  private long activity;
  private long least = Long.MAX_VALUE;
  private int quiet;

  HeapRule(long heap) {
    this(live -> Math.max(live, Math.max(MIN_GARBAGE, Math.min(MAX_GARBAGE, heap / 8))));
  }

  private HeapRule(LongUnaryOperator allowance) {
    this.allowance = allowance;
  }

  /** For a heap that is to grow beyond so many bytes only if what is alive needs that. */
  static HeapRule within(long budget) {
    return new HeapRule(live -> Math.max(budget / 4, budget * 7 / 8 - live));
  }

  /**
   * For collections that stop nobody. They come sooner, and must end before the heap is full.
   *
   * @param young bytes of the young generation, whose garbage goes by itself
   */
  static HeapRule concurrent(long heap, long young) {
    long moreYoung = Math.max(0, young - SMALL_YOUNG);
    return new HeapRule(
        live ->
            moreYoung
                + Math.max(
                    MIN_CONCURRENT_GARBAGE,
                    Math.min(
                        Math.min(live / 2, Math.max(LARGE_GARBAGE, live / 8)), (heap - live) / 3)));
  }

  /**
   * Looks once, at equal intervals.
   *
   * @return whether to collect now; what is in use then is given to {@link #collected}
   */
  boolean isDue(long nowActivity, long used) {
    quiet = Math.abs(nowActivity - activity) < QUIET ? quiet + 1 : 0;
    activity = nowActivity;
    least = Math.min(least, used);
    return quiet >= PATIENCE && used - least >= WORTH;
  }

  /**
   * Looks after a young collection; for a concurrent rule, at any time.
   *
   * @return whether to collect now; what is in use then is given to {@link #collected}
   */
  boolean hasOutgrown(long used) {
    least = Math.min(least, used);
    return used - least >= allowance.applyAsLong(least);
  }

  /** Whether a collection may gain enough for a process that is about to be killed. */
  boolean hasGrown(long used) {
    return used - least >= WORTH;
  }

  /** Notes what was left after a collection. */
  void collected(long used) {
    least = used;
  }
}
