package io.natrium.http.jetstream;

import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads a stream in order. When its consumer is lost, as with a leader, it makes another at its
 * cursor. Owner: the request's loop.
 */
public final class StreamReader {
  private static final long MAX_OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The cursor while only the consumer knows where the reader begins. */
  static final long UNKNOWN = -1;

  /**
   * Where a reader begins.
   *
   * @param seen the last sequence that the client has, 0 for none
   */
  public record Start(Map<String, ?> policy, long cursor, long seen) {
    public static final Start NEW = new Start(Map.of("deliver_policy", "new"), UNKNOWN, 0);

    public static final Start FIRST = new Start(Map.of("deliver_policy", "all"), UNKNOWN, 0);

    public static Start at(long sequence) {
      return new Start(
          Map.of("deliver_policy", "by_start_sequence", "opt_start_seq", sequence),
          sequence - 1,
          0);
    }

    public static Start at(Instant time) {
      return new Start(
          Map.of("deliver_policy", "by_start_time", "opt_start_time", time.toString()), UNKNOWN, 0);
    }

    public static Start after(long seen) {
      return new Start(at(seen + 1).policy, seen, seen);
    }
  }

  private final StreamClient stream;
  private final String filter;
  private Start position;

  /** In microseconds, by when the last seen sequence was stored; 0 if that is not known. */
  private long seenAt;

  private @Nullable OrderedConsumer consumer;
  private Optional<JsonObject> info = Optional.empty();
  private OptionalLong outageStart = OptionalLong.empty();

  /** The filter is empty for none. */
  StreamReader(StreamClient stream, String filter, Start start, long seenAt) {
    this.seenAt = seenAt;
    this.stream = stream;
    this.filter = filter;
    position = start;
  }

  /**
   * Fails if the user may not read, so that the response can still have a status. Gives the number
   * of messages that wait.
   */
  CompletableFuture<Long> open() {
    return OrderedConsumer.create(stream, filter, position.policy)
        .thenCompose(
            opened -> {
              consumer = opened;
              if (position.equals(Start.NEW)) {
                position = Start.after(opened.start());
              }
              return checkStream()
                  .thenCompose(same -> opened.askForMore())
                  .thenApply(sent -> opened.pending());
            });
  }

  /** Sequences mean nothing once a stream has started over. */
  private CompletableFuture<Void> checkStream() {
    return stream
        .inspect(Map.of())
        .thenAccept(
            answer ->
                answer
                    .map(StreamClient::ofLeader)
                    .ifPresent(
                        now -> {
                          boolean isSame = isSameStream(now);
                          info = answer;
                          if (!isSame || hasStartedOver(now)) {
                            throw new Problem(
                                409,
                                "the stream was replaced, or never had sequence " + position.seen);
                          }
                        }));
  }

  private boolean hasStartedOver(JsonObject now) {
    JsonObject state = now.object("state");
    return state.number("last_seq") < position.seen
        || (seenAt > 0
            && MessageId.mayStartOver(info)
            && state.number("messages") > 0
            && state.number("first_seq") <= position.seen
            && MessageId.micros(state.text("first_ts")) > seenAt);
  }

  /** Goes on behind a sequence that was stored by a time, if it has to make another consumer. */
  void passed(long sequence, long time) {
    if (sequence >= position.cursor) {
      position = new Start(Start.after(sequence).policy, position.cursor, sequence);
      seenAt = time;
    }
  }

  boolean isSameStream(JsonObject now) {
    return info.isEmpty() || info.get().text("created").equals(now.text("created"));
  }

  /** The stream's info from when the consumer was created. */
  Optional<JsonObject> info() {
    return info;
  }

  /** The consumer; empty while it is being replaced. */
  Optional<OrderedConsumer> consumer() {
    return Optional.ofNullable(consumer);
  }

  /** The last sequence that was read, or that came before the start. */
  long cursor() {
    return position.cursor;
  }

  /** The next messages; none after some seconds without any. */
  CompletableFuture<List<Stored>> next() {
    stream.caller().exchange().checkNotAborted();
    CompletableFuture<List<Stored>> batch =
        consumer == null
            ? open().thenApply(pending -> List.of())
            : consumer.next().thenApply(this::advance);
    return Stages.recover(
        batch,
        problem -> {
          outageStart = OptionalLong.of(outageStart.orElse(System.nanoTime()));
          if (!problem.isTemporary()
              || System.nanoTime() - outageStart.getAsLong() > MAX_OUTAGE_NANOS) {
            throw problem;
          }
          return close().thenCompose(closed -> stream.pause()).thenApply(over -> List.of());
        });
  }

  private List<Stored> advance(List<Stored> delivered) {
    if (consumer != null && !consumer.isBroken()) {
      outageStart = OptionalLong.empty();
    }
    // A consumer that should begin beyond the end of the stream may begin at the end.
    List<Stored> batch =
        delivered.stream().filter(stored -> stored.sequence() > position.cursor).toList();
    if (!batch.isEmpty()) {
      position = Start.after(batch.get(batch.size() - 1).sequence());
    }
    return batch;
  }

  /** Deletes the consumer. */
  CompletableFuture<Void> close() {
    OrderedConsumer former = consumer;
    consumer = null;
    return former == null ? Stages.done() : former.close();
  }
}
