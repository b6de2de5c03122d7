package io.natrium.mqtt.will;

import io.natrium.spi.memory.HeapMeter;
import java.util.concurrent.atomic.AtomicLong;

/** The heap of the wills that wait in one account. Thread: any. */
public final class WillHeap {

  private final HeapMeter meter;
  private final AtomicLong used = new AtomicLong();

  /** Makes it, with the meter of all accounts. */
  public WillHeap(HeapMeter meter) {
    this.meter = meter;
  }

  /** Counts bytes that the server can do without. They get half of the room. */
  public boolean tryAdd(long bytes) {
    boolean fits = used.get() + bytes <= meter.max() / 2 && meter.tryAdd(bytes);
    if (fits) {
      used.addAndGet(bytes);
    }
    return fits;
  }

  /** Counts a signed number of bytes. */
  public void add(long bytes) {
    used.addAndGet(bytes);
    meter.add(bytes);
  }

  /** Whether no further will may wait for its delay. */
  public boolean isFull() {
    return used.get() >= meter.max() || meter.free() <= 0;
  }
}
