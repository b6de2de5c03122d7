package io.natrium.jetstream.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.DurableConsumer;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.ingest.ByteKey;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.StreamLifecycle.Access;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The consumers of an account as the API uses them. What changes them is answered once it is
 * stored. Thread: any.
 */
public final class ConsumerRequests implements AccountConsumers {

  /** After so many rounds a request counts to the end, because purges keep making it start over. */
  private static final int MAX_COUNTING_ROUNDS = 4096;

  private final AccountStreams streams;
  private final Map<StoredMessages, ConsumerDirectory.Place> places;

  /**
   * Makes the consumers of an account.
   *
   * @param hosted finds the consumers of a stream
   */
  public ConsumerRequests(AccountStreams streams, ConsumerDirectory hosted) {
    this(streams, hosted.streams());
  }

  private ConsumerRequests(
      AccountStreams streams, Map<StoredMessages, ConsumerDirectory.Place> places) {
    this.streams = streams;
    this.places = places;
  }

  @Override
  public AccountConsumers as(Access access) {
    return new ConsumerRequests(streams.as(access), places);
  }

  private <T> CompletionStage<T> read(String stream, BiFunction<StreamConsumers, Long, T> body) {
    return at(stream, running(body));
  }

  private static <T> Function<ConsumerDirectory.Place, T> running(
      BiFunction<StreamConsumers, Long, T> body) {
    return place -> {
      if (!place.isRunning()) {
        throw ErrorCode.CLUSTER_NOT_AVAILABLE.exception();
      }
      return body.apply(place.consumers(), place.shard().now());
    };
  }

  private <T> CompletionStage<T> at(String stream, Function<ConsumerDirectory.Place, T> body) {
    return streams.read(stream, messages -> body.apply(place(messages)));
  }

  /** Does something once pending messages are counted, which may take several rounds. */
  private <T> CompletionStage<T> counted(
      String stream,
      Predicate<StreamConsumers> count,
      Function<ConsumerDirectory.Place, T> body,
      int round) {
    boolean[] isCounted = {false};
    BiPredicate<StoredMessages, Runnable> countSome =
        (messages, whenLoaded) -> {
          ConsumerDirectory.Place place = place(messages);
          isCounted[0] =
              round >= MAX_COUNTING_ROUNDS
                  || !place.isRunning()
                  || reading(() -> count.test(place.consumers()));
          return isCounted[0] || messages.loadIndex(whenLoaded);
        };
    return streams
        .read(
            stream,
            countSome,
            messages ->
                isCounted[0]
                    ? Optional.of(reading(() -> body.apply(place(messages))))
                    : Optional.<T>empty())
        .thenCompose(
            result ->
                result.isPresent()
                    ? CompletableFuture.completedStage(result.get())
                    : counted(stream, count, body, round + 1));
  }

  /** An error in a read fails its request alone, and does not stop the shard. */
  private static <T> T reading(Supplier<T> read) {
    try {
      return read.get();
    } catch (Error e) {
      throw new CompletionException(e);
    }
  }

  private CompletionStage<ConsumerInfo> countedInfo(String stream, String name, boolean isNew) {
    return counted(
        stream, on -> on.countPending(name), running((on, now) -> on.info(name, isNew, now)), 0);
  }

  private ConsumerDirectory.Place place(StoredMessages messages) {
    ConsumerDirectory.Place place = places.get(messages);
    if (place == null) {
      throw ErrorCode.STREAM_NOT_FOUND.exception();
    }
    return place;
  }

  /** Does something that is to be stored before its result is told. */
  private <T> CompletionStage<T> change(String stream, BiFunction<StreamConsumers, Long, T> body) {
    return read(stream, storing(body)).thenCompose(Function.identity());
  }

  /** Does so once the messages are loaded that decide where a start time is. */
  private <T> CompletionStage<T> changeAtTime(
      String stream,
      Function<StreamConsumers, Optional<Instant>> startTime,
      BiFunction<StreamConsumers, Long, T> body) {
    BiPredicate<StoredMessages, Runnable> load =
        (messages, whenLoaded) ->
            running((on, now) -> startTime.apply(on))
                .apply(place(messages))
                .filter(
                    time ->
                        messages.firstSince(Timestamp.nanos(time), whenLoaded)
                            == StoredMessages.LOADING)
                .isEmpty();
    return streams
        .read(stream, load, messages -> running(storing(body)).apply(place(messages)))
        .thenCompose(Function.identity());
  }

  private static <T> BiFunction<StreamConsumers, Long, CompletionStage<T>> storing(
      BiFunction<StreamConsumers, Long, T> body) {
    return (on, now) -> {
      long before = on.log().written();
      T result = body.apply(on, now);
      if (on.log().written() == before) {
        return CompletableFuture.completedStage(result); // only in memory, or no change
      }
      return whenStored(on.log(), result);
    };
  }

  private static <T> CompletionStage<T> whenStored(ConsumerLog log, T result) {
    CompletableFuture<T> stored = new CompletableFuture<>();
    log.whenStored(
        problem -> {
          if (problem == null) {
            stored.complete(result);
          } else {
            stored.completeExceptionally(
                ErrorCode.CONSUMER_STORE_FAILED.exception(problem.getMessage()));
          }
        });
    return stored;
  }

  private boolean isOffline(String stream) {
    return !streams.offline(stream).isEmpty();
  }

  /** Does something with the consumers of an offline stream. */
  private <T> CompletionStage<T> atOffline(
      String stream, Function<ConsumerDirectory.Place, T> body) {
    return streams.peek(
        stream,
        messages -> {
          return body.apply(place(messages).stopped(streams.offline(stream)));
        });
  }

  private static CompletionStage<Void> deleteOffline(ConsumerDirectory.Place place, String name) {
    ErrorCode.CONSUMER_NOT_FOUND.when(!place.offline().reasons().containsKey(name));
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(place.replica() != null && !place.replica().leads());
    ConsumerLog log = place.consumers().log();
    log.writeDeleted(place.offline().stream(), name, place.shard().now());
    return whenStored(log, null);
  }

  @Override
  public CompletionStage<ConsumerInfo> create(
      String stream, ConsumerConfig config, Action action, int most, int maxInTier) {
    BiFunction<StreamConsumers, Long, ConsumerInfo> create =
        (on, now) -> {
          if (action != Action.UPDATE) {
            new ConsumerTiers(on).requireRoom(config, maxInTier);
          }
          return on.create(config, action, most, now);
        };
    CompletionStage<ConsumerInfo> created =
        config.optStartTime().isEmpty() || action == Action.UPDATE
            ? change(stream, create)
            : changeAtTime(stream, on -> config.optStartTime(), create);
    return created.thenCompose(
        info ->
            info.pending() == Upcoming.MANY
                ? countedInfo(stream, info.name(), info.isNew())
                : CompletableFuture.completedStage(info));
  }

  @Override
  public CompletionStage<Map<Integer, Integer>> countByReplicas(String stream) {
    return read(stream, (on, now) -> new ConsumerTiers(on).count());
  }

  @Override
  public CompletionStage<List<DurableConsumer>> durables(String stream) {
    return read(stream, (on, now) -> new DurableDefinitions(on).list());
  }

  @Override
  public CompletionStage<Void> recreate(String stream, List<DurableConsumer> durables) {
    return change(
        stream,
        (on, now) -> {
          new DurableDefinitions(on).recreate(durables, now);
          return null;
        });
  }

  @Override
  public CompletionStage<List<String>> rollForward(
      String stream, Map<String, DurableConsumer> former, Map<String, DurableConsumer> current) {
    return change(
        stream, (on, now) -> new DurableDefinitions(on).rollForward(former, current, now));
  }

  @Override
  public CompletionStage<List<ConsumerSnapshot>> snapshots(String stream) {
    return read(
        stream,
        (on, now) ->
            on.snapshots().stream()
                .map(each -> each.with(ConsumerRules.scaled(each.config(), on.config())))
                .toList());
  }

  @Override
  public CompletionStage<Void> restore(String stream, List<ConsumerSnapshot> snapshots) {
    return change(
        stream,
        (on, now) -> {
          ErrorCode.STREAM_NAME_EXISTS_RESTORE_FAILED.when(!on.config().isRestoring());
          on.adopt(snapshots, now);
          return null;
        });
  }

  @Override
  public CompletionStage<Void> delete(String stream, String name) {
    if (isOffline(stream)) {
      return atOffline(stream, place -> deleteOffline(place, name))
          .thenCompose(Function.identity());
    }
    return change(
        stream,
        (on, now) -> {
          on.delete(name, now);
          return null;
        });
  }

  @Override
  public CompletionStage<ConsumerInfo> info(String stream, String name) {
    if (isOffline(stream)) {
      return atOffline(
          stream,
          place -> {
            throw ErrorCode.CONSUMER_OFFLINE_REASON.exception(place.offline().reason(name));
          });
    }
    return countedInfo(stream, name, false);
  }

  @Override
  public CompletionStage<List<ConsumerInfo>> listDirect(String stream) {
    return at(
        stream,
        place -> place.isRunning() ? place.consumers().listDirect(place.shard().now()) : List.of());
  }

  @Override
  public CompletionStage<List<ConsumerInfo>> list(String stream) {
    return counted(
        stream,
        on -> on.countPending(0, Integer.MAX_VALUE),
        place -> {
          long now = place.shard().now();
          return place.isRunning() ? place.consumers().list(now) : place.replica().list(now);
        },
        0);
  }

  @Override
  public CompletionStage<Listing> list(String stream, int offset, int limit) {
    if (isOffline(stream)) {
      return atOffline(stream, place -> place.offline().list(offset, limit));
    }
    return counted(
        stream,
        on -> on.countPending(offset, limit),
        place -> {
          long now = place.shard().now();
          if (place.isRunning()) {
            return new Listing(
                place.consumers().count(), place.consumers().list(offset, limit, now), Map.of());
          }
          List<ConsumerInfo> all = place.replica().list(now);
          return new Listing(all.size(), all.stream().skip(offset).limit(limit).toList(), Map.of());
        },
        0);
  }

  @Override
  public CompletionStage<ConsumerInfo> pause(String stream, String name, Optional<Instant> until) {
    return change(stream, (on, now) -> on.pause(name, until, now));
  }

  @Override
  public CompletionStage<Void> unpin(String stream, String name, String group) {
    return read(
        stream,
        (on, now) -> {
          on.unpin(name, group);
          return null;
        });
  }

  @Override
  public CompletionStage<Reset> reset(String stream, String name, long sequence) {
    byte[] key = name.getBytes(UTF_8);
    return changeAtTime(
        stream,
        on ->
            Optional.ofNullable(sequence == 0 ? null : on.find(new ByteKey(key, 0, key.length)))
                .flatMap(known -> known.config().optStartTime()),
        (on, now) -> on.reset(name, sequence, now));
  }
}
