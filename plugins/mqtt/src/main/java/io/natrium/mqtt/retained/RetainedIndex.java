package io.natrium.mqtt.retained;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.Message;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;

/**
 * The retained topics of an account, by subject. It counts its entries, and takes all that the
 * stream has. Thread: any may read; only the plugin's thread changes it.
 */
final class RetainedIndex {
  /** An entry, its nodes in the skip list, and its subject without the characters. */
  private static final int BYTES_PER_TOPIC = 136;

  private static final int BYTES_PER_USER = 48;

  /** What {@link RecordCount} keeps of a record that expires. */
  private static final int BYTES_PER_EXPIRY = 64;

  private final RetainedHeap heap;
  private final NavigableMap<String, RetainedEntry> entries = new ConcurrentSkipListMap<>();
  private volatile long bytes;

  RetainedIndex(RetainedHeap heap) {
    this.heap = heap;
  }

  /** Adds a topic with its message, which is borrowed; gives the former entry, or null. */
  RetainedEntry put(String subject, RetainedEntry entry, Message message) {
    heap.cache.put(entry, message);
    count(costOf(subject, entry));
    return forget(subject, entries.put(subject, entry));
  }

  /** Gives the former entry, or null. */
  RetainedEntry remove(String subject) {
    return forget(subject, entries.remove(subject));
  }

  /** Gives back all that it has counted. */
  void clear() {
    entries.keySet().forEach(this::remove);
  }

  private RetainedEntry forget(String subject, RetainedEntry former) {
    if (former != null) {
      heap.cache.invalidate(former);
      count(-costOf(subject, former));
    }
    return former;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
  private void count(long more) {
    bytes += more;
    heap.topics.add(more);
  }

  private static long costOf(String subject, RetainedEntry entry) {
    return BYTES_PER_TOPIC
        + sizeOf(subject)
        + (entry.user() == null ? 0 : BYTES_PER_USER + sizeOf(entry.user()))
        + (entry.expires() == Long.MAX_VALUE ? 0 : BYTES_PER_EXPIRY);
  }

  /** A string takes two bytes for each character as soon as one needs them. */
  private static long sizeOf(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0xff) {
        return 2L * text.length();
      }
    }
    return text.length();
  }

  /** Whether the account may add topics. The one with the most is the first that may not. */
  boolean hasRoom() {
    return HeapMeter.isFair(bytes, heap.topics.free());
  }

  /** The entry of a subject, or null. */
  RetainedEntry get(String subject) {
    return entries.get(subject);
  }

  /** The first subject from one on, or null. */
  String ceiling(String subject) {
    return entries.ceilingKey(subject);
  }

  /** The action may remove entries. */
  void forEach(BiConsumer<String, RetainedEntry> action) {
    entries.forEach(action);
  }

  int size() {
    return entries.size();
  }
}
