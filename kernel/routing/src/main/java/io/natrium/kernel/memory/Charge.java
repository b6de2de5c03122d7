package io.natrium.kernel.memory;

import io.natrium.spi.memory.HeapMeter;

/**
 * What one holder has counted on a meter, so that it gives back exactly that, and only once.
 * Thread: any.
 */
public final class Charge {

  private static final long ENDED = -1;

  private final HeapMeter meter;
  private long bytes;

  public Charge(HeapMeter meter) {
    this.meter = meter;
  }

  /** Counts so many bytes from now on, whatever the limit. Does nothing after {@link #end}. */
  public synchronized void set(long now) {
    if (bytes != ENDED && bytes != now) {
      meter.add(now - bytes);
      bytes = now;
    }
  }

  /** Counts nothing from now on. */
  public synchronized void end() {
    set(0);
    bytes = ENDED;
  }
}
