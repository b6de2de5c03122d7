package io.natrium.kernel.plugin.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StallTest {

  @ParameterizedTest
  @CsvSource({
    "true, 0, 10, waited for 1 s",
    "false, 100, 100, used 10 s of CPU time",
    "false, 1, 10000, used 10 s of CPU time", // throttled to a hundredth of a CPU
    "false, 0, 300, was blocked for 30 s"
  })
  void shouldCountOnlyWhatTheThreadDid(boolean waits, long cpuMillis, int looks, String excess) {
    Stall stall = new Stall(0, 0, 0);
    long perLook = TimeUnit.MILLISECONDS.toNanos(cpuMillis);
    for (int look = 1; look < looks; look++) {
      assertEquals(Optional.empty(), stall.look(waits, look * perLook));
    }
    assertEquals(Optional.of(excess), stall.look(waits, looks * perLook));
  }
}
