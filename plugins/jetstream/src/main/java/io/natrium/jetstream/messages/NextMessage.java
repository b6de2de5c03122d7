package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the first chosen message from a sequence or a time on, for a get. Owner: the shard. */
@NullMarked
public final class NextMessage implements Query<Long> {

  private final StoredMessages messages;
  private final StoredMessages.Filter filter;
  private final Cursor cursor;
  private @Nullable Query<Long> start;

  /**
   * Begins.
   *
   * @param since ns since 1970 in place of the sequence, 0 for none
   * @param subject may have wildcards; empty for all
   */
  public NextMessage(StoredMessages messages, long from, long since, String subject) {
    this.messages = messages;
    filter = messages.filter(subject.isEmpty() ? List.of() : List.of(subject));
    cursor = new Cursor().at(from);
    start = since > 0 ? messages.firstSince(since) : null;
  }

  public StoredMessages.Filter filter() {
    return filter;
  }

  /** Once it has found a message, it finds that again, or the next one if it is gone. */
  @Override
  public Lookup advance(Waiter waiter) {
    if (start != null) {
      if (start.advance(waiter) == Lookup.PENDING) {
        return Lookup.PENDING;
      }
      cursor.at(start.result());
    }
    Lookup found = messages.seek(cursor, filter, ReadQueue.SLICE_STEPS, waiter);
    if (start != null && cursor.sequence != start.result()) {
      start = null; // the filter has passed that message, so its removal changes nothing
    }
    return found;
  }

  @Override
  public Long result() {
    return cursor.sequence;
  }
}
