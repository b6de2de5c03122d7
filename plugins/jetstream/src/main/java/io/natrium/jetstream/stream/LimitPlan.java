package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.StreamMessages;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Removes most of what tighter limits will remove, ahead of the record that sets them. Like that
 * record, it applies the limit per subject first. Owner: the shard.
 */
public final class LimitPlan implements RemovalPlan {

  /** Messages that the search for one batch looks at. */
  private static final int MAX_VISITED = 8 * BATCH;

  private final StreamMessages messages;
  private final SubjectIndex subjects;
  private final StreamConfig config;
  private final Entry entry = new Entry();

  /** The subjects over their limit whose older messages are all gone or in a batch. */
  private final BitSet crowded = new BitSet();

  /** Up to here the numbers in {@link #crowded} mean the same subjects throughout. */
  private final long last;

  private long next;
  private long excess;

  /** The last message that was published meanwhile, and the bytes of all those. */
  private long newest;

  private long newBytes;

  /** Plans for a new configuration. */
  public LimitPlan(Stream stream, StreamConfig changed) {
    messages = stream.messages();
    subjects = messages.subjects();
    config = changed;
    last = messages.lastSequence();
    newest = last;
    long max = changed.maxMsgsPerSubject();
    if (max > 0 && max != stream.config().maxMsgsPerSubject()) {
      for (int subject = subjects.nextWithMore(0, max);
          subject != SubjectIndex.NONE;
          subject = subjects.nextWithMore(subject + 1, max)) {
        crowded.set(subject);
        excess += subjects.count(subject) - max;
      }
      messages.queries().readers().meter().spend(subjects.size());
    }
  }

  /** Whether the record of the configuration has little to remove. */
  public boolean isQuick() {
    Waiter waiter = Waiter.detached();
    return excess <= BATCH
        && (excess == 0 || !messages.pages().hasPaged())
        && collectOldest(sequence -> {}, waiter) < BATCH
        && !waiter.isWaiting();
  }

  @Override
  public boolean next(LongConsumer batch, Waiter waiter) {
    if (excess > 0 && next <= last) {
      collectCrowded(batch, waiter);
      return true;
    }
    return collectOldest(batch, waiter) > 0 || waiter.isWaiting();
  }

  private void collectCrowded(LongConsumer batch, Waiter waiter) {
    Map<Integer, Integer> taken = new HashMap<>();
    int left = BATCH;
    for (int visited = 0; visited < MAX_VISITED && left > 0 && excess > 0; visited++) {
      Lookup found = messages.queries().next(next, last, entry, waiter);
      if (found != Lookup.FOUND) {
        next = found == Lookup.ABSENT ? last + 1 : next;
        return;
      }
      next = entry.sequence + 1;
      int subject = entry.subject;
      if (!crowded.get(subject)) {
        continue;
      }
      if (subjects.count(subject) - taken.getOrDefault(subject, 0) > config.maxMsgsPerSubject()) {
        taken.merge(subject, 1, Integer::sum);
        batch.accept(entry.sequence);
        left--;
        excess--;
      } else {
        crowded.clear(subject); // new messages may crowd it again, but then this one goes first
      }
    }
  }

  /** Passes the oldest messages that are over the limits of the stream, and counts them. */
  private int collectOldest(LongConsumer batch, Waiter waiter) {

    if (config.discard() != Discard.OLD) {
      return 0;
    }
    // New messages do not count: the limit per subject may make room for them.
    while (messages.queries().next(newest + 1, Long.MAX_VALUE, entry, waiter) == Lookup.FOUND) {
      newest = entry.sequence;
      newBytes += entry.size;
    }
    if (waiter.isWaiting()) {
      return 0;
    }
    long oldCount = messages.count() - (newest - last);
    long extraMessages = config.maxMsgs() > 0 ? oldCount - config.maxMsgs() : 0;
    long extraBytes = config.maxBytes() > 0 ? messages.bytes() - newBytes - config.maxBytes() : 0;
    int count = 0;
    for (long from = messages.firstSequence();
        count < BATCH
            && (count < extraMessages || extraBytes > 0)
            && messages.queries().next(from, last, entry, waiter) == Lookup.FOUND;
        from = entry.sequence + 1) {
      batch.accept(entry.sequence);
      extraBytes -= entry.size;
      count++;
    }
    return count;
  }
}
