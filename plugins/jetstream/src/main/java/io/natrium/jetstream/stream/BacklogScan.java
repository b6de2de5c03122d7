package io.natrium.jetstream.stream;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.shared.log.Record;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Reads a range of messages once and slowly, to learn what an earlier release has not noted of
 * them. Owner: the shard.
 */
@NullMarked
final class BacklogScan {

  private static final long PAUSE = 25_000_000;
  private static final long RETRY_DELAY = 10_000_000_000L;

  private final StoredMessages messages;
  private final StoredMessages.Filter all;
  private final Waiter waiter;
  private final Consumer<Record> listener;
  private final Cursor cursor = new Cursor();
  private final long last;
  private long due;

  /** The work since the last pause. */
  private long steps;

  BacklogScan(
      StoredMessages messages, long first, long last, Runnable wake, Consumer<Record> listener) {
    this.messages = messages;
    this.listener = listener;
    all = messages.filter(List.of());
    waiter = Waiter.retrying(wake);
    cursor.at(Math.max(1, first));
    this.last = last;
  }

  boolean isDone() {
    return cursor.sequence > last;
  }

  /** When it goes on, unless it wakes its owner. */
  long due() {
    return isDone() || waiter.isWaiting() ? Stream.NEVER : due;
  }

  void run(Record into, long now) {
    while (due() <= now) {
      Lookup next = messages.seek(cursor, all, ReadQueue.SLICE_STEPS, waiter);
      if (next == Lookup.ABSENT) {
        cursor.at(last + 1);
      }
      if (next != Lookup.FOUND) {
        return;
      }
      ReadResult read = messages.read(cursor.sequence, into, waiter);
      if (read == ReadResult.PENDING || read == ReadResult.FAILED) {
        due = read == ReadResult.FAILED ? now + RETRY_DELAY : due;
        return;
      }
      cursor.sequence++;
      if (read == ReadResult.FOUND) {
        listener.accept(into);
      }
      spend(WorkMeter.sending(1, into.message().payloadLength()), now);
    }
  }

  private void spend(long more, long now) {
    messages.readers().meter().spend(more);
    steps += more;
    if (steps >= WorkMeter.ROUND) {
      steps = 0;
      due = now + PAUSE;
    }
  }
}
