package io.natrium.jetstream.index;

import org.jspecify.annotations.Nullable;

/**
 * The subjects with 256 consecutive numbers. The index grows and shrinks by these, so it never
 * copies a large array. Owner: the shard.
 */
final class SubjectBlock {

  final SubjectTexts texts;

  /** The last message of each subject, 0 if it has none. */
  final SequenceColumn lasts;

  /** Null while no subject has more than one message. */
  @Nullable SubjectHistories histories;

  /** The result of {@link #memory} that the index has counted. */
  int counted;

  SubjectBlock(int slots, int textCapacity) {
    texts = new SubjectTexts(slots, textCapacity);
    lasts = new SequenceColumn(slots);
  }

  /** Puts a subject without messages into a free slot. */
  void add(int slot, byte[] bytes, int offset, int length) {
    if (slot >= lasts.length()) {
      int slots = Integer.highestOneBit(slot) * 2;
      lasts.resize(slots);
      texts.resize(slots);
      if (histories != null) {
        histories.require(slots);
      }
    }
    texts.add(slot, bytes, offset, length);
  }

  int count(int slot) {
    int count = histories == null ? 0 : histories.count(slot);
    return count == 0 && lasts.get(slot) != 0 ? 1 : count;
  }

  long first(int slot) {
    return histories == null || histories.count(slot) == 0
        ? lasts.get(slot)
        : histories.first(slot);
  }

  /** Bytes of heap. */
  int memory() {
    return 32 + texts.memory() + lasts.memory() + (histories == null ? 0 : histories.memory());
  }
}
