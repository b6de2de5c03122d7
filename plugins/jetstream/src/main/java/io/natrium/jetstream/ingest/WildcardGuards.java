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

  /** So many messages in flight are compared before the subject index is asked. */
  private static final int NEWEST = 16;

  /** The scan of the subject index is due anyway, unless a message in flight matches. */
  private static final int SUBJECTS_PER_MESSAGE = 16;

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
      guard.inFlight = Math.max(guard.inFlight, lastInFlight(guard));
      guard.checkedAt = inFlight.next();
    }
    if (guard.inFlight > messages.lastSequence()) {
      return guard.inFlight;
    }
    return guard.stored.advance(waiter) == Lookup.PENDING ? PENDING : guard.stored.result();
  }

  /** The last match in flight that a guard has not seen; else 0 or one that is stored. */
  private long lastInFlight(Guard guard) {
    if (guard.checkedAt == 0 && inFlight.count() > NEWEST) {
      long found = inFlight.last(guard.stored::chooses, inFlight.next() - NEWEST);
      if (found == 0) {
        found = guard.stored.scanWithin((long) SUBJECTS_PER_MESSAGE * inFlight.count());
      }
      if (found >= 0) {
        return found;
      }
    }
    return inFlight.last(guard.stored::chooses, guard.checkedAt);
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
