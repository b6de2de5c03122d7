package io.natrium.jetstream.consumer;

import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.consumer.running.ScheduledConsumer;
import io.natrium.jetstream.consumer.running.StreamConsumers;
import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.work.WorkMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Takes the infos of some consumers one after another, each as soon as its lookups are done. Owner:
 * the shard.
 */
@NullMarked
final class InfoLookups {

  private final Function<StreamConsumers, List<ScheduledConsumer>> choice;
  private final Cursor cursor = new Cursor();
  private @Nullable List<ScheduledConsumer> chosen;
  private int next;
  private long removals;
  private final List<ConsumerInfo> infos = new ArrayList<>();

  InfoLookups(Function<StreamConsumers, List<ScheduledConsumer>> choice) {
    this.choice = choice;
  }

  /** Does a slice of them. */
  Lookup advance(StreamConsumers consumers, Waiter waiter, long now) {
    if (chosen == null) {
      chosen = choice.apply(consumers);
    }
    StoredMessages messages = consumers.host().messages();
    WorkMeter meter = messages.readers().meter();
    long limit = meter.steps() + ReadQueue.SLICE_STEPS;
    for (; next < chosen.size(); next++, cursor.at(0)) {
      if (meter.steps() >= limit) {
        return messages.defer(waiter);
      }
      ScheduledConsumer each = chosen.get(next);
      if (each.lifecycle().hasEnded()) {
        continue;
      }
      removals = cursor.sequence == 0 ? each.consumer().gone().removals() : removals;
      if (each.prepareInfo(cursor, removals, waiter, now) == Lookup.PENDING) {
        return Lookup.PENDING;
      }
      ConsumerInfo info = each.info(false, now);
      infos.add(
          chosen.size() == 1
              ? info.withActivity(each.delay().activity(info.delay().orElseThrow(), now))
              : info);
      meter.spend(WorkMeter.sending(1, 0));
    }
    return Lookup.FOUND;
  }

  /** Empty if a consumer has ended meanwhile, as all do when the leader changes. */
  Optional<List<ConsumerInfo>> infos() {
    return chosen != null && infos.size() == chosen.size() ? Optional.of(infos) : Optional.empty();
  }
}
