package io.natrium.jetstream.time;

import io.natrium.spi.config.GoDuration;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the steps of the wall clock, once for all shards. Owner: the watchdog's thread. */
public final class StepLog implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(StepLog.class);
  private static final long MIN_SECONDS = 3;

  private final ShardClock clock = new ShardClock();

  public StepLog() {
    warnIfUnset();
  }

  @Override
  public void run() {
    long seconds = Math.round(clock.read() / 1e9);
    if (Math.abs(seconds) >= MIN_SECONDS) {
      LOG.warn(
          "The system clock has stepped {} by {}, to {}",
          seconds > 0 ? "forward" : "back",
          GoDuration.format(Duration.ofSeconds(Math.abs(seconds))),
          Instant.ofEpochSecond(0, clock.date()));
      warnIfUnset();
    }
  }

  private void warnIfUnset() {
    if (clock.date() < WallClock.EARLIEST) {
      LOG.warn("The system clock is not set; new messages follow the last date of their stream");
    }
  }
}
