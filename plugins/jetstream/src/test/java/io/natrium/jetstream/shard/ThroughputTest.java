package io.natrium.jetstream.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ThroughputTest {
  private static final long MAX = 8 << 20;
  private static final long MILLISECOND = 1_000_000;

  private final Throughput throughput = new Throughput(MAX);
  private long now = 1;

  /** Returns the latency of a commit. */
  private long commit(long bytes, long fsyncNanos, long bytesPerSecond) {
    long latency = fsyncNanos + bytes * 1000 * MILLISECOND / bytesPerSecond;
    throughput.observe(bytes, now);
    now += latency;
    throughput.observe(0, now);
    return latency;
  }

  private long saturate(long fsyncNanos, long bytesPerSecond) {
    long latency = 0;
    for (int i = 0; i < 2000; i++) {
      latency = commit(throughput.window(), fsyncNanos, bytesPerSecond);
    }
    return latency;
  }

  @ParameterizedTest
  @ValueSource(longs = {100_000_000, 400_000_000, 1_500_000_000})
  void shouldKeepAFewMillisecondsInFlight(long bytesPerSecond) {
    commit(100, MILLISECOND / 5, bytesPerSecond);
    long latency = saturate(MILLISECOND / 5, bytesPerSecond);
    assertTrue(latency > MILLISECOND && latency < 3 * MILLISECOND, "latency " + latency);
  }

  @Test
  void shouldKeepMostOfTheBandwidthOfADiskWithSlowFsyncs() {
    commit(100, 10 * MILLISECOND, 100_000_000);
    assertTrue(saturate(10 * MILLISECOND, 100_000_000) >= 39 * MILLISECOND);
  }

  @Test
  void shouldFollowADiskThatBecomesSlower() {
    commit(100, MILLISECOND / 5, 100_000_000);
    saturate(MILLISECOND / 5, 100_000_000);
    assertTrue(saturate(20 * MILLISECOND, 100_000_000) >= 80 * MILLISECOND);
  }

  @Test
  void shouldStayWithinItsMax() {
    commit(100, 100 * MILLISECOND, 1_000_000_000);
    saturate(100 * MILLISECOND, 1_000_000_000);
    assertEquals(MAX, throughput.window());
  }

  @Test
  void shouldNotShrinkWhileLittleIsWritten() {
    long before = throughput.window();
    for (int i = 0; i < 100; i++) {
      commit(100, MILLISECOND, 100_000_000);
    }
    assertEquals(before, throughput.window());
  }
}
