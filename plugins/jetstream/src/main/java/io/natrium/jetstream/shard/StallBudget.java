package io.natrium.jetstream.shard;

import io.natrium.spi.memory.HeapMeter;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the heap of the messages and gets that wait for stalled archives. An archive gets half of
 * the room that the others leave. Owner: the shard.
 */
@NullMarked
public final class StallBudget {
  private static final Logger LOG = LoggerFactory.getLogger(StallBudget.class);

  private final long maxBytes;
  private final HeapMeter meter;
  private final Map<String, Long> byArchive = new HashMap<>();
  private long bytes;
  private boolean hasWarned;

  StallBudget(long maxBytes, HeapMeter meter) {
    this.maxBytes = maxBytes;
    this.meter = meter;
  }

  /** Counts bytes that begin to wait; false if there is no room for them. */
  public boolean tryAdd(String archive, long more) {
    long own = byArchive.getOrDefault(archive, 0L);
    boolean hasRoom = bytes == 0 || own + more <= Math.min(maxBytes - bytes, meter.free()) - more;
    if (hasRoom) {
      count(archive, more);
    }
    return hasRoom;
  }

  public void release(String archive, long fewer) {
    count(archive, -fewer);
    hasWarned &= bytes > 0;
  }

  /** Reports a message whose sender cannot be told that it had no room, once in an outage. */
  void dropped(String archive) {
    if (!hasWarned) {
      hasWarned = true;
      LOG.warn("Too much waits for archive {}; publishes that need it are dropped", archive);
    }
  }

  private void count(String archive, long more) {
    byArchive.merge(archive, more, Long::sum);
    bytes += more;
    meter.add(more);
  }
}
