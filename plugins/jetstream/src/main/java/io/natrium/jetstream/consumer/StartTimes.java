package io.natrium.jetstream.consumer;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.DeliverPolicy;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.Query;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.Timestamp;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Where the start times of one request are in a stream. Owner: the shard. */
@NullMarked
final class StartTimes {

  private final Map<Instant, Query<Long>> searches = new HashMap<>();

  /** Searches for the start of a consumer, if that is a time. */
  Lookup find(ConsumerConfig config, StoredMessages messages, Waiter waiter) {
    return config.deliverPolicy() == DeliverPolicy.BY_START_TIME
        ? search(config, messages).advance(waiter)
        : Lookup.ABSENT;
  }

  /** The first sequence of a consumer that starts at a time. Fails if {@link #find} is pending. */
  long sequence(ConsumerConfig config, StoredMessages messages) {
    Query<Long> search = search(config, messages);
    if (search.advance(Waiter.detached()) == Lookup.PENDING) {
      throw ReadResult.failure(search.result());
    }
    return search.result();
  }

  private Query<Long> search(ConsumerConfig config, StoredMessages messages) {
    return searches.computeIfAbsent(
        config.optStartTime().orElse(Instant.EPOCH),
        time -> messages.firstSince(Timestamp.nanos(time)));
  }
}
