package io.natrium.jetstream.messages;

import io.natrium.shared.log.loss.Sequences;
import io.natrium.shared.raft.Group;
import java.util.List;
import java.util.function.BiConsumer;

/** The sequences of a stream that damage has taken. Owner: the shard. */
public final class LostMessages {

  private static final int MOST_RANGES = 10_000;
  private static final int MOST_LISTED = 10_000;

  private final Sequences ranges = new Sequences();

  /**
   * What waits for an operator to accept it. Unlike {@link #ranges}, it makes no group look for a
   * repair.
   */
  private final Sequences reported = new Sequences();

  private BiConsumer<Long, Long> onLoss = (from, to) -> {};

  /** Null unless the stream is replicated. */
  private Group group;

  private long unlocated;
  private boolean isBehindDamage;

  /** How many of the messages that the last checkpoint counts were not there at the start. */
  private long missingAtStart;

  /** Says whether the records that are applied now follow some that are lost. */
  public void behindDamage(boolean isBehind) {
    isBehindDamage = isBehind;
  }

  /** A removal has passed over sequences that the stream has never seen. */
  public void passedOver(long from, long to) {
    if (isBehindDamage && group == null && from <= to) {
      add(from, to);
    }
  }

  public long missingAtStart() {
    return missingAtStart;
  }

  public void missingAtStart(long count) {
    missingAtStart = count;
  }

  /** Sets who is told of each range, and tells it those that are known. */
  public void onLoss(BiConsumer<Long, Long> listener) {
    onLoss = listener;
    ranges.forEach(listener);
  }

  /** How many more messages are lost whose sequences are not known. */
  public long unlocated() {
    return unlocated;
  }

  /** Says how many messages are lost in all. A checkpoint counts them, but lists no sequences. */
  public void total(long count) {
    unlocated = Math.max(0, count - ranges.count());
  }

  /** Counts a message that another replica has supplied for a gap. Precedes {@link #remove}. */
  public void gapFilled(long sequence) {
    if (unlocated > 0 && !ranges.contains(sequence)) {
      unlocated--;
    }
  }

  /** Adds sequences; true if they begin a range. */
  public boolean add(long from, long to) {
    if (group != null) {
      group.damaged();
    }
    boolean begins = !ranges.contains(from) && !ranges.contains(from - 1);
    if (begins && ranges.rangeCount() >= MOST_RANGES) {
      return false;
    }
    ranges.add(from, to);
    onLoss.accept(from, to);
    return begins;
  }

  /** Passes the first and the last sequence of each range. */
  public void forEach(BiConsumer<Long, Long> each) {
    ranges.forEach(each);
  }

  /** Forgets a sequence that another replica has supplied. */
  public void remove(long sequence) {
    ranges.remove(sequence, sequence);
    reported.remove(sequence, sequence);
  }

  /** Adds a range of the shard's report. */
  public void reported(long from, long to) {
    reported.add(from, to);
  }

  /** Forgets a range whose loss an operator has accepted. */
  public void accept(long from, long to) {
    reported.remove(from, to);
    if (!awaitsRepair()) {
      ranges.remove(from, to);
    }
  }

  /** Forgets all, because another replica supplies them. */
  public void clear() {
    ranges.remove(0, Long.MAX_VALUE);
    unlocated = 0;
  }

  /** Tells a group of each loss, so that it fetches the messages. */
  public void repairBy(Group replicas) {
    group = replicas;
  }

  boolean awaitsRepair() {
    return group != null && group.isDamaged();
  }

  public boolean isEmpty() {
    return ranges.isEmpty() && reported.isEmpty();
  }

  private Sequences all() {
    Sequences all = new Sequences();
    ranges.forEach(all::add);
    reported.forEach(all::add);
    return all;
  }

  /** The first sequences, ascending. */
  public List<Long> listed() {
    return isEmpty() ? List.of() : all().first(MOST_LISTED);
  }

  /** The first ranges, for the log. */
  @Override
  public String toString() {
    return all().toString();
  }
}
