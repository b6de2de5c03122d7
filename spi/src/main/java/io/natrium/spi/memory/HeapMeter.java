package io.natrium.spi.memory;

import io.natrium.spi.Registration;
import io.natrium.spi.Stable;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the bytes of a share, and tells its holder how many there may be. The holder enforces
 * that. Thread: any; it takes no lock.
 *
 * <p>Count an estimate before keeping something, and subtract the same number on letting go of it.
 * Counting allocates nothing and never blocks. Limits follow the other shares in steps, so they may
 * lag a little. Stable since SPI 1.3.
 */
@Stable
public final class HeapMeter {

  /** How long counted bytes stay, which decides how much of the budget they can get. */
  public enum Kind {
    /** They stay for as long as a client wants, like a session. */
    LASTING,
    /** They go by themselves, like a request. They have room even when lasting shares are full. */
    TRANSIENT,
    /**
     * As {@link #TRANSIENT}, for several holders. Each checks the max for itself, so the limit of
     * the meter may be above the max.
     */
    EACH,
    /**
     * They can be dropped at any time, which only costs speed. All caches share an eighth of the
     * budget. They take no room from the other kinds: their limits fall as those grow.
     *
     * @since 1.4
     */
    CACHE
  }

  private static final int TIMES_FREE = 7;

  final String name;
  final Kind kind;
  private final long max;
  final MemoryBudget owner;
  private final HeapPool pool;
  private final AtomicLong used = new AtomicLong();
  private volatile long limit;
  final List<Runnable> shrinkers = new CopyOnWriteArrayList<>();

  /** What was used when the pool was divided. Of the thread that divides it. */
  long counted;

  HeapMeter(String name, Kind kind, long max, MemoryBudget owner, HeapPool pool) {
    this.name = name;
    this.kind = kind;
    this.max = max;
    this.owner = owner;
    this.pool = pool;
    limit = max;
  }

  /** Adds a signed number of bytes, and returns the sum. It does not check the limit. */
  public long add(long bytes) {
    long now = used.addAndGet(bytes);
    pool.changed(now - bytes, now);
    return now;
  }

  /** Adds bytes, unless they exceed the limit. */
  public boolean tryAdd(long bytes) {
    if (add(bytes) <= limit) {
      return true;
    }
    add(-bytes);
    return false;
  }

  /** Bytes that are counted. */
  public long used() {
    return used.get();
  }

  /** Bytes that the share may have while the others leave room. */
  public long max() {
    return max;
  }

  /**
   * Bytes that the share may have now. It falls while other shares use much, even below what is
   * used, but a small part of the max always remains.
   */
  public long limit() {
    return limit;
  }

  void limit(long bytes) {
    limit = bytes;
  }

  /** Bytes up to the limit; negative above it. */
  public long free() {
    return limit - used.get();
  }

  /**
   * Has a task run about once a second while more is counted than the limit allows, so that an idle
   * cache gives way too. The task runs on a thread of the server, and must not block. It may run
   * once more after the registration is closed.
   *
   * @since 1.4
   */
  public Registration onExcess(Runnable shrink) {
    shrinkers.add(Objects.requireNonNull(shrink, "shrink"));
    return () -> shrinkers.remove(shrink);
  }

  /**
   * Whether one of many holders may have so many bytes while so many are free. This stops the
   * largest first, and leaves room for the others.
   */
  public static boolean isFair(long own, long free) {
    return own <= TIMES_FREE * free;
  }
}
