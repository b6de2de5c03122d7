package io.natrium.jetstream.consumer.filter;

import static java.util.Objects.requireNonNull;

import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.MessageCount;
import io.natrium.jetstream.messages.Query;
import io.natrium.jetstream.messages.StoredMessages;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a consumer has not delivered yet: which is the next one, and how many there
 * are. Owned by the consumer.
 */
public final class Upcoming {

  /** Steps that the searches of one turn may take. */
  private static final long TURN_STEPS = ReadQueue.SLICE_STEPS;

  private static final int MAX_RESTARTS = 4;

  private final StoredMessages messages;
  private final ConsumerState state;
  private final Cursor cursor = new Cursor();

  /** Finishes a count that nobody may ask for again, because an open count costs each publish. */
  private final Waiter background = Waiter.retrying(this::countOn);

  private FilterGroup group;

  /** Where only the last message of each subject is delivered: these, from {@link #at} on. */
  private long @Nullable [] lasts;

  private int at;

  /** The search for those, until it is finished. */
  private @Nullable Query<long[]> findingLasts;

  private int restarts;

  /** The count of the group at which nothing is left. */
  private long end;

  /** A count that is not finished. */
  private @Nullable MessageCount counting;

  private int place = -1;
  private int unasked;

  /** Messages that were delivered for the first time, or held for their keys. */
  private long taken;

  /** Messages that limits have removed before that, of the first {@link #evictionsSeen}. */
  private long missed;

  private long evictionsSeen;

  /** The stream's count of steps at which the turn began, -1 outside a turn. */
  private long turnStart = -1;

  public Upcoming(StoredMessages messages, ConsumerState state, FilterGroup group) {
    this.messages = messages;
    this.state = state;
    this.group = group;
    evictionsSeen = group.evictions().total();
  }

  /** Takes another filter. */
  public void join(FilterGroup changed) {
    forget();
    group = changed;
    evictionsSeen = group.evictions().total();
    state.onFilterChanged();
  }

  public FilterGroup group() {
    return group;
  }

  /** Forgets what was found and counted, because the state was set anew. */
  public void forget() {
    countMissed();
    stopCounting();
    lasts = null;
    findingLasts = null;
  }

  /**
   * Many messages are gone. A long search starts over only a few times, or purges could starve it.
   */
  public void onPurged() {
    countMissed();
    group.stopCounting(this);
    if (state.resume() == 0 || (findingLasts == null && counting == null)) {
      lasts = null;
      restarts = 0;
    } else if (messages.isNarrow(group.filter())) {
      lasts = null;
      findLastsAtOnce();
    } else if (restarts < MAX_RESTARTS) {
      restarts++;
      lasts = null;
      beginLasts();
    }
  }

  private void beginLasts() {
    findingLasts = messages.lastPerSubject(state.next(), state.resume(), group.filter());
  }

  private void stopCounting() {
    group.stopCounting(this);
    if (counting != null) {
      counting.close();
      counting = null;
    }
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

  /** From this sequence on, every matching message is to be delivered. */
  long needsAllFrom() {
    return Math.max(state.next(), state.resume() + 1);
  }

  /** Nothing before this sequence is to be delivered, as far as that is known without a search. */
  public long lowerBound() {
    if (place >= 0 && group.stored() <= end) {
      return messages.lastSequence() + 1;
    }
    if (state.resume() == 0 || lasts == null) {
      return state.next();
    }
    return at < lasts.length ? lasts[at] : needsAllFrom();
  }

  /**
   * Arrivals less deliveries. It changes like the {@link #size} without removals, and needs no
   * count.
   */
  public long balance() {
    return group.stored() - taken;
  }

  /** How many messages limits have removed undelivered. Call it before the position changes. */
  public long countMissed() {
    addMissed(group.evictions().count(evictionsSeen, needsAllFrom()));
    return missed;
  }

  long evictionsSeen() {
    return evictionsSeen;
  }

  /** It has missed so many of the evictions that it has not seen yet. */
  void addMissed(int more) {
    missed += more;
    evictionsSeen = group.evictions().total();
  }

  /** Counts an evicted message that was waiting for its key. */
  void missIfHeld(long sequence) {
    missed += state.pending().holds(sequence) ? 1 : 0;
  }

  /** Limits the searches until {@link #endTurn}. */
  public void beginTurn() {
    countMissed();
    turnStart = messages.searchSteps();
  }

  /** Returns the steps that the searches of the turn have taken. */
  public long endTurn() {
    long steps = messages.searchSteps() - turnStart;
    turnStart = -1;
    return steps;
  }

  /** Looks for the next message, which is {@link #first} if it is found. */
  public Lookup findFirst(Waiter waiter) {
    if (counting != null && count(waiter) == Lookup.PENDING) {
      return Lookup.PENDING; // the search could evict the chunk that the count has loaded
    }
    if (state.resume() > 0) {
      if (findLasts(waiter) == Lookup.PENDING) {
        return Lookup.PENDING;
      }
      if (at < requireNonNull(lasts).length) {
        cursor.at(lasts[at]);
        return Lookup.FOUND;
      }
      state.endSkipping();
      lasts = null;
    }
    if (state.next() > messages.lastSequence()) {
      return Lookup.ABSENT;
    }
    long left = stepsLeft();
    if (left <= 0) {
      return messages.defer(waiter);
    }
    Lookup found = group.seek(messages, cursor.at(state.next()), left, waiter);
    if (found == Lookup.PENDING) {
      state.passTo(cursor.sequence);
    } else if (found == Lookup.ABSENT) {
      state.passTo(messages.lastSequence() + 1);
      end = group.stored();
    }
    return found;
  }

  public long first() {
    return cursor.sequence;
  }

  private long stepsLeft() {
    return turnStart < 0 ? Long.MAX_VALUE : turnStart + TURN_STEPS - messages.searchSteps();
  }

  private Lookup findLasts(Waiter waiter) {
    if (lasts == null) {
      if (findingLasts == null) {
        beginLasts();
      }
      if (requireNonNull(findingLasts).advance(waiter) == Lookup.PENDING) {
        return Lookup.PENDING;
      }
      takeLasts(findingLasts.result());
    }
    return Lookup.FOUND;
  }

  private void findLastsAtOnce() {
    if (lasts == null) {
      takeLasts(messages.lastPerSubjectAtOnce(state.next(), state.resume(), group.filter()));
    }
  }

  private void takeLasts(long[] found) {
    lasts = found;
    at = 0;
    findingLasts = null;
  }

  /** Bytes of heap for the last messages of subjects. */
  public long memory() {
    return lasts == null ? 0 : (long) Long.BYTES * lasts.length;
  }

  /** The first message was delivered. */
  public void onDelivered() {
    taken++;
    at++;
    end++;
  }

  /** The first message is deleted or corrupt. */
  public void onLost(long sequence) {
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

  /** Whether {@link #size} is exact. The group counts messages before the consumer's start too. */
  public boolean isCounted() {
    return place >= 0 || state.next() > messages.lastSequence() + 1;
  }

  /**
   * How many messages there are; an upper bound unless they {@linkplain #isCounted are counted}.
   */
  public long size() {
    unasked = 0;
    return Math.max(
        0,
        place >= 0
            ? group.stored() - end
            : messages.lastSequence() + 1 - Math.max(state.next(), messages.firstSequence()));
  }

  /** The {@link #size} after one slice of counting. The count goes on by itself. */
  public long estimate() {
    if (!background.isWaiting()) {
      count(TURN_STEPS, background);
    }
    return size();
  }

  /** The {@link #size} after all the counting that needs no disk. */
  public long countAtOnce() {
    if (!isCounted() && state.resume() > 0) {
      findLastsAtOnce();
    }
    count(Long.MAX_VALUE, background);
    return size();
  }

  private void countOn() {
    if (counting != null || findingLasts != null) {
      count(TURN_STEPS, background);
    }
  }

  /** Counts for a while, also if the search has used the turn up. */
  public Lookup count(Waiter waiter) {
    return place >= 0 ? Lookup.FOUND : count(Math.max(TURN_STEPS / 4, stepsLeft()), waiter);
  }

  /** Counts for about so many steps. */
  public Lookup count(long maxSteps, Waiter waiter) {
    if (isCounted()) {
      return Lookup.FOUND;
    }
    boolean skips = state.resume() > 0;
    if (skips && findLasts(waiter) == Lookup.PENDING) {
      return Lookup.PENDING;
    }
    if (counting == null) {
      counting = messages.count(needsAllFrom(), group.filter());
    }
    if (counting.advance(maxSteps, waiter) == Lookup.PENDING) {
      return Lookup.PENDING;
    }
    end = group.stored() - counting.value() - (skips ? requireNonNull(lasts).length - at : 0);
    stopCounting();
    group.count(this);
    return Lookup.FOUND;
  }

  /** Whether a message that matches the filter will be delivered or waits for a settlement. */
  Lookup needs(long sequence, Waiter waiter) {
    if (sequence < state.next() || sequence > state.resume()) {
      return Lookup.of(state.needs(sequence));
    }
    if (lasts == null && messages.isNarrow(group.filter())) {
      findLastsAtOnce();
    }
    if (lasts == null && (waiter.isWaiting() || findLasts(waiter) == Lookup.PENDING)) {
      return Lookup.PENDING;
    }
    return Lookup.of(Arrays.binarySearch(requireNonNull(lasts), at, lasts.length, sequence) >= 0);
  }
}
