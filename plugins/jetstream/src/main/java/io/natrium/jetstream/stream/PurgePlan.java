package io.natrium.jetstream.stream;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.MessageCount;
import io.natrium.jetstream.messages.MessageQueries;
import io.natrium.jetstream.messages.StoredMessages.Filter;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.stream.AccountStreams.Purge;
import io.natrium.jetstream.work.WorkMeter;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * A purge of a part of a stream, the oldest messages first. Messages that are published meanwhile
 * stay. Owner: the shard.
 */
public final class PurgePlan implements RemovalPlan {

  /** Steps that the search for one batch may take. */
  private static final long MAX_STEPS = 2 * ReadQueue.SLICE_STEPS;

  /** Bytes of a batch while a backup copies what is removed. */
  private static final long WATCHED_BYTES = 4 << 20;

  private final StreamMessages messages;
  private final Purge purge;
  private final Filter filter;
  private final long end;

  /** No chosen message is left before this one, once the last batch is in effect. */
  private final Cursor cursor = new Cursor().at(1);

  private int batchSize = FIRST_BATCH;

  /** While the surplus is being counted: all chosen messages, and those behind the end. */
  private List<MessageCount> counts = List.of();

  /** How many messages could go without touching those to keep, and {@link #gone} at that time. */
  private long surplus;

  private long goneBefore;
  private boolean isStarted;

  /** Plans a purge of what the stream has, with the messages in flight. */
  public PurgePlan(Stream stream, Purge purge) {
    this.purge = purge;
    messages = stream.messages();
    filter =
        messages
            .queries()
            .filter(PurgeRecord.isAll(purge.subject()) ? List.of() : List.of(purge.subject()));
    long behind = stream.lastGiven() + 1;
    end = purge.before() > 0 ? Math.min(purge.before(), behind) : behind;
  }

  /** Whether one record will do. A purge of everything drops the indexes as a whole. */
  public static boolean isQuick(Stream stream, Purge purge) {
    boolean isWhole =
        PurgeRecord.isAll(purge.subject())
            && (purge.before() == 0 ? purge.keep() == 0 : purge.before() > stream.lastGiven());
    StreamMessages messages = stream.messages();
    WorkMeter meter = messages.queries().readers().meter();
    if (isWhole
        || messages.count() <= BATCH
            && !messages.pages().hasPaged()
            && messages.bytes() < maxBytes(messages)) {
      meter.spend(Math.min(BATCH, messages.count()) * WorkMeter.REMOVAL);
      return true;
    }
    PurgePlan trial = new PurgePlan(stream, purge);
    if (!PurgeRecord.isAll(purge.subject()) && !messages.queries().isNarrow(trial.filter)) {
      return false; // its record would visit all these subjects
    }
    trial.collect(BATCH, sequence -> meter.spend(WorkMeter.REMOVAL), Waiter.detached());
    return trial.cursor.sequence >= trial.end;
  }

  private static long maxBytes(StreamMessages messages) {
    return messages.reader().isWatched() ? WATCHED_BYTES : Long.MAX_VALUE;
  }

  @Override
  public boolean next(LongConsumer batch, Waiter waiter) {
    if (!isStarted) {
      isStarted = true;
      return true; // the result of an empty batch says that the messages in flight are there
    }
    if (cursor.sequence >= end) {
      return false;
    }
    if (surplus() <= 0 && recount(waiter) == Lookup.PENDING) {
      return true;
    }
    long max = Math.min(batchSize, surplus());
    batchSize = RemovalPlan.batchAfter(batchSize);
    collect(max, batch, waiter);
    return max > 0;
  }

  /** Grows by at least one for each message that is removed, by whatever. */
  private long gone() {
    return messages.lastSequence() - messages.count();
  }

  /** How many messages may go at least. Other removals leave the exact number in doubt. */
  private long surplus() {
    return purge.keep() == 0 ? Long.MAX_VALUE : surplus - (gone() - goneBefore);
  }

  private Lookup recount(Waiter waiter) {
    if (counts.isEmpty()) {
      counts = List.of(messages.queries().count(0, filter), messages.queries().count(end, filter));
    }
    for (MessageCount count : counts) {
      if (count.advance(MAX_STEPS, waiter) == Lookup.PENDING) {
        return Lookup.PENDING;
      }
    }
    surplus = counts.get(0).value() - counts.get(1).value() - purge.keep();
    goneBefore = gone();
    counts.forEach(MessageCount::close);
    counts = List.of();
    return Lookup.FOUND;
  }

  private void collect(long max, LongConsumer batch, Waiter waiter) {
    MessageQueries queries = messages.queries();
    MessageIndex.Entry entry = new MessageIndex.Entry();
    long room = maxBytes(messages);
    long limit = queries.searchSteps() + MAX_STEPS;
    for (long left = max;
        left > 0 && room > 0 && cursor.sequence < end && queries.searchSteps() < limit;
        left--) {
      Lookup next = queries.seek(cursor, filter, limit - queries.searchSteps(), waiter);
      if (next == Lookup.ABSENT || cursor.sequence >= end) {
        cursor.at(end);
      } else if (next == Lookup.PENDING) {
        return;
      } else {
        if (room < Long.MAX_VALUE && queries.find(cursor.sequence, entry, waiter) == Lookup.FOUND) {
          room -= entry.size;
        }
        batch.accept(cursor.sequence++);
      }
    }
  }

  /** The purge behind the last batch. It finds no message, and moves the consumers on. */
  public Purge rest() {
    // It ends at the first message, so that it searches nothing. One that ends at 1 has no effect.
    return new Purge(
        purge.subject(), Math.min(cursor.sequence, Math.max(2, messages.firstSequence())), 0);
  }
}
