package io.natrium.jetstream.consumer;

import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.shared.log.Record;
import java.util.List;

/**
 * Lets go of the messages that no consumer needs any more, where the stream keeps them for its
 * consumers only. Owned by the stream's thread.
 */
final class RetentionCheck {

  private final StoredMessages messages;
  private final ConsumerIndex index;
  private final Record record = new Record();
  private Retention retention;

  RetentionCheck(StoredMessages messages, ConsumerIndex index, Retention retention) {
    this.messages = messages;
    this.index = index;
    this.retention = retention;
  }

  /** Takes another retention. Whoever does it looks at all messages if there are any. */
  void configure(Retention changed) {
    retention = changed;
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
   * has acknowledged; other streams do not. Reads no message.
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
    for (long sequence = messages.next(messages.firstSequence(), filter);
        sequence != 0 && sequence < end;
        sequence = messages.next(sequence + 1, filter)) {
      if (!isNeeded(sequence, retention == Retention.WORKQUEUE)) {
        messages.settled(sequence);
      }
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
