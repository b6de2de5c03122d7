package io.natrium.jetstream.host;

import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Counts what simulated runs have reached. Owner: the thread of the test. */
@NullMarked
final class Coverage {

  enum Event {
    CHUNK_SEALED,
    SEGMENT_ADOPTED,
    INDEX_PAGED_OUT,
    INDEX_PAGED_IN,
    CHECKPOINT_WRITTEN,
    READ_FAILED,
    CRASH_DURING_WRITE,
    OBJECT_UPLOADED,
    OBJECT_READ,
    OBJECT_DELETED,
    STREAM_DELETED,
    STREAM_RESTORED,
    STREAM_UPDATED,
    STREAM_PURGED,
    MESSAGE_DELETED,
    ERASURE_CHECKED,
    CONSUMER_DELETED,
    MESSAGE_READ,
    MESSAGE_DELIVERED,
    ID_STORED,
    STREAM_SCALED,
    STREAM_MOVED,
    PEER_REPLACED,
    SERVER_REMOVED,
    DISK_REPLACED,
    READ_CHECKED,
    UNCLEAN_ELECTION,
    CONFLICT_DETECTED,
    LOSS_REPORTED,
    LOSS_WITHOUT_EVIDENCE
  }

  private final Map<Event, Long> counts = new EnumMap<>(Event.class);

  void add(Event event) {
    counts.merge(event, 1L, Long::sum);
  }

  void addAll(Coverage other) {
    other.counts.forEach((event, count) -> counts.merge(event, count, Long::sum));
  }

  long count(Event event) {
    return counts.getOrDefault(event, 0L);
  }

  @Override
  public String toString() {
    return counts.toString();
  }
}
