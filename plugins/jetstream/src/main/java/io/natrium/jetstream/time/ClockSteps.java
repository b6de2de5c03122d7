package io.natrium.jetstream.time;

import io.natrium.spi.config.GoDuration;
import io.natrium.spi.plugin.Handover;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the steps of the wall clock, once for all shards, and tells later shards how far behind the
 * clock has been while this server runs. Thread: any.
 */
public final class ClockSteps implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ClockSteps.class);
  private static final long MIN_SECONDS = 3;

  private static final String LEFT = "jetstream.min-clock-setting";

  private final ShardClock clock = new ShardClock();
  private long minSetting = clock.setting();

  public ClockSteps() {
    warnIfUnset();
  }

  @Override
  public synchronized void run() {
    long seconds = Math.round(clock.read() / 1e9);
    minSetting = Math.min(minSetting, clock.setting());
    if (Math.abs(seconds) >= MIN_SECONDS) {
      LOG.warn(
          "The system clock has stepped {} by {}, to {}",
          seconds > 0 ? "forward" : "back",
          GoDuration.format(Duration.ofSeconds(Math.abs(seconds))),
          Instant.ofEpochSecond(0, clock.date()));
      warnIfUnset();
    }
  }

  /**
   * Takes what earlier starts of the plugin have seen, and leaves what this one has seen so far.
   */
  public synchronized void exchange(Handover handover) {
    ByteBuffer left = left(handover);
    minSetting = Math.min(minSetting, left.getLong(0));
    left.putLong(0, minSetting);
  }

  /** The buffer for that. It stays the same one. */
  public static ByteBuffer left(Handover handover) {
    ByteBuffer left =
        handover.exchange(LEFT, List.of()).stream()
            .findFirst()
            .orElseGet(() -> ByteBuffer.allocate(Long.BYTES).putLong(0, Long.MAX_VALUE));
    handover.exchange(LEFT, List.of(left));
    return left;
  }

  /** Makes the clock of a new shard. */
  public synchronized ShardClock newClock() {
    return new ShardClock().after(minSetting);
  }

  private void warnIfUnset() {
    if (clock.date() < WallClock.EARLIEST) {
      LOG.warn("The system clock is not set; new messages follow the last date of their stream");
    }
  }
}
