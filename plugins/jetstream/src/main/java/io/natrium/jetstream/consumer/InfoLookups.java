package io.natrium.jetstream.consumer;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.StoredMessages;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Does the lookups that the infos of some consumers need, one after another. Owner: the shard. */
@NullMarked
final class InfoLookups {

  private final Function<StreamConsumers, List<ScheduledConsumer>> choice;
  private final Cursor cursor = new Cursor();
  private @Nullable List<ScheduledConsumer> chosen;
  private int next;

  InfoLookups(Function<StreamConsumers, List<ScheduledConsumer>> choice) {
    this.choice = choice;
  }

  /** Does a slice of them. */
  Lookup advance(StreamConsumers consumers, Waiter waiter, long now) {
    if (chosen == null) {
      chosen = choice.apply(consumers);
    }
    StoredMessages messages = consumers.host().messages();
    long limit = messages.searchSteps() + ReadQueue.SLICE_STEPS;
    for (; next < chosen.size(); next++, cursor.at(0)) {
      if (messages.searchSteps() >= limit) {
        return messages.defer(waiter);
      }
      ScheduledConsumer each = chosen.get(next);
      if (!each.lifecycle().hasEnded() && each.prepareInfo(cursor, waiter, now) == Lookup.PENDING) {
        return Lookup.PENDING;
      }
    }
    return Lookup.FOUND;
  }
}
