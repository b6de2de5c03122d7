package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.MessageIndex.Choice;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;

/** The messages that consumers are kept from. Most streams have none. Owner: the shard. */
final class Withheld {

  /** The numbers of their subjects, so that a count needs no index entries. */
  private Map<Long, Integer> sequences = Map.of();

  void add(long sequence, int subject) {
    if (sequences.isEmpty()) {
      sequences = new HashMap<>();
    }
    sequences.put(sequence, subject);
  }

  boolean contains(long sequence) {
    return !sequences.isEmpty() && sequences.containsKey(sequence);
  }

  /** Forgets a message that is gone; false if it was not withheld. */
  boolean remove(long sequence) {
    boolean wasWithheld = !sequences.isEmpty() && sequences.remove(sequence) != null;
    if (wasWithheld && sequences.isEmpty()) {
      clear();
    }
    return wasWithheld;
  }

  void clear() {
    sequences = Map.of();
  }

  /** Counts the chosen ones from a sequence on. */
  long count(long from, Choice choice) {
    long count = 0;
    for (Map.Entry<Long, Integer> each : sequences.entrySet()) {
      count += each.getKey() >= from && choice.chooses(each.getValue()) ? 1 : 0;
    }
    return count;
  }

  /** Those of some messages that are not withheld. */
  long[] without(long[] all) {
    return sequences.isEmpty() ? all : LongStream.of(all).filter(each -> !contains(each)).toArray();
  }
}
