package io.natrium.jetstream.consumer;

import io.natrium.jetstream.messages.MessageCount;
import io.natrium.jetstream.messages.StoredMessages;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a consumer has not delivered yet: which is the next one, and how many there
 * are. Owned by the consumer.
 */
final class Upcoming {

  /** From {@link #first}: the search goes on in the next turn. */
  static final long SEARCHING = -1;

  /** From {@link #sizeOrMany}: more than any request asks for. */
  static final long MANY = Long.MAX_VALUE / 2;

  /** Steps that the searches of one turn may take. */
  private static final long TURN_STEPS = ConsumerSchedule.ROUND_STEPS / 4;

  private final StoredMessages messages;
  private final ConsumerState state;
  private FilterGroup group;

  /** Where only the last message of each subject is delivered: these, from {@link #at} on. */
  private long[] lasts;

  private int at;

  /** The count of the group at which nothing is left. */
  private long end;

  /** A count that is not finished, and what to subtract its value from for {@link #end}. */
  private @Nullable MessageCount counting;

  private long countingEnd;
  private int place = -1;
  private int unasked;

  /** The stream's count of steps at which the turn began, -1 outside a turn. */
  private long turnStart = -1;

  Upcoming(StoredMessages messages, ConsumerState state, FilterGroup group) {
    this.messages = messages;
    this.state = state;
    this.group = group;
  }

  /** Takes another filter. */
  void join(FilterGroup changed) {
    forget();
    group = changed;
    state.onFilterChanged();
  }

  FilterGroup group() {
    return group;
  }

  /** Forgets what was found and counted, because the state was set anew. */
  void forget() {
    stopCounting();
    lasts = null;
  }

  private void stopCounting() {
    group.stopCounting(this);
    group.unfinished().remove(counting);
    counting = null;
  }

  /** The place in the group's list of those who are told of removals, -1 for none. */
  int place() {
    return place;
  }

  void place(int changed) {
    place = changed;
  }

  /** The first sequence that was not looked at. */
  long next() {
    return state.next();
  }

  /** Limits the searches until {@link #endTurn}. */
  void beginTurn() {
    turnStart = messages.searchSteps();
  }

  /** Returns the steps that the searches of the turn have taken. */
  long endTurn() {
    long steps = messages.searchSteps() - turnStart;
    turnStart = -1;
    return steps;
  }

  /** The sequence of the next message, 0 if there is none; or {@link #SEARCHING}. */
  long first() {
    if (state.resume() > 0) {
      findLasts();
      if (at < lasts.length) {
        return lasts[at];
      }
      state.endSkipping();
      lasts = null;
    }
    if (state.next() > messages.lastSequence()) {
      return 0;
    }
    long left = stepsLeft();
    long found = left <= 0 ? -state.next() : group.seek(messages, state.next(), left);
    if (found < 0) {
      state.passTo(-found);
      return SEARCHING;
    }
    if (found == 0) {
      state.passTo(messages.lastSequence() + 1);
      end = group.stored();
    }
    return found;
  }

  private long stepsLeft() {
    return turnStart < 0 ? Long.MAX_VALUE : turnStart + TURN_STEPS - messages.searchSteps();
  }

  private void findLasts() {
    if (lasts == null) {
      long[] found = messages.lastPerSubject(state.next(), group.filter());
      int count = found.length;
      while (count > 0 && found[count - 1] > state.resume()) {
        count--;
      }
      lasts = count == found.length ? found : Arrays.copyOf(found, count);
      at = 0;
    }
  }

  /** Bytes of heap for the last messages of subjects. */
  long memory() {
    return lasts == null ? 0 : (long) Long.BYTES * lasts.length;
  }

  /** The first message was delivered. */
  void onDelivered() {
    at++;
    end++;
  }

  /** The first message is deleted or corrupt. */
  void onLost(long sequence) {
    at++;
    state.passTo(sequence + 1);
    stopCounting();
  }

  /**
   * A message is gone that was counted.
   *
   * @return how many are gone since somebody asked for the size
   */
  int onRemoved(long sequence) {
    if (sequence <= state.resume()) {
      return Integer.MAX_VALUE; // whether it was one of the last messages is not worth looking up
    }
    end++;
    return ++unasked;
  }

  /** How many messages there are. It may take long unless {@link #count} has returned true. */
  long size() {
    unasked = 0;
    count(Long.MAX_VALUE);
    return place < 0 ? 0 : Math.max(0, group.stored() - end);
  }

  /** Likewise if one turn's steps suffice, else {@link #MANY}. */
  long sizeOrMany() {
    return count(TURN_STEPS) ? size() : MANY;
  }

  /** Counts for a while, also if the search has used the turn up; true once the size is known. */
  boolean count() {
    return place >= 0 || count(Math.max(TURN_STEPS / 4, stepsLeft()));
  }

  /** Counts for about so many steps; true once the size is known. */
  boolean count(long maxSteps) {
    // The group counts messages before the start of this consumer too.
    if (place >= 0 || state.next() > messages.lastSequence() + 1) {
      return true;
    }
    MessageCount count = counting == null ? beginCount(maxSteps) : counting;
    if (count == null) {
      return false;
    }
    if (!count.advance(maxSteps)) {
      if (counting == null) {
        counting = count;
        group.unfinished().add(count);
      }
      return false;
    }
    stopCounting();
    end = countingEnd - count.value();
    group.count(this);
    return true;
  }

  private @Nullable MessageCount beginCount(long maxSteps) {
    countingEnd = group.stored();
    if (state.resume() == 0) {
      return messages.beginCount(state.next(), group.filter(), Math.max(maxSteps, TURN_STEPS));
    }
    findLasts();
    return MessageCount.of(lasts.length - at + messages.count(state.resume() + 1, group.filter()));
  }

  /** Whether a message that matches the filter will be delivered or waits for a settlement. */
  boolean needs(long sequence) {
    if (sequence < state.next() || sequence > state.resume()) {
      return state.needs(sequence);
    }
    findLasts();
    return Arrays.binarySearch(lasts, at, lasts.length, sequence) >= 0;
  }
}
