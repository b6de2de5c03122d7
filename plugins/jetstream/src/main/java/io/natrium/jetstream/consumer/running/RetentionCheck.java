package io.natrium.jetstream.consumer.running;

import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.consumer.filter.ConsumerIndex;
import io.natrium.jetstream.consumer.filter.FilterGroup;
import io.natrium.jetstream.consumer.filter.Member;
import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.SequenceQueue;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamListener;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.shared.log.Record;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets go of the messages that no consumer needs any more, where the stream keeps them for its
 * consumers only. Owned by the stream's thread.
 */
public final class RetentionCheck extends ConsumerSchedule.Entry {

  /** Messages that a sweep looks at in one round. */
  private static final int SWEPT_AT_ONCE = 4096;

  /** With more sweeps than this, one over all messages takes their place. */
  private static final int MAX_SWEEPS = 16;

  /** The chosen messages from the cursor to before {@code end} are still to be looked at. */
  private static final class Sweep {
    private final StoredMessages.Filter filter;
    private final long end;
    private final Cursor cursor = new Cursor();

    /**
     * Whether the cursor is at a message whose removal is pending. A seek could evict that load.
     */
    private boolean isAtMessage;

    Sweep(StoredMessages.Filter filter, long end) {
      this.filter = filter;
      this.end = end;
    }
  }

  private final StoredMessages messages;
  private final ConsumerIndex index;
  private final Record record = new Record();
  private final Deque<Sweep> sweeps = new ArrayDeque<>(1);
  private final ConsumerSchedule schedule;
  private final Waiter waiter = Waiter.retrying(this::wakeIfBusy);

  /** Settled messages whose index entries have to be loaded, or that were too many for a round. */
  private final SequenceQueue deferred = new SequenceQueue();

  private Retention retention;
  private long round;
  private int settledInRound;

  public RetentionCheck(
      StoredMessages messages,
      ConsumerIndex index,
      ConsumerSchedule schedule,
      Retention retention) {
    this.schedule = schedule;
    this.messages = messages;
    this.index = index;
    this.retention = retention;
  }

  private void wakeIfBusy() {
    if (!waiter.isWaiting() && (!sweeps.isEmpty() || !deferred.isEmpty())) {
      schedule.wake(this);
    }
  }

  /** Takes another retention. Whoever does it looks at all messages if there are any. */
  void configure(Retention changed) {
    if (changed != retention) {
      cancel();
    }
    retention = changed;
  }

  /** Ends all sweeps, because the consumers stop here. Whoever starts them again sweeps too. */
  void cancel() {
    deferred.clear();
    sweeps.clear();
    schedule.remove(this);
  }

  /** Does a slice of what a new consumer has to wait for, so that it gets no part of it. */
  public Lookup finish(Waiter request) {
    if (isUnfinished()) {
      proceed(WorkMeter.ROUND, request);
    }
    return isUnfinished() ? messages.defer(request) : Lookup.FOUND;
  }

  /** Does all of that which needs no disk. */
  public void finishAtOnce() {
    while (isUnfinished()) {
      if (proceed(Long.MAX_VALUE, waiter) == Lookup.PENDING) {
        return;
      }
    }
  }

  private boolean isUnfinished() {
    return !deferred.isEmpty() || (retention == Retention.INTEREST && !sweeps.isEmpty());
  }

  /** A consumer has settled a message. */
  public void settled(long sequence) {
    if (retention == Retention.LIMITS) {
      return;
    }
    long current = messages.readers().meter().round();
    settledInRound = current == round ? settledInRound + 1 : 1;
    round = current;
    if (settledInRound > 2 * SWEPT_AT_ONCE) { // one acknowledgement can cover millions
      deferred.add(sequence);
      wakeIfBusy();
    } else if (release(sequence, false, waiter) == Lookup.PENDING) {
      deferred.add(sequence);
    }
  }

  /** See {@link StreamListener#isSettling}. */
  boolean isSettling() {
    return !deferred.isEmpty() && !waiter.isWaiting();
  }

  /**
   * Lets go of a message unless it has to stay.
   *
   * @param untilAcknowledged whether it also stays unless some consumer has had it acknowledged
   */
  private Lookup release(long sequence, boolean untilAcknowledged, Waiter reader) {
    Lookup subject = index.lone() == null ? messages.describe(sequence, record) : Lookup.FOUND;
    Lookup need =
        subject == Lookup.FOUND ? need(sequence, untilAcknowledged, reader) : Lookup.ABSENT;
    if (need != Lookup.ABSENT) {
      return need;
    }
    Lookup prepared = messages.prepareRemoval(sequence, reader); // pending if the subject is
    if (prepared == Lookup.FOUND) {
      messages.readers().meter().spend(WorkMeter.REMOVAL);
      messages.settled(sequence);
    }
    return prepared;
  }

  /** Unless one group has all consumers, {@link #record} has the subject of the message. */
  private Lookup need(long sequence, boolean untilAcknowledged, Waiter reader) {
    FilterGroup lone = index.lone();
    if (lone != null) {
      return untilAcknowledged && !lone.hasAcknowledged(sequence)
          ? Lookup.FOUND
          : lone.needs(sequence, reader);
    }
    boolean lacksAck = untilAcknowledged;
    int count = index.match(record.message());
    for (int i = 0; i < count; i++) {
      Lookup need = index.matched(i).needs(sequence, reader);
      if (need != Lookup.ABSENT) {
        return need;
      }
      lacksAck = lacksAck && !index.matched(i).hasAcknowledged(sequence);
    }
    return Lookup.of(lacksAck);
  }

  /**
   * Looks at all messages, because a consumer came, went or changed. A work queue keeps what nobody
   * has acknowledged; other streams do not. Reads no message, and goes on in later rounds if there
   * are many.
   */
  public void sweep() {
    sweep(messages.consumerFilter(List.of()));
  }

  private void sweep(StoredMessages.Filter filter) {
    if (retention == Retention.LIMITS) {
      return;
    }
    long end = messages.lastSequence() + 1;
    if (retention == Retention.WORKQUEUE) {
      end = 0;
      for (FilterGroup group : index.groups()) {
        for (Member each : group.members()) {
          end = Math.max(end, each.state().next());
        }
      }
    }
    if (sweeps.size() >= MAX_SWEEPS) {
      sweeps.clear();
      sweep();
      return;
    }
    sweeps.add(new Sweep(filter, Math.min(end, neededFrom(filter))));
    if (sweeps.size() == 1) {
      work();
    }
  }

  /**
   * A sequence from which on all chosen messages are needed. Where a large stream has few subjects,
   * this spares a sweep the backlog of the remaining consumers.
   */
  private long neededFrom(StoredMessages.Filter filter) {
    long first = messages.firstSequence();
    if (messages.lastSequence() - first < SWEPT_AT_ONCE
        || messages.subjectCount() > SWEPT_AT_ONCE) {
      return Long.MAX_VALUE;
    }
    Map<FilterGroup, Long> byGroup = new IdentityHashMap<>();
    long[] neededFrom = {0};
    messages.describeLasts(
        last -> {
          if (filter.matches(last)) {
            long from = last.sequence() + 1;
            for (int i = index.match(last.message()) - 1; i >= 0; i--) {
              from =
                  Math.min(
                      from, byGroup.computeIfAbsent(index.matched(i), FilterGroup::needsAllFrom));
            }
            neededFrom[0] = Math.max(neededFrom[0], from);
          }
        });
    return neededFrom[0];
  }

  @Override
  void run(long now) {
    work();
  }

  @Override
  String account() {
    return messages.readers().account();
  }

  private void work() {
    if (!waiter.isWaiting()) {
      proceed(WorkMeter.ROUND, waiter);
      wakeIfBusy();
    }
  }

  private Lookup proceed(long maxSteps, Waiter reader) {
    for (int left = SWEPT_AT_ONCE; left > 0 && !deferred.isEmpty(); left--) {
      if (release(deferred.first(), false, reader) == Lookup.PENDING) {
        return Lookup.PENDING;
      }
      deferred.removeFirst();
      schedule.spend(WorkMeter.REMOVAL);
    }
    return sweeps.isEmpty() ? Lookup.FOUND : sweepSome(sweeps.element(), maxSteps, reader);
  }

  private Lookup sweepSome(Sweep sweep, long maxSteps, Waiter reader) {
    Cursor cursor = sweep.cursor;
    long start = messages.searchSteps();
    int swept = 0;
    Lookup next = Lookup.FOUND;
    for (long left = maxSteps;
        cursor.sequence < sweep.end && next != Lookup.PENDING && swept < SWEPT_AT_ONCE && left > 0;
        left = maxSteps - (messages.searchSteps() - start)) {
      next = sweep.isAtMessage ? Lookup.FOUND : messages.seek(cursor, sweep.filter, left, reader);
      if (next == Lookup.ABSENT) {
        cursor.at(sweep.end);
      } else if (next == Lookup.FOUND && cursor.sequence < sweep.end) {
        next = release(cursor.sequence, retention == Retention.WORKQUEUE, reader);
        sweep.isAtMessage = next == Lookup.PENDING;
        cursor.sequence += sweep.isAtMessage ? 0 : 1;
      }
      swept++;
    }
    if (cursor.sequence >= sweep.end) {
      sweeps.remove(sweep);
      schedule.spend(WorkMeter.ROUND * swept / SWEPT_AT_ONCE);
    } else {
      schedule.spend(WorkMeter.ROUND);
    }
    return next;
  }

  /**
   * A consumer passes over messages. A work queue keeps them, since nobody has acknowledged them.
   */
  public void sweepInterest(FilterGroup passed) {
    if (retention == Retention.INTEREST) {
      sweep(passed.filter());
    }
  }
}
