package io.natrium.jetstream.stream;

import io.natrium.jetstream.messages.StoredMessages.Filter;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.stream.AccountStreams.Purge;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * A purge of a part of a stream, the oldest messages first. Messages that are published meanwhile
 * stay. Owner: the shard.
 */
public final class PurgePlan implements RemovalPlan {

  /** Steps that the search for one batch may take. */
  private static final long MAX_STEPS = 1 << 20;

  private final StreamMessages messages;
  private final Purge purge;
  private final Filter filter;
  private final long end;

  /** No chosen message is left before this one, once the last batch is in effect. */
  private long next = 1;

  /** How many messages could go without touching those to keep, and {@link #gone} at that time. */
  private long surplus;

  private long goneBefore;
  private boolean isStarted;

  /** Plans a purge of what the stream has, with the messages in flight. */
  public PurgePlan(Stream stream, Purge purge) {
    this.purge = purge;
    messages = stream.messages();
    filter =
        messages.choice(PurgeRecord.isAll(purge.subject()) ? List.of() : List.of(purge.subject()));
    long behind = stream.lastGiven() + 1;
    end = purge.before() > 0 ? Math.min(purge.before(), behind) : behind;
  }

  /** Whether one record will do. A purge of everything drops the indexes as a whole. */
  public static boolean isQuick(Stream stream, Purge purge) {
    boolean isWhole =
        PurgeRecord.isAll(purge.subject())
            && (purge.before() == 0 ? purge.keep() == 0 : purge.before() > stream.lastGiven());
    if (isWhole || stream.messages().count() <= BATCH && !stream.messages().pages().hasPaged()) {
      return true;
    }
    PurgePlan trial = new PurgePlan(stream, purge);
    trial.collect(BATCH, sequence -> {});
    return trial.next >= trial.end;
  }

  @Override
  public boolean next(LongConsumer batch) {
    if (!isStarted) {
      isStarted = true;
      return true; // the result of an empty batch says that the messages in flight are there
    }
    long max = next >= end ? 0 : Math.min(BATCH, surplus());
    collect(max, batch);
    return max > 0;
  }

  /** Grows by at least one for each message that is removed, by whatever. */
  private long gone() {
    return messages.lastSequence() - messages.count();
  }

  /** How many messages may go. It recounts only when other removals leave that in doubt. */
  private long surplus() {
    if (purge.keep() == 0) {
      return Long.MAX_VALUE;
    }
    if (surplus <= gone() - goneBefore) {
      surplus = messages.count(0, filter) - messages.count(end, filter) - purge.keep();
      goneBefore = gone();
    }
    return surplus - (gone() - goneBefore);
  }

  private void collect(long max, LongConsumer batch) {
    long limit = messages.searchSteps() + MAX_STEPS;
    for (long left = max; left > 0 && next < end && messages.searchSteps() < limit; ) {
      long found = messages.seek(next, filter, limit - messages.searchSteps());
      if (found > 0 && found < end) {
        batch.accept(found);
        left--;
      }
      next = found == 0 ? end : Math.min(end, found < 0 ? -found : found + 1);
      if (found < 0) {
        return;
      }
    }
  }

  /** The purge behind the last batch. It finds no message, and moves the consumers on. */
  public Purge rest() {
    return new Purge(purge.subject(), next, 0);
  }
}
