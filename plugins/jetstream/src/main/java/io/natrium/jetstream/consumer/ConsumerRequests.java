package io.natrium.jetstream.consumer;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.DurableConsumer;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.consumer.filter.FilterGroup;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.consumer.running.ConsumerHost;
import io.natrium.jetstream.consumer.running.ConsumerLog;
import io.natrium.jetstream.consumer.running.ScheduledConsumer;
import io.natrium.jetstream.consumer.running.StreamConsumers;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.consumer.state.StartSearches;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.StreamLifecycle.Access;
import io.natrium.shared.log.FailureText;
import io.natrium.spi.session.Message;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * The consumers of an account as the API uses them. What changes them is answered once it is
 * stored. Thread: any.
 */
public final class ConsumerRequests implements AccountConsumers {

  /** The answer to a change, and whether its number of pending messages is exact. */
  private record Changed<T>(T answer, boolean isCounted) {
    Changed(T answer, ScheduledConsumer consumer) {
      this(answer, consumer.consumer().upcoming().isCounted());
    }
  }

  /** A follower has to build its consumers for each look at them, and in one round. */
  private static final int MAX_SURVEYED_AT_FOLLOWER = 256;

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

  /** Does something once the infos of some consumers are exact, which may take several rounds. */
  private <T> CompletionStage<T> counted(
      String stream,
      Function<StreamConsumers, List<ScheduledConsumer>> choice,
      BiFunction<ConsumerDirectory.Place, Optional<List<ConsumerInfo>>, T> body) {
    InfoLookups lookups = new InfoLookups(choice);
    return streams.read(
        stream,
        (messages, waiter) -> {
          ConsumerDirectory.Place place = place(messages);
          return place.isRunning()
              ? lookups.advance(place.consumers(), waiter, place.shard().now())
              : Lookup.ABSENT;
        },
        messages -> reading(() -> body.apply(place(messages), lookups.infos())));
  }

  /** An error in a read fails its request alone, and does not stop the shard. */
  private static <T> T reading(Supplier<T> read) {
    try {
      return read.get();
    } catch (Error e) {
      throw new CompletionException(e);
    }
  }

  private CompletionStage<ConsumerInfo> countedInfo(String stream, String name) {
    return counted(
        stream,
        on -> List.of(on.existing(name)),
        (place, infos) ->
            running((on, now) -> infos.map(all -> all.get(0)).orElseGet(() -> on.info(name, now)))
                .apply(place));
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

  /** Does so right after some lookups. */
  private <T> CompletionStage<T> change(
      String stream,
      BiFunction<StreamConsumers, Waiter, Lookup> lookups,
      BiFunction<StreamConsumers, Long, T> body) {
    return streams
        .read(
            stream,
            (messages, waiter) ->
                running((on, now) -> lookups.apply(on, waiter)).apply(place(messages)),
            messages -> running(storing(body)).apply(place(messages)))
        .thenCompose(Function.identity());
  }

  private CompletionStage<ConsumerInfo> exact(String stream, ConsumerInfo info, boolean isCounted) {
    return isCounted
        ? CompletableFuture.completedStage(info)
        : countedInfo(stream, info.name()).thenApply(info::withPendingOf);
  }

  private static <T> BiFunction<StreamConsumers, Long, CompletionStage<T>> storing(
      BiFunction<StreamConsumers, Long, T> body) {
    return (on, now) -> {
      long before = on.host().log().promised();
      T result = body.apply(on, now);
      if (on.host().log().promised() == before) {
        return CompletableFuture.completedStage(result); // only in memory, or no change
      }
      return whenStored(on.host().log(), result);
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
                ErrorCode.CONSUMER_STORE_FAILED.exception(FailureText.of(problem)));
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
    ConsumerLog log = place.consumers().host().log();
    log.writeDeleted(place.offline().stream(), name, place.shard().now());
    return whenStored(log, null);
  }

  @Override
  public CompletionStage<ConsumerInfo> create(
      String stream, ConsumerConfig config, Action action, int most, int maxInTier) {
    StartSearches starts = new StartSearches();
    BiFunction<StreamConsumers, Long, Changed<ConsumerInfo>> create =
        (on, now) -> {
          if (action != Action.UPDATE) {
            new ConsumerTiers(on).requireRoom(config, maxInTier);
          }
          ConsumerInfo info = new ConsumerAdmin(on).create(config, action, most, starts, now);
          return new Changed<>(info, on.existing(info.name()));
        };
    return change(
            stream,
            (on, waiter) -> new ConsumerAdmin(on).prepareCreation(config, starts, waiter),
            create)
        .thenCompose(created -> exact(stream, created.answer(), created.isCounted()));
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
    StartSearches starts = new StartSearches();
    return change(
        stream,
        (on, waiter) -> new DurableDefinitions(on).findStarts(former, current, starts, waiter),
        (on, now) -> new DurableDefinitions(on).rollForward(former, current, starts, now));
  }

  @Override
  public CompletionStage<List<ConsumerSnapshot>> snapshots(String stream) {
    return change(
            stream,
            (on, waiter) -> on.retention().finish(waiter),
            (on, now) -> {
              List<ConsumerSnapshot> all =
                  on.snapshots().stream()
                      .map(
                          each ->
                              each.with(ConsumerRules.scaled(each.config(), on.host().config())))
                      .toList();
              return whenRemovalsApplied(stream, on.host()).thenApply(applied -> all);
            })
        .thenCompose(Function.identity());
  }

  /**
   * Consumers are ahead of the log, so an acknowledged message stays until its removal is stored.
   */
  private CompletionStage<Void> whenRemovalsApplied(String stream, ConsumerHost host) {
    if (Standby.retention(host.config()) == Retention.LIMITS) {
      return CompletableFuture.completedStage(null);
    }
    CompletionStage<Void> barrier = streams.copy(stream, nothing -> {});
    return host.isReplicated()
        ? barrier
        : barrier.exceptionally(
            failure -> {
              // A full disk must not prevent a backup.
              LoggerFactory.getLogger(ConsumerRequests.class)
                  .warn(
                      "The backup of stream {} may include acknowledged messages: {}",
                      stream,
                      FailureText.of(failure));
              return null;
            });
  }

  @Override
  public CompletionStage<Void> restore(String stream, List<ConsumerSnapshot> snapshots) {
    return change(
        stream,
        (on, now) -> {
          ErrorCode.STREAM_NAME_EXISTS_RESTORE_FAILED.when(!on.host().config().isRestoring());
          new ConsumerAdmin(on).adopt(snapshots, now);
          return null;
        });
  }

  @Override
  public CompletionStage<Void> replace(
      String stream, String origin, List<String> removed, List<ConsumerSnapshot> snapshots) {
    return change(
        stream,
        (on, now) -> {
          Standby.requireCopyOf(origin, on.host().config());
          List<String> names = new ArrayList<>(removed);
          snapshots.forEach(each -> names.add(each.config().name()));
          for (String name : names) {
            if (on.has(name)) {
              on.delete(name, now);
            }
          }
          new ConsumerAdmin(on).adopt(snapshots, now);
          return null;
        });
  }

  @Override
  public CompletionStage<Void> delete(String stream, String name, Runnable ifEphemeral) {
    if (isOffline(stream)) {
      return atOffline(stream, place -> deleteOffline(place, name))
          .thenCompose(Function.identity());
    }
    return read(stream, (on, now) -> delete(on, name, ifEphemeral, now))
        .thenCompose(Function.identity());
  }

  private static CompletionStage<Void> delete(
      StreamConsumers on, String name, Runnable ifEphemeral, long now) {
    ConsumerLog log = on.host().log();
    if (!on.has(name) && log.isDeleting(on.host().number(), name)) {
      // "Not found" would confirm the earlier deletion too soon.
      return whenStored(log, name)
          .thenRun(
              () -> {
                throw ErrorCode.CONSUMER_NOT_FOUND.exception();
              });
    }
    if (on.existing(name).config().durableName().isEmpty()) {
      ifEphemeral.run();
    }
    long before = log.promised();
    on.delete(name, now);
    return log.promised() == before
        ? CompletableFuture.completedStage(null)
        : whenStored(log, null);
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
    return countedInfo(stream, name);
  }

  @Override
  public CompletionStage<ConsumerInfo> localInfo(String stream, String name) {
    return counted(
        stream,
        on -> List.of(on.existing(name)),
        (place, infos) -> {
          long now = place.shard().now();
          return place.isRunning()
              ? infos.map(all -> all.get(0)).orElseGet(() -> place.consumers().info(name, now))
              : place.replica().inspect(name::equals, on -> on.info(name, now), now);
        });
  }

  @Override
  public CompletionStage<Survey> survey(String stream, int shown) {
    if (isOffline(stream)) {
      return CompletableFuture.completedStage(Survey.NONE);
    }
    DelaySurvey survey = new DelaySurvey(shown);
    return streams.read(
        stream,
        (messages, waiter) -> {
          ConsumerDirectory.Place place = place(messages);
          return survey.advance(place.consumers(), waiter, place.shard().now());
        },
        messages -> reading(() -> finish(survey, place(messages))));
  }

  private static Survey finish(DelaySurvey survey, ConsumerDirectory.Place place) {
    long now = place.shard().now();
    return place.isRunning() || place.replica().count() > MAX_SURVEYED_AT_FOLLOWER
        ? survey.result(now)
        : place.replica().inspect(name -> true, on -> survey.ofFollower(on, now), now);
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
        on -> on.page(0, Integer.MAX_VALUE),
        (place, infos) -> {
          long now = place.shard().now();
          return place.isRunning()
              ? infos.orElseGet(() -> place.consumers().list(now))
              : place.replica().list(now);
        });
  }

  @Override
  public CompletionStage<Listing> list(String stream, int offset, int limit) {
    if (isOffline(stream)) {
      return atOffline(stream, place -> place.offline().list(offset, limit));
    }
    return counted(
        stream,
        on -> on.page(offset, limit),
        (place, infos) -> {
          long now = place.shard().now();
          if (place.isRunning()) {
            return new Listing(
                place.consumers().host().count(),
                infos.orElseGet(() -> place.consumers().list(offset, limit, now)),
                Map.of());
          }
          List<ConsumerInfo> all = place.replica().list(now);
          return new Listing(all.size(), all.stream().skip(offset).limit(limit).toList(), Map.of());
        });
  }

  @Override
  public CompletionStage<ConsumerInfo> pause(String stream, String name, Optional<Instant> until) {
    return change(stream, (on, now) -> new ConsumerAdmin(on).pause(name, until, now));
  }

  @Override
  public CompletionStage<Void> unpin(String stream, String name, String group) {
    return read(
        stream,
        (on, now) -> {
          new ConsumerAdmin(on).unpin(name, group);
          return null;
        });
  }

  @Override
  public CompletionStage<Boolean> reopen(String stream, String name, long sequence) {
    return change(stream, (on, now) -> new ConsumerAdmin(on).reopen(name, sequence, now));
  }

  @Override
  public CompletionStage<List<String>> matching(String stream, Message message) {
    return read(
        stream,
        (on, now) -> {
          Set<FilterGroup> groups = new HashSet<>();
          for (int left = on.index().match(message); left > 0; left--) {
            groups.add(on.index().matched(left - 1));
          }
          return on.all().stream()
              .filter(each -> groups.contains(each.upcoming().group()))
              .map(ScheduledConsumer::name)
              .toList();
        });
  }

  @Override
  public CompletionStage<Reset> reset(String stream, String name, long sequence) {
    StartSearches starts = new StartSearches();
    return change(
            stream,
            (on, waiter) ->
                sequence == 0
                    ? Lookup.ABSENT
                    : starts.find(on.existing(name).config(), on.host().messages(), waiter),
            (on, now) ->
                new Changed<>(
                    new ConsumerAdmin(on).reset(name, sequence, starts, now), on.existing(name)))
        .thenCompose(
            reset ->
                exact(stream, reset.answer().info(), reset.isCounted())
                    .thenApply(info -> new Reset(info, reset.answer().sequence())));
  }
}
