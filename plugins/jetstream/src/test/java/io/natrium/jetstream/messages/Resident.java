package io.natrium.jetstream.messages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;

/** Finishes lookups in a stream whose messages are all in memory. */
public final class Resident {

  private Resident() {}

  /** The first chosen message from a sequence on, 0 if there is none. */
  public static long next(StoredMessages messages, long from, StoredMessages.Filter filter) {
    Cursor cursor = new Cursor().at(from);
    Lookup found = messages.seek(cursor, filter, Long.MAX_VALUE, Waiter.detached());
    assertNotEquals(Lookup.PENDING, found);
    return found == Lookup.FOUND ? cursor.sequence : 0;
  }

  /** The number of chosen messages from a sequence on. */
  public static long count(StoredMessages messages, long from, StoredMessages.Filter filter) {
    MessageCount count = messages.count(from, filter);
    assertEquals(Lookup.FOUND, count.advance(Long.MAX_VALUE, Waiter.detached()));
    count.close();
    return count.value();
  }

  /** Runs all slices of a query. */
  public static <T> T finish(Query<T> query) {
    Waiter waiter = Waiter.detached();
    while (query.advance(waiter) == Lookup.PENDING) {
      assertFalse(waiter.isWaiting(), "it waits for a load");
    }
    return query.result();
  }
}
