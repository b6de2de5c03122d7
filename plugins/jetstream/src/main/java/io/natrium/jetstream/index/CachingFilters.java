package io.natrium.jetstream.index;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The filters of a stream that keep a bit for each subject. Clients choose how many filters there
 * are, so only the latest ones keep their bits. Owner: the shard.
 */
public final class CachingFilters {

  /** A filter that can drop its bits. */
  public interface Filter {
    void evict();
  }

  private static final int MAX_FILTERS = 32;

  /** Bit sets up to so many words are covered by the heap that each consumer is charged. */
  private static final int SMALL = 64;

  /** The words of each filter, the oldest first. */
  private final Map<Filter, Integer> words = new LinkedHashMap<>();

  private long bytes;

  /** Notes that a filter has made a bit set of so many words, in place of a former one. */
  public void add(Filter filter, int length) {
    remove(filter);
    if (length > SMALL) {
      words.put(filter, length);
      bytes += (long) Long.BYTES * length;
    }
    if (words.size() > MAX_FILTERS) {
      Filter oldest = words.keySet().iterator().next();
      remove(oldest);
      oldest.evict();
    }
  }

  private void remove(Filter filter) {
    Integer length = words.remove(filter);
    bytes -= length == null ? 0 : (long) Long.BYTES * length;
  }

  /** Evicts all, because the stream has far fewer subjects now. */
  void clear() {
    words.keySet().forEach(Filter::evict);
    words.clear();
    bytes = 0;
  }

  /** Bytes of all bit sets. */
  long memory() {
    return bytes;
  }
}
