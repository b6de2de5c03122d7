package io.natrium.jetstream.api;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerConfigJson;
import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.DeliverPolicy;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot.Mark;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot.Pending;
import io.natrium.jetstream.time.WallClock;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * A consumer as {@code natrium migrate} sends it. A large state takes several requests.
 *
 * @param after up to this sequence, earlier requests have sent the open messages
 */
@NullMarked
record StandbyConsumer(ConsumerSnapshot part, long after) {
  private static final int MAX_OPEN_LENGTH = 1 << 20;

  /** Keeps times behind 1970, and their sums from overflowing. */
  private static final long MAX_AGE_MILLIS = TimeUnit.DAYS.toMillis(50 * 365L);

  static StandbyConsumer read(JsonFields fields) {
    ConsumerConfig config =
        ConsumerConfigJson.read(
            fields.object("config").orElseThrow(ErrorCode.BAD_REQUEST::exception));
    String name = config.durableName().isEmpty() ? config.name() : config.durableName();
    ErrorCode.BAD_REQUEST.when(name.isEmpty() || !ConsumerRules.isLimited(config));
    Mark floor = mark(fields);
    ConsumerSnapshot part =
        new ConsumerSnapshot(
            config.toBuilder().name(name).build(),
            fields.object("delivered").map(StandbyConsumer::mark).orElse(floor),
            floor,
            new TreeMap<>(),
            new TreeMap<>(),
            WallClock.nanos(),
            fields.unsigned("lasts_until"));
    ErrorCode.BAD_REQUEST.when(
        part.lastsUntil() != 0 && config.deliverPolicy() != DeliverPolicy.LAST_PER_SUBJECT);
    StandbyConsumer consumer = new StandbyConsumer(part, fields.unsigned("after"));
    String open = fields.text("open");
    if (!open.isEmpty()) {
      ErrorCode.BAD_REQUEST.when(
          open.length() > MAX_OPEN_LENGTH || config.ackPolicy() == AckPolicy.NONE);
      for (String message : open.split(",", -1)) {
        consumer.add(numbers(message));
      }
    }
    return consumer;
  }

  private static Mark mark(JsonFields fields) {
    return new Mark(fields.unsigned("consumer_seq"), fields.unsigned("stream_seq"));
  }

  private static long[] numbers(String message) {
    try {
      return Arrays.stream(message.split(":", 4)).mapToLong(Long::parseLong).toArray();
    } catch (NumberFormatException invalid) {
      throw ErrorCode.BAD_REQUEST.exception();
    }
  }

  /**
   * Takes a sequence, the number of its first delivery, its redeliveries and its age in ms. Without
   * the age it is held for its key, and a sequence alone was given up.
   */
  private void add(long[] message) {
    long sequence = message[0];
    ErrorCode.BAD_REQUEST.when(sequence <= after || sequence > part.delivered().sequence());
    if (message.length == 1) {
      part.redelivered().put(sequence, 1L);
      return;
    }
    ErrorCode.BAD_REQUEST.when(message.length == 2 || message[1] < 0 || message[2] < 0);
    long time = message.length == 3 ? Pending.HELD : timeAt(message[3]);
    part.pending().put(sequence, new Pending(message[1], time));
    if (message[2] > 0) {
      part.redelivered().put(sequence, message[2]);
    }
  }

  private long timeAt(long ageMillis) {
    long age = Math.max(-MAX_AGE_MILLIS, Math.min(MAX_AGE_MILLIS, ageMillis));
    return Math.max(Pending.HELD + 1, part.date() - TimeUnit.MILLISECONDS.toNanos(age));
  }

  /** The whole consumer, given those that the stream has. */
  ConsumerSnapshot joined(List<ConsumerSnapshot> present) {
    if (after > 0) {
      ConsumerSnapshot earlier =
          present.stream()
              .filter(each -> each.config().name().equals(part.config().name()))
              .filter(each -> each.delivered().sequence() >= after)
              .findAny()
              .orElseThrow(ErrorCode.CONSUMER_NOT_FOUND::exception);
      part.pending().putAll(earlier.pending().headMap(after + 1));
      part.redelivered().putAll(earlier.redelivered().headMap(after + 1));
    }
    return part;
  }
}
