package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.MessageIndex.Choice;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * The messages with a schedule, from which consumers are kept while the configuration says so. Most
 * streams have none. Owner: the shard.
 */
final class Withheld {

  /** The numbers of their subjects, so that a count needs no index entries. */
  private Map<Long, Integer> sequences = Map.of();

  private boolean isInEffect;

  /** Begins or ends to withhold them; true if that changes what consumers see. */
  boolean putInEffect(boolean wanted) {
    boolean changes = wanted != isInEffect && !sequences.isEmpty();
    isInEffect = wanted;
    return changes;
  }

  void add(long sequence, int subject) {
    if (sequences.isEmpty()) {
      sequences = new HashMap<>();
    }
    sequences.put(sequence, subject);
  }

  boolean contains(long sequence) {
    return isInEffect && !sequences.isEmpty() && sequences.containsKey(sequence);
  }

  boolean isSchedule(long sequence, int subject) {
    Integer own = sequences.isEmpty() ? null : sequences.get(sequence);
    return own != null && own == subject;
  }

  /** Forgets a message that is gone; false if it was not withheld. */
  boolean remove(long sequence) {
    boolean wasSchedule = !sequences.isEmpty() && sequences.remove(sequence) != null;
    if (wasSchedule && sequences.isEmpty()) {
      clear();
    }
    return wasSchedule && isInEffect;
  }

  void clear() {
    sequences = Map.of();
  }

  /** Counts the chosen ones from a sequence on. */
  long count(long from, Choice choice) {
    if (!isInEffect) {
      return 0;
    }
    long count = 0;
    for (Map.Entry<Long, Integer> each : sequences.entrySet()) {
      count += each.getKey() >= from && choice.chooses(each.getValue()) ? 1 : 0;
    }
    return count;
  }

  /** Those of some messages that are not withheld. */
  long[] without(long[] all) {
    return !isInEffect || sequences.isEmpty()
        ? all
        : LongStream.of(all).filter(each -> !contains(each)).toArray();
  }
}
