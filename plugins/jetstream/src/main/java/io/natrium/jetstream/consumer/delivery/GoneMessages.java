package io.natrium.jetstream.consumer.delivery;

import io.natrium.jetstream.consumer.info.ConsumerEvents;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.PendingMessages;
import io.natrium.jetstream.consumer.state.Progress.Step;
import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.work.WorkMeter;

/** Forgets the pending messages of a consumer that have left the stream. Owner: the shard. */
public final class GoneMessages {

  private static final String DELETED = "Unacknowledged message was deleted";

  /** Steps for looking a message up. */
  private static final int LOOKUP = 16;

  /** Pending messages that are looked at in one piece. */
  private static final int AT_ONCE = 2048;

  private final StoredMessages messages;
  private final ConsumerEvents events;
  private final String consumer;
  private final ConsumerState state;
  private final PendingMessages pending;

  /** The stream's {@link #removals} when all pending messages were last known to be there. */
  private long checkedAt = -1;

  /** Where {@link #dropSome} goes on, and how many more passes over all it has to end. */
  private long next;

  private int passes;

  GoneMessages(ConsumerContext context, String consumer, ConsumerState state) {
    this.consumer = consumer;
    this.state = state;
    messages = context.messages();
    events = context.events();
    pending = state.pending();
  }

  /** Forgets a message that is gone from the stream. */
  void drop(int slot, long now) {
    long sequence = pending.sequence(slot);
    long number = pending.number(slot);
    int deliveries = pending.deliveries(slot);
    boolean wasDelivered = !pending.isHeld(slot);
    state.take(Step.ACKNOWLEDGED, sequence, now);
    if (wasDelivered) {
      events.terminated(consumer, sequence, number, deliveries, DELETED);
      messages.readers().meter().spend(WorkMeter.sending(1, 0));
    }
  }

  /** Forgets a message that is gone from the stream; gives whether it was pending. */
  public boolean onRemoved(long sequence, long now) {
    int slot = pending.find(sequence);
    if (slot >= 0) {
      drop(slot, now);
    }
    return slot >= 0;
  }

  /** Forgets all that are known to be gone without a load. Many are left to {@link #dropSome}. */
  public void dropAll(long now) {
    if (pending.size() <= AT_ONCE || !mayHaveGone()) {
      dropAll(true, now);
    } else {
      passes = next == 0 ? 1 : 2;
    }
  }

  /** Does a slice of that; returns whether more is left. */
  public boolean dropSome(long now) {
    for (int left = AT_ONCE; left > 0 && passes > 0; left--) {
      int slot = pending.slotFrom(next);
      if (slot < 0) {
        next = 0;
        passes--;
      } else {
        next = pending.sequence(slot) + 1;
        if (!messages.mayContain(next - 1)) {
          drop(slot, now);
        }
        messages.readers().meter().spend(LOOKUP);
      }
    }
    return passes > 0;
  }

  /** Forgets them in one piece, and with an advisory for each only if {@code tells}. */
  public void dropAll(boolean tells, long now) {
    long first = messages.firstSequence();
    int slot = mayHaveGone() ? pending.slots() : 0;
    messages.readers().meter().spend((long) LOOKUP * slot);
    while (slot > 0) {
      // Backwards: what is taken out there moves no slot before it.
      slot = Math.min(slot, pending.slots()) - 1;
      if (slot >= 0 && !pending.isHole(slot)) {
        long sequence = pending.sequence(slot);
        boolean isGone = sequence < first || !messages.mayContain(sequence);
        if (isGone && tells) {
          drop(slot, now);
        } else if (isGone) {
          state.take(Step.ACKNOWLEDGED, sequence, now);
        }
      }
    }
    state.givenUp().removeBelow(first);
  }

  /** Grows with each message that is removed. */
  public long removals() {
    return messages.lastSequence() - messages.size();
  }

  private boolean mayHaveGone() {
    int first = pending.slotFrom(0);
    return first >= 0
        && checkedAt != removals()
        && (messages.hasGaps()
            || pending.sequence(first) < messages.firstSequence()
            || state.next() > messages.lastSequence() + 1);
  }

  /**
   * Forgets a slice of those from a cursor on, also if only a paged-out index knows them to be
   * gone.
   *
   * @param removals what {@link #removals} was before the first slice
   */
  public Lookup dropFrom(Cursor cursor, long removals, Waiter request, long now) {
    WorkMeter meter = messages.readers().meter();
    long maxSteps = meter.steps() + ReadQueue.SLICE_STEPS;
    int slot = mayHaveGone() ? pending.slotFrom(cursor.sequence) : -1;
    while (slot >= 0 && slot < pending.slots()) {
      Lookup found =
          pending.isHole(slot)
              ? Lookup.FOUND
              : messages.contains(cursor.at(pending.sequence(slot)).sequence, request);
      if (found == Lookup.PENDING) {
        return found;
      }
      if (meter.steps() >= maxSteps) {
        return messages.defer(request);
      }
      meter.spend(pending.isHole(slot) ? 0 : LOOKUP);
      if (found == Lookup.ABSENT) {
        drop(slot, now);

        slot = pending.slotFrom(cursor.sequence + 1);
      } else {
        slot++;
      }
    }
    checkedAt = removals;
    cursor.at(Long.MAX_VALUE);
    return Lookup.FOUND;
  }
}
