package io.natrium.jetstream.shard;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.ingest.PublishOrder;
import io.natrium.jetstream.ingest.Stall;
import io.natrium.spi.session.Message;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages of one line of the {@link Parking} that wait for a stalled archive, and those that
 * must not overtake them. Owner: the shard.
 */
@NullMarked
final class StalledLine {
  private static final Logger LOG = LoggerFactory.getLogger(StalledLine.class);

  /** Bytes of heap for an entry, beside its message and the keys of its order. */
  private static final int ENTRY_BYTES = 512;

  /**
   * A message without a reply subject cannot be refused. If there is no room for it, it holds up
   * its stream until the read has taken so long, and only then is dropped.
   */
  private static final long MAX_HOLD_MILLIS = 5_000;

  private enum State {
    /** Nothing here can go on, and other messages pass. */
    WAITING,
    /** Likewise, but a message that has found no room holds up the others. */
    FULL,
    /**
     * Some may go on. Other messages wait for that, or they could starve one that needs a commit.
     */
    DUE
  }

  private static final class Entry {
    final Parking.Target target;
    final Message message;
    final PublishOrder order;
    final boolean isOnlyReceiver;
    @Nullable Stall stall;

    Entry(Parking.Target target, Message message, PublishOrder order) {
      this.target = target;
      this.message = message;
      this.order = order;
      isOnlyReceiver = target.isOnlyReceiver();
    }
  }

  private final StallBudget budget;
  private final WriteWindow.Writer writer;
  private final String archive;
  private final Set<Entry> entries = new LinkedHashSet<>();

  /** What all entries hold up. */
  private PublishOrder held = new PublishOrder();

  /** The longest wait that has not been resumed yet. */
  private Stall longest;

  private State state = State.WAITING;

  StalledLine(StallBudget budget, WriteWindow.Writer writer, Stall first) {
    this.budget = budget;
    this.writer = writer;
    archive = first.read().archive();
    longest = first;
  }

  boolean isFinished() {
    return entries.isEmpty() && state != State.FULL;
  }

  boolean isFull() {
    return state == State.FULL;
  }

  /** Whether a message has to wait until what is in flight is applied. */
  boolean awaitsCommit() {
    return state == State.DUE
        && !entries.isEmpty()
        && !entries.iterator().next().target.isLoading();
  }

  /** Passes a later message to its target, or keeps it; false if it has to come again. */
  boolean offer(Parking.Target target, Message message, long now) {
    if (state != State.WAITING) {
      return false;
    }
    PublishOrder order = target.order(message);
    if (order.follows(held)) {
      return add(target, message, order, null);
    }
    if (target.offer(message, now)) {
      return true;
    }
    Stall stall = target.takeStall();
    return stall != null && add(target, message, order, stall);
  }

  /**
   * Keeps a message, or refuses it; false if it has to come again.
   *
   * @param stall null if it only follows another one
   */
  boolean add(Parking.Target target, Message message, PublishOrder order, @Nullable Stall stall) {
    if (budget.tryAdd(archive, size(message, order))) {
      Entry entry = new Entry(target, message.copy(), order);
      entries.add(entry);
      held.include(order);
      if (stall != null) {
        await(entry, stall);
      }
    } else if (target.answers(message)) {
      target.refuse(message);
    } else if (longest.read().millis() < MAX_HOLD_MILLIS) {
      state = State.FULL;
      longest.resumed().thenRun(() -> state = State.DUE);
      return false;
    } else {
      budget.dropped(archive);
    }
    return true;
  }

  private static long size(Message message, PublishOrder order) {
    return ENTRY_BYTES + Parking.size(message) + order.memory();
  }

  private void await(Entry entry, Stall stall) {
    entry.stall = stall;
    note(stall);
    stall.resumed().thenRun(() -> state = State.DUE);
  }

  private void note(Stall stall) {
    if (longest.resumed().isDone() || stall.read().millis() > longest.read().millis()) {
      longest = stall;
    }
  }

  /** Offers the messages again whose wait has ended, in their order. */
  void run(long now, WriteWindow window) {
    if (state != State.DUE) {
      return;
    }
    state = State.WAITING;
    held = new PublishOrder();
    for (Iterator<Entry> all = entries.iterator(); all.hasNext() && state == State.WAITING; ) {
      Entry entry = all.next();
      if (entry.stall != null && !entry.stall.resumed().isDone()) {
        note(entry.stall);
      } else if (!entry.order.follows(held) && pass(entry, window, now)) {
        all.remove();
        budget.release(archive, size(entry.message, entry.order));
        continue;
      }
      held.include(entry.order);
    }
  }

  private boolean pass(Entry entry, WriteWindow window, long now) {
    Parking.Target target = entry.target;
    try {
      if (entry.isOnlyReceiver && target.redirect(entry.message)) {
        return true;
      }
      if (!target.isLoading()
          && window.admit(writer, Parking.size(entry.message))
          && target.offer(entry.message, now)) {
        return true;
      }
    } catch (RuntimeException e) {
      LOG.error("A message to JetStream failed", e);
      target.fail(entry.message, Intake.INTERNAL_ERROR);
      return true;
    }
    Stall stall = target.takeStall();
    if (stall == null) {
      state = State.DUE;
    } else {
      await(entry, stall);
    }
    return false;
  }

  /** Answers all messages with an error, because the shard ends. */
  void failAll(ApiError error) {
    entries.forEach(entry -> entry.target.fail(entry.message, error));
  }
}
