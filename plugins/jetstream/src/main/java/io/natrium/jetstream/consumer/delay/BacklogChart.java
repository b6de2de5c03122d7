package io.natrium.jetstream.consumer.delay;

import io.natrium.jetstream.consumer.info.Activity.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The backlog of the last ten minutes. A steady one takes two points. Times are in ns on the
 * monotonic clock. Owner: the shard.
 */
final class BacklogChart {

  private static final long KEPT = TimeUnit.MINUTES.toNanos(10);
  private static final long STEP = 3 * LagHistory.INTERVAL;
  private static final long POINT_BYTES = 40;

  private record Point(long time, long pending, int ackPending) {

    boolean isLevelWith(Point other) {
      return pending == other.pending && ackPending == other.ackPending;
    }
  }

  private final List<Point> points = new ArrayList<>(2);

  void add(long now, long pending, int ackPending) {
    int last = points.size() - 1;
    if (last >= 0 && points.get(last).time() / STEP == now / STEP) {
      return;
    }
    Point point = new Point(now, pending, ackPending);
    if (last > 0
        && point.isLevelWith(points.get(last))
        && point.isLevelWith(points.get(last - 1))) {
      points.remove(last);
    }
    points.add(point);
    while (points.size() > 1 && now - points.get(1).time() >= KEPT) {
      points.remove(0);
    }
  }

  List<Sample> samples(long now) {
    List<Sample> samples = new ArrayList<>();
    for (int i = 0; i < points.size(); i++) {
      Point point = points.get(i);
      Point next = points.get(Math.min(i + 1, points.size() - 1));
      long age = now - point.time();
      if (age <= KEPT || (now - next.time() < KEPT && point.isLevelWith(next))) {
        samples.add(new Sample(Math.min(age, KEPT), point.pending(), point.ackPending()));
      }
    }
    return samples;
  }

  long memory() {
    return POINT_BYTES * points.size();
  }
}
