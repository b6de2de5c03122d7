package io.natrium.mqtt.retained;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * The retained topics of an account, by subject. It counts its entries, and takes all that the
 * stream has. It has a {@link TokenIndex} for each level that a search has asked for, while the
 * memory budget has room. Thread: any may read; only the plugin's thread changes it.
 */
final class RetainedIndex {
  /** An entry, its nodes in the skip list, and its subject without the characters. */
  private static final int BYTES_PER_TOPIC = 136;

  private static final int BYTES_PER_USER = 48;

  /** What {@link RecordCount} keeps of a record that expires. */
  private static final int BYTES_PER_EXPIRY = 64;

  /** Subjects that are added to a new {@link TokenIndex} before other tasks have their turn. */
  private static final int TURN = 4096;

  private final RetainedHeap heap;
  private final NavigableMap<String, RetainedEntry> entries = new ConcurrentSkipListMap<>();
  private final Map<Integer, TokenIndex> byLevel = new ConcurrentHashMap<>();
  private volatile long bytes;

  RetainedIndex(RetainedHeap heap) {
    this.heap = heap;
  }

  /** Adds a topic with its message, which is borrowed; gives the former entry, or null. */
  RetainedEntry put(String subject, RetainedEntry entry, Message message) {
    entry.size = message.headerLength() + message.payloadLength();
    heap.cache.put(entry, message);
    count(costOf(subject, entry));
    RetainedEntry former = entries.put(subject, entry);
    if (former == null) {
      byLevel.values().forEach(tokens -> count(tokens.add(subject)));
      dropTokensIfFull();
    }
    return forget(subject, former);
  }

  /** Gives the former entry, or null. */
  RetainedEntry remove(String subject) {
    byLevel.values().forEach(tokens -> count(tokens.remove(subject)));
    return forget(subject, entries.remove(subject));
  }

  /** Gives back all that it has counted. */
  void clear() {
    dropTokens();
    entries.keySet().forEach(this::remove);
  }

  /**
   * Builds the token indexes for a filter, in turns on the plugin's thread. Completes when a search
   * can use them, or when there is no room for them.
   */
  CompletableFuture<Void> prepare(RetainedFilter filter, Executor thread) {
    List<CompletableFuture<Void>> steps = new ArrayList<>();
    for (int level : filter.levels) {
      TokenIndex tokens = byLevel.get(level);
      if (tokens == null
          && hasRoomFor(2 * margin() + (long) TokenIndex.BYTES_PER_SUBJECT * entries.size())) {
        tokens = new TokenIndex(level);
        byLevel.put(level, tokens);
        fill(level, tokens, "", thread);
      }
      if (tokens != null) {
        steps.add(tokens.built);
      }
    }
    return CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new));
  }

  private void fill(int level, TokenIndex tokens, String from, Executor thread) {
    if (!tokens.equals(byLevel.get(level))) {
      return;
    }
    Iterator<String> rest = entries.tailMap(from).keySet().iterator();
    for (int left = TURN; left > 0 && rest.hasNext(); left--) {
      count(tokens.add(rest.next()));
    }
    if (rest.hasNext()) {
      String next = rest.next();
      thread.execute(() -> fill(level, tokens, next, thread));
    } else {
      tokens.complete();
    }
    dropTokensIfFull();
  }

  /** Token indexes only make searches faster, so they give way to topics. */
  void dropTokensIfFull() {
    if (!byLevel.isEmpty() && !hasRoomFor(margin())) {
      dropTokens();
    }
  }

  private long margin() {
    return heap.topics.max() / 64;
  }

  private void dropTokens() {
    List<TokenIndex> all = List.copyOf(byLevel.values());
    byLevel.clear();
    for (TokenIndex tokens : all) {
      count(-tokens.bytes());
      tokens.built.complete(null);
    }
  }

  private boolean hasRoomFor(long more) {
    return HeapMeter.isFair(bytes + more, heap.topics.free() - more);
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
    return hasRoomFor(0);
  }

  /** The entry of a subject, or null. */
  RetainedEntry get(String subject) {
    return entries.get(subject);
  }

  /**
   * A subject from a text on, such that no earlier one matches a filter behind its prefix; null if
   * none does. Each token index skips to its next subject, so a search takes no more steps than the
   * rarest key of the filter has subjects.
   */
  String ceiling(RetainedFilter filter, String from) {
    String found = entries.ceilingKey(from);
    for (int level : filter.levels) {
      TokenIndex tokens = byLevel.get(level);
      if (found != null && tokens != null && tokens.isComplete()) {
        found = tokens.ceiling(filter.subject, found);
      }
    }
    return found;
  }

  /** The action may remove entries. */
  void forEach(BiConsumer<String, RetainedEntry> action) {
    entries.forEach(action);
  }

  int size() {
    return entries.size();
  }
}
