package io.natrium.kernel.memory;

import io.natrium.spi.memory.HeapMeter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the log that a share of the memory budget is full, at most every ten seconds. Thread: any.
 */
public final class Shortage {

  private static final Logger LOG = LoggerFactory.getLogger(Shortage.class);
  private static final long PAUSE = TimeUnit.SECONDS.toNanos(10);

  private final String share;
  private final HeapMeter meter;
  private final AtomicLong next = new AtomicLong(System.nanoTime());

  /** Makes one for a share with its name in {@code /varz}. */
  public Shortage(String share, HeapMeter meter) {
    this.share = share;
    this.meter = meter;
  }

  /** Warns of a consequence, such as "new clients are refused". */
  public void warn(String consequence) {
    long now = System.nanoTime();
    long due = next.get();
    if (now - due >= 0 && next.compareAndSet(due, now + PAUSE)) {
      LOG.warn(
          "Memory is short, so {}: the share {} of memory_budget has {} of {} KiB. Raise the heap"
              + " if this lasts",
          consequence,
          share,
          meter.used() >> 10,
          meter.limit() >> 10);
    }
  }
}
