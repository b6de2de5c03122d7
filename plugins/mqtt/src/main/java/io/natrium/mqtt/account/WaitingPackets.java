package io.natrium.mqtt.account;

import io.natrium.spi.memory.HeapMeter;

/**
 * The heap that packets take while they wait for the receive windows of all clients. Thread: any.
 */
public final class WaitingPackets {

  private final HeapMeter meter;

  public WaitingPackets(HeapMeter meter) {
    this.meter = meter;
  }

  /** What counts it. */
  public HeapMeter meter() {
    return meter;
  }

  /** Counts bytes that come, or go if the number is negative. */
  public void add(long bytes) {
    meter.add(bytes);
  }

  /** Whether those who send to a client with so many waiting bytes should wait. */
  public boolean isTight(long own) {
    return own > 0 && own > meter.limit() / 2 - meter.used();
  }

  /** Whether a client with so many waiting bytes has to be closed. The largest go first. */
  public boolean isOver(long own) {
    return !HeapMeter.isFair(own, meter.free());
  }
}
