package io.natrium.shared.log.files;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Holds the files of some logs within the max bytes of their messages and an allowance. Thread:
 * any.
 */
public final class DiskBudget {

  /** Bytes for the write-ahead logs, the reserves, garbage, and files that are being rewritten. */
  public static final long ALLOWANCE = 128_000_000;

  /** How full the store is. */
  public enum Level {
    ROOMY,

    /** Garbage is collected even where that copies much. */
    TIGHT,

    /** Writes wait. The rest of the allowance is for what is under way. */
    FULL
  }

  private final LongSupplier maxBytes;
  private final long allowance;

  // guarded by this
  private final List<Share> shares = new ArrayList<>();
  private Level level = Level.ROOMY;
  private long max;

  /** The least that was used since the limit changed or a log came. */
  private long lowest = Long.MAX_VALUE;

  /**
   * Makes a budget.
   *
   * @param maxBytes of all messages, negative for no limit; may change
   */
  public DiskBudget(LongSupplier maxBytes) {
    this(maxBytes, ALLOWANCE);
  }

  public DiskBudget(LongSupplier maxBytes, long allowance) {
    this.maxBytes = maxBytes;
    this.allowance = allowance;
  }

  /** One log's part. */
  public final class Share {
    private final Runnable onChange;

    /** -1 until the log has reported. */
    private long bytes = -1;

    private boolean isFreeing;

    private Share(Runnable onChange) {
      this.onChange = onChange;
    }

    /** Reports what the log takes now. */
    public Level use(long newBytes) {
      long limit = maxBytes.getAsLong();
      synchronized (DiskBudget.this) {
        lowest = bytes < 0 ? Long.MAX_VALUE : lowest;
        bytes = newBytes;
        Level now = levelFor(limit);
        if (now != level) {
          level = now;
          shares.forEach(share -> share.isFreeing = true); // until it has looked
          tellOthers();
        }
        return now;
      }
    }

    /** Reports whether the log is freeing space, and returns whether any is. */
    public boolean frees(boolean newFreeing) {
      synchronized (DiskBudget.this) {
        if (isFreeing != newFreeing && level == Level.FULL) {
          tellOthers();
        }
        isFreeing = newFreeing;
        return shares.stream().anyMatch(share -> share.isFreeing);
      }
    }

    private void tellOthers() {
      shares.stream().filter(share -> share != this).forEach(share -> share.onChange.run());
    }

    public void leave() {
      synchronized (DiskBudget.this) {
        shares.remove(this);
      }
    }
  }

  /**
   * Adds a log.
   *
   * @param onChange has the log report again; called on any thread, and must not block
   */
  public synchronized Share join(Runnable onChange) {
    Share share = new Share(onChange);
    shares.add(share);
    return share;
  }

  private Level levelFor(long limit) {
    long used = 0;
    for (Share share : shares) {
      used += share.bytes;
    }
    lowest = limit == max ? Math.min(lowest, used) : used;
    max = limit;
    long excess = used - max;
    if (max < 0 || excess <= allowance / 16 * 5) {
      return Level.ROOMY;
    }
    // A store that is found above the bound goes on serving while it shrinks.
    boolean isOversized = lowest - max > allowance;
    boolean isFull = isOversized ? used - lowest > allowance : excess > allowance / 8 * 5;
    return isFull ? Level.FULL : Level.TIGHT;
  }
}
