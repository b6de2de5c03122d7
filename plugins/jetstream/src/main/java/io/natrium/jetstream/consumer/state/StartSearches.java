package io.natrium.jetstream.consumer.state;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.DeliverPolicy;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.messages.Query;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.Timestamp;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The searches for where the consumers of one request start. Owner: the shard. */
public final class StartSearches {

  private final Map<Instant, Query<Long>> searches = new HashMap<>();

  private @Nullable Query<Long> last;
  private @Nullable Query<long[]> lasts;

  /** Does a slice of the passes over subjects that {@link Start} needs right afterwards. */
  public Lookup findLasts(
      ConsumerConfig config,
      StoredMessages messages,
      boolean onePerSubject,
      HeapBudget heap,
      Waiter waiter) {
    if (config.deliverPolicy() == DeliverPolicy.LAST && !config.filters().isEmpty()) {
      last = last == null ? messages.findLast(messages.consumerFilter(config.filters())) : last;
      Lookup found = last.advance(waiter);
      if (found != Lookup.PENDING) {
        last.close();
      }
      return found;
    }
    if (lasts == null
        && config.deliverPolicy() == DeliverPolicy.LAST_PER_SUBJECT
        && !onePerSubject
        && !heap.admitsWatcher((long) Long.BYTES * messages.subjectCount())) {
      lasts = messages.lastPerSubject(0, Long.MAX_VALUE, messages.consumerFilter(config.filters()));
    }
    return lasts == null ? Lookup.ABSENT : lasts.advance(waiter);
  }

  /** The last chosen message. Without {@link #findLasts}, it searches in one piece. */
  long last(StoredMessages messages, StoredMessages.Filter filter) {
    return last == null ? messages.last(filter) : last.result();
  }

  /** Likewise the number of chosen subjects. */
  int subjects(StoredMessages messages, StoredMessages.Filter filter) {
    return (lasts == null
            ? messages.lastPerSubjectAtOnce(0, Long.MAX_VALUE, filter)
            : lasts.result())
        .length;
  }

  /** Searches for the start of a consumer, if that is a time. */
  public Lookup find(ConsumerConfig config, StoredMessages messages, Waiter waiter) {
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
