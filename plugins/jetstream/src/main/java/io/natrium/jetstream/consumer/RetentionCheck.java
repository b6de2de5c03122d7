package io.natrium.jetstream.consumer;

import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.messages.MessageLoader;
import io.natrium.jetstream.messages.StoredMessages;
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
final class RetentionCheck extends ConsumerSchedule.Entry {

  /** Messages that a sweep looks at in one round. */
  private static final int SWEPT_AT_ONCE = 4096;

  /** With more sweeps than this, one over all messages takes their place. */
  private static final int MAX_SWEEPS = 16;

  /** The chosen messages from {@code next} to before {@code end} are still to be looked at. */
  private static final class Sweep {
    private final StoredMessages.Filter filter;
    private final long end;
    private long next;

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
  private final MessageLoader loader;
  private Retention retention;

  RetentionCheck(
      StoredMessages messages,
      ConsumerIndex index,
      ConsumerSchedule schedule,
      Retention retention) {
    this.schedule = schedule;
    this.messages = messages;
    this.index = index;
    this.retention = retention;
    loader = new MessageLoader(messages, this::loaded);
  }

  private void loaded() {
    if (!sweeps.isEmpty()) {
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
    sweeps.clear();
    schedule.remove(this);
  }

  /** Ends what the sweeps have begun, so that a new consumer does not get a part of it. */
  void finishSweeps() {
    while (retention == Retention.INTEREST && !sweeps.isEmpty()) {
      sweepSome(true);
    }
  }

  /** A consumer has settled a message. */
  void settled(long sequence) {
    if (retention != Retention.LIMITS && !isNeeded(sequence, false)) {
      messages.settled(sequence);
    }
  }

  /**
   * Whether a message has to stay.
   *
   * @param untilAcknowledged whether it also stays unless some consumer has had it acknowledged
   */
  private boolean isNeeded(long sequence, boolean untilAcknowledged) {
    FilterGroup lone = index.lone();
    if (lone != null) {
      return lone.needs(sequence) || untilAcknowledged && !lone.hasAcknowledged(sequence);
    }
    if (!messages.describe(sequence, record)) {
      return false;
    }
    boolean lacksAck = untilAcknowledged;
    int count = index.match(record.message());
    for (int i = 0; i < count; i++) {
      if (index.matched(i).needs(sequence)) {
        return true;
      }
      lacksAck = lacksAck && !index.matched(i).hasAcknowledged(sequence);
    }
    return lacksAck;
  }

  /**
   * Looks at all messages, because a consumer came, went or changed. A work queue keeps what nobody
   * has acknowledged; other streams do not. Reads no message, and goes on in later rounds if there
   * are many.
   */
  void sweep() {
    sweep(messages.filter(List.of()));
  }

  private void sweep(StoredMessages.Filter filter) {
    if (retention == Retention.LIMITS) {
      return;
    }
    long end = messages.lastSequence() + 1;
    if (retention == Retention.WORKQUEUE) {
      end = 0;
      for (FilterGroup group : index.groups()) {
        for (ScheduledConsumer each : group.members()) {
          end = Math.max(end, each.consumer().state().next());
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
      sweepSome(false);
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
    long neededFrom = 0;
    long[] lasts = messages.lastPerSubject(first, messages.choice(List.of()));
    for (long last : lasts) {
      if (messages.describe(last, record) && filter.matches(record)) {
        long from = last + 1;
        for (int i = index.match(record.message()) - 1; i >= 0; i--) {
          from =
              Math.min(from, byGroup.computeIfAbsent(index.matched(i), FilterGroup::needsAllFrom));
        }
        neededFrom = Math.max(neededFrom, from);
      }
    }
    return neededFrom;
  }

  @Override
  void run(long now) {
    if (!sweeps.isEmpty()) {
      sweepSome(false);
    }
  }

  private void sweepSome(boolean mayWait) {
    Sweep sweep = sweeps.element();
    long limit = messages.searchSteps() + ConsumerSchedule.ROUND_STEPS;
    int swept = 0;
    while (sweep.next < sweep.end && swept < SWEPT_AT_ONCE && messages.searchSteps() < limit) {
      long found =
          messages.seek(
              sweep.next, sweep.filter, mayWait ? Long.MAX_VALUE : limit - messages.searchSteps());
      if (found > 0 && found < sweep.end && !isNeeded(found, retention == Retention.WORKQUEUE)) {
        messages.settled(found);
      }
      sweep.next = found == 0 ? sweep.end : found < 0 ? -found : found + 1;
      swept++;
      if (found < 0 && sweep.next < sweep.end && !loader.loadIndex()) {
        return;
      }
    }
    if (sweep.next >= sweep.end) {
      sweeps.remove(sweep);
      schedule.spend(ConsumerSchedule.ROUND_STEPS * swept / SWEPT_AT_ONCE);
    } else {
      schedule.spend(ConsumerSchedule.ROUND_STEPS);
    }
    if (!sweeps.isEmpty()) {
      schedule.wake(this);
    }
  }

  /**
   * A consumer passes over messages. A work queue keeps them, since nobody has acknowledged them.
   */
  void sweepInterest(FilterGroup passed) {
    if (retention == Retention.INTEREST) {
      sweep(passed.filter());
    }
  }
}
