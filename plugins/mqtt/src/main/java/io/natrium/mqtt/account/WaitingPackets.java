package io.natrium.mqtt.account;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap that packets take while they wait for the receive windows of all clients: an eighth at
 * most. Thread: any.
 */
public final class WaitingPackets {

  private static final int TIMES_FREE = 7;

  private final long limit;
  private final AtomicLong used = new AtomicLong();

  /** Makes the budget for a heap of so many bytes. */
  public WaitingPackets(long heap) {
    limit = heap / 8;
  }

  /** Counts bytes that come, or go if the number is negative. */
  public void add(long bytes) {
    used.addAndGet(bytes);
  }

  /** Whether those who send to a client with so many waiting bytes should wait. */
  public boolean isTight(long own) {
    return own > 0 && own > (limit / 2 - used.get());
  }

  /** Whether a client with so many waiting bytes has to be closed. The largest go first. */
  public boolean isOver(long own) {
    return own > TIMES_FREE * (limit - used.get());
  }
}
