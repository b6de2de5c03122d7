package io.natrium.monitoring.metrics;

import com.sun.management.GarbageCollectionNotificationInfo;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.management.ListenerNotFoundException;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A histogram of the times for which the garbage collector has stopped the server. Thread: any. */
@NullMarked
public final class GcPauses implements AutoCloseable {

  private enum State {
    NEW,
    LISTENING,
    CLOSED
  }

  private static final Logger LOG = LoggerFactory.getLogger(GcPauses.class);

  private static final double[] BOUNDS = {
    0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, Double.POSITIVE_INFINITY
  };

  /** How ZGC and Shenandoah report work that stops nobody. */
  private static final String CONCURRENT = "end of GC cycle";

  private final NotificationListener listener = (notification, unused) -> take(notification);
  private final List<NotificationEmitter> collectors = new ArrayList<>();
  private final long[] counts = new long[BOUNDS.length];
  private long totalMillis;
  private State state = State.NEW;

  /** Begins to count, unless it has. The first call loads JMX, which takes a while. */
  public synchronized void listen() {
    if (state != State.NEW) {
      return;
    }
    state = State.LISTENING;
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      if (collector instanceof NotificationEmitter emitter) {
        emitter.addNotificationListener(listener, null, null);
        collectors.add(emitter);
      }
    }
  }

  private void take(Notification notification) {
    if (notification
        .getType()
        .equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
      GarbageCollectionNotificationInfo collection =
          GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData());
      add(collection.getGcAction(), collection.getGcInfo().getDuration());
    }
  }

  synchronized void add(String action, long millis) {
    if (!action.equals(CONCURRENT)) {
      int found = Arrays.binarySearch(BOUNDS, millis / 1000.0);
      counts[found < 0 ? -found - 1 : found]++;
      totalMillis += millis;
    }
  }

  synchronized HistogramSnapshot snapshot(String server) {
    return HistogramSnapshot.builder()
        .name("natrium_gc_pause_seconds")
        .help("Pauses of the whole server for garbage collection")
        .dataPoint(
            HistogramDataPointSnapshot.builder()
                .labels(Labels.of("server_id", server))
                .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS, counts))
                .sum(totalMillis / 1000.0)
                .build())
        .build();
  }

  /** The JVM would otherwise keep the listener, and with it this plugin's classes. */
  @Override
  public synchronized void close() {
    state = State.CLOSED;
    for (NotificationEmitter collector : collectors) {
      try {
        collector.removeNotificationListener(listener);
      } catch (ListenerNotFoundException gone) {
        LOG.debug("A collector has dropped its listener", gone);
      }
    }
    collectors.clear();
  }
}
