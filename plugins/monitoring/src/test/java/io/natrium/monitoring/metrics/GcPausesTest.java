package io.natrium.monitoring.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class GcPausesTest {
  private static HistogramDataPointSnapshot read(GcPauses pauses) {
    return pauses.snapshot("S").getDataPoints().get(0);
  }

  @Test
  void sortsPausesByLengthAndSkipsConcurrentWork() {
    GcPauses pauses = new GcPauses();
    pauses.add("end of minor GC", 5);
    pauses.add("end of GC pause", 6);
    pauses.add("end of major GC", 3_000);
    pauses.add("end of GC cycle", 400);
    assertEquals(
        List.of(1L, 1L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 1L),
        read(pauses).getClassicBuckets().stream().map(bucket -> bucket.getCount()).toList());
    assertEquals(3.011, read(pauses).getSum());
  }

  @Test
  @Timeout(60)
  void countsRealCollectionsUnlessItIsClosed() {
    GcPauses closed = new GcPauses();
    closed.close();
    closed.listen();
    try (GcPauses open = new GcPauses()) {
      open.listen();
      while (read(open).getCount() == 0 && !Thread.currentThread().isInterrupted()) {
        System.gc();
      }
      assertTrue(read(open).getCount() > 0);
    }
    assertEquals(0, read(closed).getCount());
  }
}
