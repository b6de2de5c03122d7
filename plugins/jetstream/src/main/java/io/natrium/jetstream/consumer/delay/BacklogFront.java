package io.natrium.jetstream.consumer.delay;

import io.natrium.jetstream.consumer.delivery.Consumer;
import io.natrium.jetstream.consumer.filter.Upcoming;
import io.natrium.jetstream.consumer.state.PendingMessages;
import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.messages.StoredMessages;

/**
 * Finds the oldest pending and the oldest undelivered message of a consumer in the resident index.
 * Each search is bounded, and goes on where the last has stopped. Owner: the shard.
 */
final class BacklogFront {

  /** Pending messages that one search checks for whether they are gone. */
  private static final int MAX_CHECKED = 256;

  /** A message, or a bound before it. Its time stays exact when its entry is paged out later. */
  static final class Mark extends Cursor {
    /** Pending while the time is only a lower bound. */
    Lookup state = Lookup.ABSENT;

    long time;

    long age(long now) {
      return state == Lookup.ABSENT ? 0 : Math.max(0, now - time);
    }

    private void take(Lookup found, StoredMessages messages) {
      state = found == Lookup.FOUND && messages.isPagedOut(sequence) ? Lookup.PENDING : found;
      time = found == Lookup.ABSENT ? 0 : messages.earliestTime(sequence);
    }
  }

  final Mark pending = new Mark();
  final Mark undelivered = new Mark();

  Mark oldest() {
    return pending.state == Lookup.ABSENT ? undelivered : pending;
  }

  void update(Consumer consumer, StoredMessages messages, long maxSteps) {
    findPending(consumer.state().pending(), messages);
    Upcoming upcoming = consumer.upcoming();
    long from = upcoming.lowerBound();
    if (undelivered.state != Lookup.FOUND
        || undelivered.sequence < from
        || !messages.mayContain(undelivered.sequence)) {
      undelivered.at(Math.max(undelivered.sequence, from));
      Lookup found =
          undelivered.sequence > messages.lastSequence()
              ? Lookup.ABSENT
              : upcoming.group().peek(messages, undelivered, maxSteps);
      if (found == Lookup.ABSENT) {
        undelivered.at(messages.lastSequence() + 1);
      }
      undelivered.take(found, messages);
    }
  }

  private void findPending(PendingMessages all, StoredMessages messages) {
    if (all.size() == 0 && pending.state == Lookup.ABSENT) {
      return; // storing the same state again would give the collector a card to scan
    }
    for (int left = MAX_CHECKED; left > 0; left--) {
      int slot = all.slotFrom(Math.max(pending.sequence, messages.firstSequence()));
      if (slot < 0) {
        break;
      }
      long sequence = all.sequence(slot);
      if (messages.mayContain(sequence)) {
        if (pending.state != Lookup.FOUND || sequence != pending.sequence) {
          pending.at(sequence);
          pending.take(Lookup.FOUND, messages);
        }
        return;
      }
      pending.at(sequence + 1);
      pending.state = Lookup.ABSENT;
    }
    pending.state = Lookup.ABSENT;
  }
}
