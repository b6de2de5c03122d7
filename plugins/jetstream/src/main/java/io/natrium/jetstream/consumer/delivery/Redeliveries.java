package io.natrium.jetstream.consumer.delivery;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.consumer.state.PendingMessages;
import io.natrium.jetstream.messages.SequenceQueue;
import io.natrium.jetstream.messages.Timestamp;

/**
 * The messages that are to be delivered again, in the order in which they get their turn. Times are
 * found by walking through all pending messages, seldom enough to cost little however many there
 * are. Owned by the consumer.
 */
final class Redeliveries {

  private static final long NEVER = Long.MAX_VALUE;

  /** Messages whose times end together are delivered together. */
  private static final long SPACING = 1_000_000;

  private static final long SPACING_FOR_EACH = 100;
  private static final int FEW = 64;

  private final PendingMessages pending;
  private final SequenceQueue spent = new SequenceQueue();
  private SequenceQueue queue = new SequenceQueue();
  private int maxDeliver = Integer.MAX_VALUE;
  private int maxDeliverOnNak = Integer.MAX_VALUE;
  private long[] waits = {};
  private long due;

  Redeliveries(PendingMessages pending) {
    this.pending = pending;
  }

  /** Takes a changed configuration. */
  void configure(ConsumerConfig config) {
    maxDeliver = config.maxDeliver() > 0 ? config.maxDeliver() : Integer.MAX_VALUE;
    // Otherwise, as in nats-server, the next pull finds that a message with a NAK is spent.
    boolean atOnce = maxDeliver == 1 || !config.deadLetterStream().isEmpty();
    maxDeliverOnNak = atOnce ? maxDeliver : Integer.MAX_VALUE;
    if (config.backoff().isEmpty()) {
      long wait = Timestamp.span(config.ackWait());
      waits = wait > 0 ? new long[] {wait} : new long[0];
    } else {
      waits = config.backoff().stream().mapToLong(Timestamp::span).toArray();
    }
    due = 0;
  }

  /** How long to wait for the acknowledgement of a delivery, in ns. */
  long ackWait(int deliveries) {
    return waits.length == 0 ? NEVER : waits[Math.min(Math.max(1, deliveries), waits.length) - 1];
  }

  /** A message was delivered. */
  void delivered(int deliveries, long now) {
    if (waits.length > 0) {
      due = Math.min(due, now + ackWait(deliveries));
    }
  }

  void onNak(int slot) {
    add(slot, maxDeliverOnNak);
  }

  /** Queues a message, unless it is queued. After {@code max} deliveries it is spent. */
  private void add(int slot, int max) {
    if (pending.isQueued(slot)) {
      return;
    }
    pending.queued(slot, true);
    if (pending.deliveries(slot) >= max) {
      spent.add(pending.sequence(slot));
    } else {
      queue.add(pending.sequence(slot));
      if (queue.size() > 2 * pending.size() + FEW) {
        forgetSettled();
      }
    }
  }

  /** Gives a message time until a moment, and takes it out of the queue. */
  long postpone(int slot, long until) {
    pending.queued(slot, false);
    due = Math.min(due, until);
    int deliveries = pending.deliveries(slot);
    return waits.length == 0 ? until : until - ackWait(deliveries);
  }

  /** The sequence of the message whose turn it is, 0 for none. It stays in the queue. */
  long first() {
    return first(queue);
  }

  /** Takes the message whose turn it is out of the queue. It is not queued again. */
  void skipFirst() {
    queue.removeFirst();
  }

  /** The sequence of a message that is not to be delivered again, 0 for none. */
  long takeSpent() {
    long sequence = first(spent);
    if (sequence != 0) {
      spent.removeFirst();
    }
    return sequence;
  }

  private long first(SequenceQueue of) {
    while (!of.isEmpty()) {
      int slot = pending.find(of.first());
      if (slot >= 0 && pending.isQueued(slot)) {
        return of.first();
      }
      of.removeFirst();
    }
    return 0;
  }

  int size() {
    return queue.size();
  }

  void clear() {
    queue.clear();
    spent.clear();
    due = 0;
  }

  long due() {
    if (!spent.isEmpty()) {
      return 0;
    }
    return pending.size() == 0 ? NEVER : due;
  }

  /** Queues the messages whose time has ended. */
  void onTime(long now) {
    if (now < due) {
      return;
    }
    due = NEVER;
    if (pending.size() == 0 || waits.length == 0) {
      return;
    }
    long next = NEVER;
    for (int slot = 0; slot < pending.slots(); slot++) {
      if (pending.isHole(slot) || pending.isQueued(slot) || pending.isHeld(slot)) {
        continue;
      }
      long end = pending.time(slot) + ackWait(pending.deliveries(slot));
      if (end <= now) {
        add(slot, maxDeliver);
      } else {
        next = Math.min(next, end);
      }
    }
    due = Math.max(next, now + SPACING + pending.size() * SPACING_FOR_EACH);
  }

  /** Forgets entries whose messages are settled or stand further back as well. */
  private void forgetSettled() {
    SequenceQueue kept = new SequenceQueue();
    for (int i = 0; i < queue.size(); i++) {
      int slot = pending.find(queue.get(i));
      if (slot >= 0 && pending.isQueued(slot)) {
        pending.queued(slot, false);
        kept.add(queue.get(i));
      }
    }
    for (int i = 0; i < kept.size(); i++) {
      pending.queued(pending.find(kept.get(i)), true);
    }
    queue = kept;
  }
}
