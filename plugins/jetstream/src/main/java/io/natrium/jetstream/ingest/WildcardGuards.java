package io.natrium.jetstream.ingest;

import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.LastMessage;
import io.natrium.jetstream.messages.MessageQueries;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the last messages of the wildcards in the guards of one publish, or of its atomic batch.
 * The publish is offered again after each slice. Owner: the shard.
 */
@NullMarked
final class WildcardGuards {
  /** In place of a sequence that is not known yet. */
  static final long PENDING = -1;

  private static final class Guard {
    final LastMessage stored;

    /** The last match that was in flight, and the stream's next sequence at that time. */
    long inFlight;

    long checkedAt;

    Guard(LastMessage stored) {
      this.stored = stored;
    }
  }

  private final MessageQueries messages;
  private final InFlight inFlight;
  private final Waiter waiter = Waiter.retrying(this::resumed);
  private final Map<String, Guard> guards = new HashMap<>();

  /** The work of this turn. */
  private long steps;

  /** Whether it has waited for this turn, and so need not yield. */
  private boolean hasTurn;

  WildcardGuards(MessageQueries messages, InFlight inFlight) {
    this.messages = messages;
    this.inFlight = inFlight;
  }

  private void resumed() {
    steps = 0;
    hasTurn = true;
  }

  boolean isWaiting() {
    return waiter.isWaiting();
  }

  /** The last message with a subject, also of those in flight; 0 for none, or {@link #PENDING}. */
  long latest(String subject) {
    Guard guard = guards.get(subject);
    if (guard == null) {
      if (steps >= ReadQueue.SLICE_STEPS || (!hasTurn && messages.readers().meter().mustYield())) {
        messages.defer(waiter);
        return PENDING;
      }
      guard = new Guard(messages.findLast(messages.filter(List.of(subject))));
      guard.stored.follow();
      guards.put(subject, guard);
    }
    long before = messages.searchSteps();
    long latest = latest(guard);
    steps += messages.searchSteps() - before;
    return latest;
  }

  private long latest(Guard guard) {
    if (guard.checkedAt != inFlight.next()) {
      guard.inFlight =
          Math.max(guard.inFlight, inFlight.last(guard.stored::chooses, guard.checkedAt));
      guard.checkedAt = inFlight.next();
    }
    if (guard.inFlight > messages.lastSequence()) {
      return guard.inFlight;
    }
    return guard.stored.advance(waiter) == Lookup.PENDING ? PENDING : guard.stored.result();
  }

  /** The publish is decided, or what was in flight is rejected. */
  void clear() {
    if (!guards.isEmpty()) {
      guards.values().forEach(guard -> guard.stored.close());
      guards.clear();
      steps = 0;
      hasTurn = false;
    }
  }
}
