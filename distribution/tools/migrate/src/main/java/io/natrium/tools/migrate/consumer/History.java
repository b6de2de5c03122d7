package io.natrium.tools.migrate.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.read.OriginReader;
import io.natrium.tools.migrate.state.Ledger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** What the messages of a stream tell about its consumers. Thread: any. */
record History(Migration migration, StreamInfo stream) {
  /** Publishers wait behind the fence, so one question reads no more than this. */
  private static final long MAX_MESSAGES = 20_000;

  private static final long MAX_BYTES = 32 << 20;

  /** A consumer and a message may have their times from different servers. */
  private static final Duration CLOCK_SKEW = Duration.ofSeconds(1);

  /** A message without its content. */
  record Seen(long sequence, String subject) {}

  private long maxRead() {
    return Math.min(MAX_MESSAGES, 1 + MAX_BYTES / stream.averageSize());
  }

  /** Whether {@link #read} gets to the end of a range. */
  boolean isShort(long after, long last) {
    return Math.min(stream.messages(), last - Math.max(after, stream.first() - 1)) <= maxRead();
  }

  /** The messages of a consumer in a range, or in the beginning of a long one. */
  List<Seen> read(ConsumerInfo consumer, long after, long last) {
    List<Seen> found = new ArrayList<>();
    try (OriginReader reader = migration.read(stream, after, last, OriginReader.Need.MESSAGES)) {
      long left = maxRead();
      for (StoredMessage next = reader.next(); next != null && left-- > 0; next = reader.next()) {
        String subject = new String(next.subject(), UTF_8);
        if (consumer.matches(subject)) {
          found.add(new Seen(next.sequence(), subject));
        }
      }
    }
    return found;
  }

  /** The first message of a consumer behind a sequence. */
  OptionalLong next(ConsumerInfo consumer, long after) {
    return consumer.filters().stream()
        .map(filter -> Map.of("seq", after + 1, "next_by_subj", filter))
        .flatMap(which -> migration.origin().get(stream.name(), which).stream())
        .mapToLong(StoredMessage::sequence)
        .min();
  }

  private long lastBefore(Instant time) {
    return migration
        .origin()
        .get(stream.name(), Map.of("start_time", time.toString(), "next_by_subj", ">"))
        .map(first -> first.sequence() - 1)
        .orElse(stream.last());
  }

  /** The messages of a mirror have the times of another stream. */
  private boolean hasOwnTimes() {
    return !stream.config().has("mirror");
  }

  /**
   * A sequence before the first delivery of a consumer, as late as can be proved. Until its first
   * acknowledgement, it may show an ack floor of 0 wherever it began.
   */
  long beforeStart(ConsumerInfo consumer) {
    JsonObject config = consumer.config();
    long before =
        switch (config.text("deliver_policy")) {
          case "by_start_sequence" -> config.number("opt_start_seq") - 1;
          case "by_start_time" -> lastBefore(Instant.parse(config.text("opt_start_time")));
          case "new", "last" -> countBack(consumer);
          default -> 0;
        };
    return Math.max(0, Math.min(consumer.delivered().sequence() - 1, before));
  }

  /** It has delivered no more messages than it has made deliveries. */
  private long countBack(ConsumerInfo consumer) {
    long left = consumer.delivered().number();
    long end = consumer.delivered().sequence();
    long older = hasOwnTimes() ? lastBefore(consumer.created().minus(CLOCK_SKEW)) : 0;
    long bound = consumer.startsAt("new") ? older : 0;
    long lowest = Math.max(bound, isShort(0, end) ? stream.first() - 1 : end - maxRead());
    for (long width = Math.max(1, left); end > lowest; width *= 2) {
      long after = Math.max(lowest, end - width);
      List<Seen> found = read(consumer, after, end);
      for (int i = found.size() - 1; i >= 0; i--) {
        if (--left == 0 || found.get(i).sequence() <= older) {
          return found.get(i).sequence() - 1;
        }
      }
      end = after;
    }
    return bound;
  }

  /**
   * Up to where a {@code last_per_subject} consumer passes over replaced messages. That is the end
   * of the stream at its creation, which no server reports. Its time alone could mislead, so the
   * consumer is also left as many messages as wait for it at the origin.
   */
  long lastsUntil(ConsumerInfo consumer, long position) {
    long until = lastBefore(consumer.created());
    long delivered = consumer.delivered().sequence();
    if (until <= position || mayBeCopied(until)) {
      return 0;
    }
    if (until <= delivered || !isShort(delivered, stream.last())) {
      return hasOwnTimes() ? lastBefore(consumer.created().minus(skew())) : 0;
    }
    List<Seen> waiting = read(consumer, delivered, stream.last());
    long surplus = waiting.size() - consumer.json().number("num_pending");
    if (surplus <= 0) {
      return 0;
    }
    Set<String> subjects = new HashSet<>();
    for (Seen each : waiting) {
      if (!subjects.add(each.subject()) && --surplus < 0) {
        return Math.min(until, each.sequence() - 1);
      }
    }
    return until;
  }

  /** Whether a former migration may have made a consumer, whose creation then says nothing. */
  private boolean mayBeCopied(long lastAtCreation) {
    return migration.origin().findStream(Ledger.STREAM).isPresent()
        && Ledger.opened(migration.origin(), stream.name())
            .filter(record -> record.last() < 0 || lastAtCreation <= record.last())
            .isPresent();
  }

  /** Whether {@link #lastsUntil} may come out too low. */
  boolean isCreationUnclear(ConsumerInfo consumer, long position) {
    long earliest = hasOwnTimes() ? lastBefore(consumer.created().minus(skew())) : 0;
    return lastBefore(consumer.created().plus(skew())) > Math.max(position, earliest);
  }

  private Duration skew() {
    return stream.json().object("cluster").has("name") ? CLOCK_SKEW : Duration.ZERO;
  }
}
