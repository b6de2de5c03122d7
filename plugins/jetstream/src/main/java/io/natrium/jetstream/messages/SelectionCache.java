package io.natrium.jetstream.messages;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The filters of a stream that keep a large {@link Selection}. Clients choose how many filters
 * there are, so only the latest ones keep theirs. Owner: the shard.
 */
final class SelectionCache {

  /** A selection up to so many bytes is covered by the heap that each consumer is charged. */
  private static final int SMALL = 512;

  private static final long MIN_LIMIT = 64 << 10;

  /** The bytes of each filter, the oldest first. */
  private final Map<SubjectFilter, Integer> filters = new LinkedHashMap<>();

  private long bytes;

  /** The filter whose selection takes several slices. There is one at a time, to bound the heap. */
  private @Nullable SubjectFilter selecting;

  /** Does a slice of the unfinished selection, or else of that of a filter. */
  void advance(SubjectFilter filter, long from) {
    SubjectFilter first = selecting == null ? filter : selecting;
    selecting = first.select(from) ? null : first;
  }

  /** Notes that a filter has made a selection in place of a former one, among so many subjects. */
  void add(SubjectFilter filter, int memory, int subjects) {
    remove(filter);
    if (memory > SMALL) {
      filters.put(filter, memory);
      bytes += memory;
    }
    while (filters.size() > 1 && bytes > Math.max(MIN_LIMIT, 2L * subjects)) {
      SubjectFilter oldest = filters.keySet().iterator().next();
      remove(oldest);
      oldest.evict();
    }
  }

  private void remove(SubjectFilter filter) {
    Integer memory = filters.remove(filter);
    bytes -= memory == null ? 0 : memory;
  }

  void clear() {
    if (selecting != null) {
      selecting.abandon();
      selecting = null;
    }
    if (bytes > 0) {
      filters.keySet().forEach(SubjectFilter::evict);
      filters.clear();
      bytes = 0;
    }
  }

  /** Bytes of all large selections. */
  long memory() {
    return bytes;
  }
}
