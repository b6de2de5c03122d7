package io.natrium.jetstream.consumer.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.shared.log.Packed;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What a consumer delivered and what was acknowledged. It changes by {@link Progress.Step steps}
 * only: those taken now are recorded, those of records are played, and both end in the same state.
 * Owned by its consumer.
 */
public final class ConsumerState implements Progress.Player {

  private static final int VERSION = 1;
  private static final long UNKNOWN = Long.MAX_VALUE;

  private final boolean expectsAcks;
  private final PendingMessages pending = new PendingMessages();
  private final SequenceSet givenUp = new SequenceSet();
  private final Progress progress = new Progress();
  private final WaitingPulls pulls = new WaitingPulls();
  private Map<Long, String> dead = Map.of();
  private long deliveredNumber;
  private long deliveredSequence;
  private long deliveredAt;
  private long floorNumber;
  private long floorSequence;
  private long acknowledgedAt;
  private long next;
  private long resume;
  private long dropped;

  /**
   * Up to this sequence, deliveries with another {@code ConsumerMark} or none may be in flight:
   * those of the consumer that a restore or migration continues, or those of 0.7.0. The records of
   * that release do not have it, so it is unknown until the steps behind them are played.
   */
  private long lastInherited;

  /** The greatest sequence that was {@linkplain #reopen reopened}, 0 for none. */
  private long lastReopened;

  /**
   * Records have dates, which are its times plus this. It has those dates until it {@link #start}s.
   */
  private long offset;

  /** The date of its last record or of its backup, 0 if that is unknown. */
  private long recorded;

  /**
   * From this sequence on, the consumer has passed only messages that it has delivered or that its
   * present filter does not match. Below it, it may have had another filter or a later start.
   */
  private long deliveredFrom;

  /** Whether the numbers of the pending messages may not ascend with their sequences. */
  private boolean isReordered;

  private @Nullable LongConsumer onSettling;

  /** The state of a consumer that delivered nothing. */
  public ConsumerState(AckPolicy policy, Start start) {
    expectsAcks = policy != AckPolicy.NONE;
    resume = start.resume();
    startAt(start.first());
  }

  /** The state that a backup has. What cannot be so is left out. */
  public ConsumerState(ConsumerSnapshot from) {
    expectsAcks = from.config().ackPolicy() != AckPolicy.NONE;
    deliveredNumber = Math.max(0, from.delivered().number());
    deliveredSequence = Math.max(0, Math.min(Long.MAX_VALUE - 1, from.delivered().sequence()));
    floorNumber = Math.max(0, Math.min(deliveredNumber, from.floor().number()));
    floorSequence = Math.max(0, Math.min(deliveredSequence, from.floor().sequence()));
    next = deliveredSequence + 1;
    deliveredFrom = next;
    recorded = Math.max(0, from.date());
    for (Map.Entry<Long, ConsumerSnapshot.Pending> each :
        from.pending().subMap(1L, next).entrySet()) {
      long again = from.redelivered().getOrDefault(each.getKey(), 0L);
      int deliveries = (int) Math.max(0, Math.min(Integer.MAX_VALUE / 2, again)) + 1;
      pending.add(each.getKey(), each.getValue().number(), each.getValue().time(), deliveries);
    }
    for (long sequence : from.redelivered().subMap(1L, next).keySet()) {
      if (!from.pending().containsKey(sequence)) {
        givenUp.add(sequence);
      }
    }
    isReordered = pending.isReordered();
    lastInherited = lastInFlight();
  }

  /** Reads a state that {@link #write} wrote. */
  public ConsumerState(AckPolicy policy, Packed from) {
    expectsAcks = policy != AckPolicy.NONE;
    from.get(); // the version; fields are only ever added at the end
    deliveredNumber = from.get();
    deliveredSequence = from.get();
    deliveredAt = from.get();
    floorNumber = from.get();
    floorSequence = from.get();
    acknowledgedAt = from.get();
    next = from.get();
    resume = from.get();
    long sequence = 0;
    long number = 0;
    long time = 0;
    for (long left = from.get(); left > 0; left--) {
      sequence += from.get();
      number += from.get();
      time += from.getSigned();
      pending.add(sequence, number, time, (int) from.get());
    }
    sequence = 0;
    for (long left = from.get(); left > 0; left--) {
      sequence += from.get();
      givenUp.add(sequence);
    }
    sequence = 0;
    for (long left = from.get(); left > 0; left--) {
      sequence += from.get();
      playDead(sequence, new String(from.getBlock(), UTF_8));
    }
    // Records of earlier releases end here. Every change of the filter has written a whole record.
    deliveredFrom = from.hasMore() ? from.get() : Math.max(next, resume + 1);
    if (from.hasMore()) {
      pulls.read(from);
    }
    dropped = from.hasMore() ? from.get() : 0;
    lastInherited = from.hasMore() ? from.get() : UNKNOWN;
    lastReopened = from.hasMore() ? from.get() : 0;
    isReordered = pending.isReordered();
  }

  /** Writes everything. What was recorded as progress until now is part of it, and is forgotten. */
  public void write(Packed into) {
    progress.clear();
    into.put(VERSION);
    into.put(deliveredNumber);
    into.put(deliveredSequence);
    into.put(dateOf(deliveredAt));
    into.put(floorNumber());
    into.put(floorSequence);
    into.put(dateOf(acknowledgedAt));
    into.put(next);
    into.put(resume);
    into.put(pending.size());
    long sequence = 0;
    long number = 0;
    long time = 0;
    for (int slot = 0; slot < pending.slots(); slot++) {
      if (!pending.isHole(slot)) {
        into.put(pending.sequence(slot) - sequence);
        into.put(pending.number(slot) - number);
        into.putSigned(dateOf(pending.time(slot)) - time);
        into.put(pending.deliveries(slot));
        sequence = pending.sequence(slot);
        number = pending.number(slot);
        time = dateOf(pending.time(slot));
      }
    }
    into.put(givenUp.size());
    sequence = 0;
    for (int i = 0; i < givenUp.size(); i++) {
      into.put(givenUp.get(i) - sequence);
      sequence = givenUp.get(i);
    }
    into.put(dead.size());
    sequence = 0;
    for (Map.Entry<Long, String> each : dead.entrySet()) {
      into.put(each.getKey() - sequence);
      into.put(each.getValue().getBytes(UTF_8));
      sequence = each.getKey();
    }
    into.put(deliveredFrom);
    pulls.write(into);
    into.put(dropped);
    into.put(lastInherited);
    if (lastReopened > 0) {
      into.put(lastReopened);
    }
  }

  /** Records that all deliveries from now on have a mark, unless it has. */
  public void beginMarking(long now) {
    if (lastInherited == UNKNOWN) {
      take(Progress.Step.SKIPPED, -1 - lastInFlight(), now);
    }
  }

  private long lastInFlight() {
    return pending.size() + givenUp.size() == 0 ? 0 : deliveredSequence;
  }

  public long lastInherited() {
    return lastInherited;
  }

  /** Sets who is told before a step ends the wait for a message; null for nobody. */
  public void onSettling(@Nullable LongConsumer listener) {
    onSettling = listener;
  }

  /** Takes a step and records it. */
  public void take(Progress.Step step, long sequence, long now) {
    if (onSettling != null
        && (step == Progress.Step.ACKNOWLEDGED || step == Progress.Step.GIVEN_UP)) {
      onSettling.accept(sequence);
    }
    progress.add(step, sequence, dateOf(now));
    play(step, sequence, now);
  }

  /** Counts messages that a queue has lost, and records the total. */
  public void takeDropped(long more, long now) {
    take(Progress.Step.EXTENDED, -(dropped + more), now);
  }

  public long dropped() {
    return dropped;
  }

  /** Marks a message as one that the stream of dead letters is to have, and records it. */
  public void takeDead(long sequence, String reason, long now) {
    progress.addDead(sequence, reason, dateOf(now));
    playDead(sequence, reason);
  }

  @Override
  public void playDead(long sequence, String reason) {
    if (dead.isEmpty()) {
      dead = new TreeMap<>();
    }
    dead.put(sequence, reason);
  }

  @Override
  public void play(Progress.Step step, long sequence, long time) {
    switch (step) {
      case DELIVERED -> delivered(sequence, time);
      case REDELIVERED -> redelivered(sequence, time);
      case ACKNOWLEDGED -> acknowledged(sequence, time);
      case ALL_ACKNOWLEDGED -> allAcknowledged(sequence, time);
      case GIVEN_UP -> givenUp(sequence);
      case SKIPPED -> skipped(sequence);
      case DEAD -> throw new IllegalArgumentException("a dead letter has a reason");
      case EXTENDED -> extended(sequence, time);
    }
  }

  private void extended(long sequence, long time) {
    if (sequence < 0) {
      dropped = -sequence;
      return;
    }
    int slot = pending.find(sequence);
    if (slot < 0) {
      return;
    }
    if (time == PendingMessages.HELD) {
      isReordered = true;
      pending.hold(slot);
    } else if (pending.isHeld(slot)) {
      deliveredSequence = Math.max(deliveredSequence, sequence);
      deliveredAt = time;
      pending.release(slot, ++deliveredNumber, time);
    } else {
      pending.time(slot, time);
    }
  }

  private void delivered(long sequence, long time) {
    if (time == PendingMessages.HELD) {
      isReordered = true;
      next = sequence + 1;
      pending.add(sequence, deliveredNumber + 1, time, 1);
      return;
    }
    deliveredNumber++;
    deliveredSequence = sequence;
    deliveredAt = time;
    next = sequence + 1;
    if (expectsAcks) {
      pending.add(sequence, deliveredNumber, time, 1);
    } else {
      floorNumber = deliveredNumber;
      floorSequence = sequence;
    }
  }

  private void redelivered(long sequence, long time) {
    int slot = pending.find(sequence);
    deliveredNumber++;
    deliveredAt = time;
    if (slot >= 0) {
      pending.redelivered(slot, time);
    }
  }

  private void acknowledged(long sequence, long time) {
    acknowledgedAt = pending.holds(sequence) ? acknowledgedAt : time;
    if (!dead.isEmpty()) {
      dead.remove(sequence);
    }
    int slot = pending.find(sequence);
    if (slot < 0) {
      givenUp.remove(sequence);
      return;
    }
    long number = pending.number(slot);
    pending.remove(slot);
    if (pending.size() == 0) {
      floorNumber = deliveredNumber;
      floorSequence = deliveredSequence;
      isReordered = false;
    } else if (isReordered) {
      floorSequence = Math.max(floorSequence, Math.min(deliveredSequence, pending.sequence(0) - 1));
    } else if (number == floorNumber + 1) {
      // Not over a message that was given up, whose number is missing then.
      floorNumber = pending.number(0) - 1;
      floorSequence = pending.sequence(0) - 1;
    }
  }

  private void allAcknowledged(long sequence, long time) {
    acknowledgedAt = time;
    if (!dead.isEmpty()) {
      dead.keySet().removeIf(each -> each <= sequence);
    }
    while (pending.size() > 0 && pending.sequence(0) <= sequence) {
      floorNumber = Math.max(floorNumber, pending.number(0));
      pending.remove(0);
    }
    if (pending.size() == 0) {
      floorNumber = deliveredNumber;
    }
    floorSequence = Math.max(floorSequence, sequence);
    givenUp.removeBelow(sequence + 1);
  }

  private void givenUp(long sequence) {
    int slot = pending.find(sequence);
    if (slot >= 0) {
      if (isReordered && pending.size() == 1) {
        floorNumber = floorNumber();
        isReordered = false;
      }
      pending.remove(slot);
      givenUp.add(sequence);
    }
  }

  /** Begins at a sequence with nothing delivered from there on. Not recorded: write the state. */
  public void startAt(long first) {
    pending.clear();
    givenUp.clear();
    dead = Map.of();
    lastInherited = 0;
    isReordered = false;
    next = first;
    deliveredFrom = Math.max(first, resume + 1);
    deliveredNumber = 0;
    deliveredSequence = first - 1;
    deliveredAt = 0;
    floorNumber = 0;
    floorSequence = first - 1;
    acknowledgedAt = 0;
  }

  /** Holds a settled message for another first delivery. Not recorded: write the state. */
  public void reopen(long sequence) {
    givenUp.remove(sequence);
    pending.insertHeld(sequence, deliveredNumber + 1);
    isReordered = true;
    floorSequence = Math.min(floorSequence, sequence - 1);
    lastReopened = Math.max(lastReopened, sequence);
  }

  public long lastReopened() {
    return lastReopened;
  }

  /** Numbers the deliveries from 1 again. Not recorded: write the state. */
  public void rewind() {
    pending.rewind();
    deliveredNumber = 0;
    floorNumber = 0;
  }

  private void skipped(long first) {
    if (first < 0) {
      lastInherited = -1 - first;
      return;
    }
    next = Math.max(next, first);
    if (deliveredSequence < first - 1) {
      deliveredSequence = first - 1;
      if (pending.size() == 0) {
        floorNumber = deliveredNumber;
        floorSequence = first - 1;
      }
    }
    givenUp.removeBelow(first);
  }

  /** Delivers what comes after the last message there is, though some of it was lost before. */
  public void rollBack(long last) {
    if (Math.max(deliveredSequence, pending.lastSequence()) > last) {
      next = last + 1;
      deliveredSequence = Math.min(deliveredSequence, last);
      floorSequence = Math.min(floorSequence, last);
    }
  }

  /** Turns the dates of its records into times of a shard, whose clock has an offset. */
  public void start(long ofClock) {
    long by = offset - ofClock;
    offset = ofClock;
    deliveredAt = shift(deliveredAt, by);
    acknowledgedAt = shift(acknowledgedAt, by);
    for (int slot = 0; by != 0 && slot < pending.slots(); slot++) {
      pending.time(slot, shift(pending.time(slot), by));
    }
  }

  /** Dates its times by another offset; true if that differs. Not recorded: write the state. */
  public boolean redate(long ofClock) {
    boolean differs = offset != ofClock;
    offset = ofClock;
    return differs;
  }

  public long recorded() {
    return recorded;
  }

  public void recorded(long date) {
    recorded = date;
  }

  /** The date of one of its times. */
  public long dateOf(long time) {
    return shift(time, offset);
  }

  /** Keeps 0 for never, and the mark of a held message. */
  private static long shift(long time, long by) {
    return time <= PendingMessages.HELD ? time : Math.max(PendingMessages.HELD + 1, time + by);
  }

  /** Shortens the waits that a clock has begun which was ahead, such as that of a former leader. */
  public void followClock(long now) {
    long ahead = (recorded == 0 ? deliveredAt : recorded - offset) - now;
    recorded = 0;
    for (int slot = 0; ahead > 0 && slot < pending.slots(); slot++) {
      if (!pending.isHole(slot) && pending.time(slot) > now) {
        take(
            Progress.Step.EXTENDED,
            pending.sequence(slot),
            Math.max(now, pending.time(slot) - ahead));
      }
    }
  }

  /** Nothing is to be delivered before a sequence. Not recorded: it is found again. */
  public void passTo(long sequence) {
    next = Math.max(next, sequence);
  }

  /**
   * Delivers only the last message of each subject up to a sequence. Not recorded: write the state.
   */
  public void skipUntil(long last) {
    resume = last;
    deliveredFrom = Math.max(deliveredFrom, last + 1);
  }

  /** The consumer has another filter from now on. Not recorded: write the state. */
  public void onFilterChanged() {
    deliveredFrom = Math.max(deliveredFrom, next);
  }

  /** Ends the part where only the last message of each subject is delivered. */
  public void endSkipping() {
    next = Math.max(next, resume + 1);
    resume = 0;
  }

  /** Up to where only the last message of each subject is delivered, 0 for nowhere. */
  public long resume() {
    return resume;
  }

  /** Whether retention has to keep a message that matches the filter. */
  public boolean needs(long sequence) {
    return sequence >= next || pending.find(sequence) >= 0 || givenUp.contains(sequence);
  }

  /** Whether a message that matches the filter is known to be delivered and acknowledged. */
  public boolean hasAcknowledged(long sequence) {
    return sequence >= deliveredFrom && !needs(sequence);
  }

  /** Bytes of heap that it takes for its deliveries. */
  public long memory() {
    return pending.memory() + givenUp.memory() + 100L * dead.size();
  }

  public PendingMessages pending() {
    return pending;
  }

  /** Messages that were delivered as often as allowed. */
  public SequenceSet givenUp() {
    return givenUp;
  }

  /**
   * Messages that the stream of dead letters is to have, with the reasons. They are pending until
   * it has them.
   */
  public Map<Long, String> dead() {
    return dead;
  }

  public WaitingPulls pulls() {
    return pulls;
  }

  /** What was not written yet. */
  public Progress progress() {
    return progress;
  }

  /** Number of the last delivery. */
  public long deliveredNumber() {
    return deliveredNumber;
  }

  /** The greatest sequence that was delivered. */
  public long deliveredSequence() {
    return deliveredSequence;
  }

  public long deliveredAt() {
    return deliveredAt;
  }

  public long floorNumber() {
    return isReordered ? Math.min(deliveredNumber, pending.lowestNumber() - 1) : floorNumber;
  }

  public long floorSequence() {
    return floorSequence;
  }

  public long acknowledgedAt() {
    return acknowledgedAt;
  }

  /** The first sequence that was not looked at. */
  public long next() {
    return next;
  }
}
