package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.MessageIndex.Choice;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.LongStream;

/** The messages that consumers are kept from. Most streams have none. Owner: the shard. */
final class Withheld {

  private Set<Long> sequences = Set.of();

  void add(long sequence) {
    if (sequences.isEmpty()) {
      sequences = new HashSet<>();
    }
    sequences.add(sequence);
  }

  boolean isEmpty() {
    return sequences.isEmpty();
  }

  boolean contains(long sequence) {
    return !sequences.isEmpty() && sequences.contains(sequence);
  }

  /** Forgets a message that is gone; false if it was not withheld. */
  boolean remove(long sequence) {
    boolean wasWithheld = !sequences.isEmpty() && sequences.remove(sequence);
    if (wasWithheld && sequences.isEmpty()) {
      clear();
    }
    return wasWithheld;
  }

  void clear() {
    sequences = Set.of();
  }

  /** Counts the chosen ones from a sequence on. */
  long count(long from, Choice choice, MessageSearch search) {
    long count = 0;
    for (long each : sequences) {
      count += each >= from && search.next(each, each, choice) != 0 ? 1 : 0;
    }
    return count;
  }

  /** Those of some messages that are not withheld. */
  long[] without(long[] all) {
    return sequences.isEmpty() ? all : LongStream.of(all).filter(each -> !contains(each)).toArray();
  }
}
