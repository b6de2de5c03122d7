package io.natrium.jetstream.host;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.MetadataKeys;
import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.config.StreamsBySubject;
import io.natrium.jetstream.host.StreamPlace.Change;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.ingest.PendingChanges.Kind;
import io.natrium.jetstream.ingest.StorageUsage;
import io.natrium.jetstream.messages.ErasureMark;
import io.natrium.jetstream.messages.Preparation;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.CopyingStream;
import io.natrium.jetstream.stream.ErasurePlan;
import io.natrium.jetstream.stream.ErasureStatus;
import io.natrium.jetstream.stream.LimitPlan;
import io.natrium.jetstream.stream.PurgePlan;
import io.natrium.jetstream.stream.RangePlan;
import io.natrium.jetstream.stream.RemovalPlan;
import io.natrium.jetstream.stream.SourcePosition;
import io.natrium.jetstream.stream.SourceRewind;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamLifecycle.Access;
import io.natrium.jetstream.stream.StreamLosses;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.shared.log.Record;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The streams of one account on this server. Thread: any. */
final class LocalStreams implements AccountStreams {

  private static final Logger LOG = LoggerFactory.getLogger(LocalStreams.class);

  /** For so long stream info waits for the exact time of the first message. */
  private static final long FIRST_TIME_MILLIS = 250;

  /** How long an info waits for the earlier publishes of a replicated stream. */
  private static final long QUORUM_MILLIS = 1000;

  /** Gives the shard for a new stream, which is opened if need be. */
  @FunctionalInterface
  interface Shards {
    Shard of(StreamConfig config);
  }

  /** Runs a task after a delay, on any thread. */
  @FunctionalInterface
  interface Timer {
    Timer SYSTEM =
        (millis, task) ->
            CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(task);

    void after(long millis, Runnable task);
  }

  /** Bytes of heap that an empty stream takes. */
  private static final int EMPTY_STREAM = 13 << 10;

  /** Bytes of an idle Raft group, with the stream's entry in the cluster's metadata. */
  private static final long RAFT_GROUP = 24 << 10;

  private final String account;
  private final LoadingRequests loading;
  private final Access access;
  private final StorageUsage bytes;
  private final Shards shards;
  private final Timer timer;

  /** Deletes a stream for good, on the thread of its shard. */
  private final BiFunction<Shard, Stream, CompletionStage<Long>> deletion;

  private final Map<String, StreamPlace> places;
  private final StreamsBySubject bySubject;

  LocalStreams(
      String account,
      StorageUsage bytes,
      Shards shards,
      BiFunction<Shard, Stream, CompletionStage<Long>> deletion,
      Timer timer) {
    this.timer = timer;
    this.deletion = deletion;
    this.account = account;
    this.bytes = bytes;
    this.shards = shards;
    access = Access.SERVER;
    loading = new LoadingRequests();
    places = new ConcurrentSkipListMap<>();
    bySubject = new StreamsBySubject();
  }

  private LocalStreams(LocalStreams same, Access access) {
    this.access = access;
    deletion = same.deletion;
    account = same.account;
    bytes = same.bytes;
    shards = same.shards;
    timer = same.timer;
    loading = same.loading;
    places = same.places;
    bySubject = same.bySubject;
  }

  @Override
  public AccountStreams as(Access other) {
    return other == access ? this : new LocalStreams(this, other);
  }

  /** The stream of a name, null if there is none or it is hidden. */
  private StreamPlace place(String name) {
    StreamPlace place = places.get(name);
    return place != null && exists(place) ? place : null;
  }

  /** A restored stream is open a moment before its place has the new configuration. */
  private boolean exists(StreamPlace place) {
    return access == Access.SERVER
        || (place.stream().lifecycle().existsFor(access)
            && (!place.config().isRestoring() || !place.offline().isEmpty()));
  }

  StorageUsage bytes() {
    return bytes;
  }

  /** A stream is there, or has another configuration. On the thread of its shard. */
  void put(Shard shard, Stream stream, MessageSink publishes, MessageSink gets) {
    StreamPlace former;
    synchronized (bySubject) {
      former =
          places.put(
              stream.name(), new StreamPlace(shard, stream, stream.config(), publishes, gets));
      bySubject.replace(
          stream.name(),
          former == null ? List.of() : former.config().subjects(),
          stream.config().subjects());
    }
    bytes.heap().add(growth(former, stream.config()));
    if (former == null || !former.config().metadata().equals(stream.config().metadata())) {
      for (String warning : MetadataKeys.warnings(stream.config())) {
        LOG.warn("Stream '{} > {}': {}", account, stream.name(), warning);
      }
    }
  }

  /** Bytes of heap that a configuration takes more than that of a place, which may be null. */
  private static long growth(StreamPlace former, StreamConfig config) {
    return weight(config) - (former == null ? 0 : weight(former.config()));
  }

  private static long weight(StreamConfig config) {
    JsonOut json = new JsonOut();
    StreamConfigJson.write(config, json);
    long group = config.numReplicas() > 1 ? RAFT_GROUP : 0;
    return EMPTY_STREAM + group + HeapBudget.weight(json.bytes());
  }

  /** A stream is gone. On the thread of its shard. */
  void remove(Stream stream) {
    StreamPlace place;
    synchronized (bySubject) { // another shard may be adding a stream of the same name
      place = places.get(stream.name());
      if (place == null || place.stream() != stream) {
        return;
      }
      places.remove(stream.name());
      bySubject.replace(stream.name(), place.config().subjects(), List.of());
    }
    bytes.heap().add(-weight(place.config()));
  }

  /** A stream; other threads may read only what never changes, and its replica. */
  Optional<Stream> find(String name) {
    return Optional.ofNullable(place(name)).map(StreamPlace::stream);
  }

  Optional<Shard> shardOf(String name) {
    return Optional.ofNullable(place(name)).map(StreamPlace::shard);
  }

  @Override
  public List<String> names() {
    return configs().stream().map(StreamConfig::name).toList();
  }

  @Override
  public List<String> namesOverlapping(String subject) {
    List<String> names = new ArrayList<>(bySubject.overlapping(subject));
    names.removeIf(name -> place(name) == null);
    return names;
  }

  @Override
  public List<StreamConfig> configs() {
    List<StreamConfig> configs = new ArrayList<>();
    for (StreamPlace place : places.values()) {
      if (exists(place)) {
        configs.add(place.config());
      }
    }
    return configs;
  }

  @Override
  public Optional<StreamConfig> config(String name) {
    return Optional.ofNullable(place(name)).map(StreamPlace::config);
  }

  @Override
  public String offline(String name) {
    StreamPlace place = place(name);
    return place == null ? "" : place.offline();
  }

  @Override
  public Usage usage() {
    return new Usage(
        bytes.get(Storage.MEMORY),
        bytes.get(Storage.FILE),
        places.values().stream().mapToInt(place -> place.shard().consumers(place.stream())).sum());
  }

  @Override
  public CompletionStage<StreamInfo> create(StreamConfig config) {
    StreamPlace known = places.get(config.name());
    if (known != null) {
      return known.config().equals(config)
          ? info(config.name())
          : CompletableFuture.failedStage(ErrorCode.STREAM_NAME_IN_USE.exception());
    }
    long weight = weight(config);
    bytes.heap().require(weight);
    Shard shard = shards.of(config);
    ErrorCode.STREAM_OFFLINE_REASON.when(!shard.failure().isEmpty(), shard.failure());
    CompletableFuture<Long> created = shard.newResult();
    // Further creations may be checked before this one is stored.
    bytes.heap().add(weight);
    created.whenComplete((number, failure) -> bytes.heap().add(-weight));
    // Before the task, so that the thread of the shard reads the state.
    CompletionStage<StreamInfo> info =
        created.thenApply(number -> shard.info(shard.table().get(number), true));
    shard.execute(
        () ->
            shard
                .table()
                .create(
                    StreamState.of(account, shard.clock().date(), config), created, shard.now()));
    return info;
  }

  /** Does something with a running stream on the thread of its shard. */
  private <T> CompletionStage<T> with(String name, Function<StreamPlace, CompletionStage<T>> body) {
    String offline = offline(name);
    return offline.isEmpty()
        ? evenOffline(name, body)
        : CompletableFuture.failedStage(ErrorCode.STREAM_OFFLINE_REASON.exception(offline));
  }

  private <T> CompletionStage<T> evenOffline(
      String name, Function<StreamPlace, CompletionStage<T>> body) {
    StreamPlace place = place(name);
    if (place == null) {
      return CompletableFuture.failedStage(ErrorCode.STREAM_NOT_FOUND.exception());
    }
    return place.ask(() -> body.apply(place));
  }

  /**
   * Does something with a stream, also an offline one, on the thread of its shard. A replica does
   * not wait for its publishes in flight: their quorum may have been deleted already.
   */
  <T> CompletionStage<T> onShard(String name, BiFunction<Shard, Stream, CompletionStage<T>> body) {
    StreamPlace known = place(name);
    return known != null && known.stream().replica() != null
        ? known.peek(() -> body.apply(known.shard(), known.stream()))
        : evenOffline(name, place -> body.apply(place.shard(), place.stream()));
  }

  @Override
  public CompletionStage<StreamInfo> update(StreamConfig config) {
    return with(config.name(), place -> update(place, config))
        .thenCompose(changed -> info(config.name()));
  }

  private CompletionStage<Long> update(StreamPlace place, StreamConfig config) {
    Stream stream = place.stream();
    bytes.heap().require(weight(config) - weight(stream.config()));
    Supplier<Set<String>> added =
        () -> place.shard().sources().addedWithStart(stream.config(), config);
    SourceRewind rewind = new SourceRewind(stream);
    Change update =
        (same, ticket, now) -> {
          rewind.rewind(added.get());
          Map<String, SourcePosition> positions =
              place.shard().sources().positionsAfter(stream.copying(), config);
          stream.changes().update(config, positions, ticket, now);
        };
    Supplier<CompletionStage<Long>> write =
        () ->
            added.get().isEmpty()
                ? place.write(Kind.UPDATE, update)
                : loading.run(
                    place,
                    Waiter::failing,
                    waiter -> rewind.search(added.get(), waiter),
                    searched -> place.write(Kind.UPDATE, update));
    LimitPlan plan = new LimitPlan(stream, config);
    return config.isStandby() || plan.isQuick()
        ? write.get()
        : BatchedRemoval.run(place, plan, write);
  }

  @Override
  public CompletionStage<Void> delete(String name) {
    return onShard(name, deletion).thenAccept(ignored -> {});
  }

  @Override
  public <T> CompletionStage<T> info(
      String name, Preparation preparation, BiFunction<StreamInfo, StoredMessages, T> body) {
    Function<StreamPlace, CompletionStage<T>> describe =
        place -> {
          StoredMessages messages = place.stream().messages().queries();
          Supplier<CompletionStage<T>> answer =
              () -> reading(() -> body.apply(place.shard().info(place.stream(), false), messages));
          return withFirstTime(place, () -> prepared(place, preparation, answer));
        };
    StreamPlace known = place(name);
    return known == null || !isReplicated(known) || !offline(name).isEmpty()
        ? with(name, describe)
        : known.askUnlessLate(
            task -> timer.after(QUORUM_MILLIS, task), () -> describe.apply(known));
  }

  private static boolean isReplicated(StreamPlace place) {
    return place.stream().replica() != null;
  }

  /** Listings and usage wait for every stream, so a slow read costs only precision. */
  private <T> CompletionStage<T> withFirstTime(
      StreamPlace place, Supplier<CompletionStage<T>> answer) {
    StreamMessages messages = place.stream().messages();
    long first = messages.firstSequence();
    CompletableFuture<Void> loaded = new CompletableFuture<>();
    loading
        .run(
            place,
            Waiter::failing,
            waiter -> messages.reader().loadTime(first, waiter),
            CompletableFuture::completedStage)
        .whenComplete((found, failure) -> loaded.complete(null));
    return loaded.isDone()
        ? answer.get()
        : orTimeout(loaded)
            .thenCompose(done -> isReplicated(place) ? place.peek(answer) : place.ask(answer));
  }

  private <T> CompletionStage<T> prepared(
      StreamPlace place, Preparation preparation, Supplier<CompletionStage<T>> answer) {
    StoredMessages messages = place.stream().messages().queries();
    return preparation.equals(Preparation.NONE)
        ? answer.get()
        : loading.run(
            place,
            Waiter::failing,
            waiter -> preparation.advance(messages, waiter),
            found -> answer.get());
  }

  private static <T> CompletionStage<T> reading(Supplier<T> read) {
    return StreamPlace.reading(() -> CompletableFuture.completedStage(read.get()));
  }

  private CompletableFuture<Void> orTimeout(CompletableFuture<Void> loaded) {
    timer.after(FIRST_TIME_MILLIS, () -> loaded.complete(null));
    return loaded;
  }

  @Override
  public CompletionStage<Long> purge(String name, Purge purge) {
    return with(
        name,
        place ->
            place.stream().versions().holds(purge.subject())
                ? place.write((stream, ticket, now) -> stream.changes().mark(ticket, now))
                : place.stream().versions().purge(purge.subject(), () -> purge(place, purge)));
  }

  private static CompletionStage<Long> purge(StreamPlace place, Purge purge) {
    requirePurgeable(place);
    Stream stream = place.stream();
    StreamLosses losses = place.shard().losses().orElse(null);
    if (losses == null || !losses.mayGetRepaired(stream)) {
      return remove(place, purge);
    }
    long last = stream.lastGiven();
    return remove(place, purge)
        .thenCompose(
            count ->
                place.resume(() -> losses.purged(stream, purge, last)).thenApply(noted -> count))
        .thenCompose(count -> place.resume(() -> CompletableFuture.completedStage(count)));
  }

  private static CompletionStage<Long> remove(StreamPlace place, Purge purge) {
    if (PurgePlan.isQuick(place.stream(), purge)) {
      return writePurge(place, purge);
    }
    PurgePlan plan = new PurgePlan(place.stream(), purge);
    RemovalPlan checked =
        (batch, waiter) -> {
          requirePurgeable(place);
          return plan.next(batch, waiter);
        };
    return BatchedRemoval.run(place, checked, () -> writePurge(place, plan.rest()));
  }

  /** An update may have taken effect since the API has checked the request. */
  private static void requirePurgeable(StreamPlace place) {
    place.stream().config().requirePurgeable();
  }

  private static CompletionStage<Long> writePurge(StreamPlace place, Purge purge) {
    return place.write(
        Kind.REMOVAL, (stream, ticket, now) -> stream.changes().purge(purge, ticket, now));
  }

  @Override
  public CompletionStage<ErasurePlan> planErasure(String name, List<String> filters) {
    return with(
        name,
        place -> {
          ErasurePlan.Search search = new ErasurePlan.Search(place.stream(), filters);
          return loading.run(
              place,
              Waiter::failing,
              search::advance,
              found -> CompletableFuture.completedStage(search.plan()));
        });
  }

  @Override
  public CompletionStage<Long> erase(String name, ErasurePlan plan, String id) {
    return with(name, place -> erase(place, plan.filters(), id));
  }

  private static CompletionStage<Long> erase(StreamPlace place, List<String> filters, String id) {
    Stream stream = place.stream();
    CompletionStage<Long> removed = CompletableFuture.completedStage(0L);
    for (String filter : filters) {
      Supplier<CompletionStage<Long>> purge =
          () -> stream.versions().purge(filter, () -> purge(place, new Purge(filter, 0, 0)));
      removed = removed.thenCompose(sum -> place.ask(purge).thenApply(count -> sum + count));
    }
    return removed.thenCompose(
        count -> place.ask(() -> mark(place, new ErasureMark(0, id))).thenApply(marked -> count));
  }

  private static CompletionStage<Long> mark(StreamPlace place, ErasureMark wanted) {
    return place.write(
        Kind.UPDATE, (stream, ticket, now) -> stream.markErasure(wanted, ticket, now));
  }

  @Override
  public CompletionStage<Void> eraseCopy(String name, String origin, ErasureMark mark) {
    return with(
        name,
        place -> {
          Standby.requireCopyOf(origin, place.stream().config());
          return place.stream().erasures().last().equals(mark)
              ? CompletableFuture.completedStage(null)
              : mark(place, mark).thenAccept(marked -> {});
        });
  }

  @Override
  public CompletionStage<ErasureStatus> erasureStatus(String name) {
    return onShard(
        name, (shard, stream) -> CompletableFuture.completedStage(stream.erasures().status()));
  }

  @Override
  public CompletionStage<Long> prune(String name, String origin, long[] ranges) {
    return with(
        name,
        place ->
            BatchedRemoval.run(
                place,
                new RangePlan(place.stream(), origin, ranges),
                () -> CompletableFuture.completedStage(0L)));
  }

  @Override
  public CompletionStage<Void> deleteMessage(String name, long sequence, boolean erase) {
    Change delete =
        (stream, ticket, now) -> stream.changes().deleteMessage(sequence, erase, ticket, now);
    return with(
            name,
            place ->
                loading.run(
                    place,
                    Waiter::patient,
                    waiter -> prepareDeletion(place.stream(), sequence, waiter),
                    found ->
                        found == Lookup.FOUND
                            ? place.write(Kind.REMOVAL, delete)
                            : CompletableFuture.<Long>failedStage(
                                notThere(place.stream(), sequence))))
        .thenAccept(
            count -> {
              if (count == 0) {
                throw ErrorCode.SEQUENCE_NOT_FOUND.exception(sequence);
              }
            });
  }

  private static Lookup prepareDeletion(Stream stream, long sequence, Waiter waiter) {
    stream.config().requireMessageDeletable();
    StoredMessages messages = stream.messages().queries();
    Lookup prepared = messages.prepareRemoval(sequence, waiter);
    return prepared == Lookup.FOUND ? messages.contains(sequence, waiter) : prepared;
  }

  /** Why a message cannot be deleted, in the words of nats-server for each kind of storage. */
  private static ApiException notThere(Stream stream, long sequence) {
    boolean isFile = stream.config().storage() == Storage.FILE;
    if (isFile && sequence > stream.messages().lastSequence()) {
      return ErrorCode.MESSAGE_DELETE_FAILED.exception("stream store EOF");
    }
    return isFile && sequence < stream.messages().firstSequence()
        ? ErrorCode.MESSAGE_DELETE_FAILED.exception("no message found")
        : ErrorCode.SEQUENCE_NOT_FOUND.exception(sequence);
  }

  @Override
  public boolean publish(String name, Message message) {
    StreamPlace place = place(name);
    boolean takes =
        place != null && place.stream().lifecycle().servesClients() && place.offline().isEmpty();
    if (takes) {
      place.publishes().onMessage(message);
      place.publishes().onBatchEnd();
    }
    return takes;
  }

  /** See {@link io.natrium.spi.session.StreamCounts}. */
  OptionalLong messages(String name, Instant created) {
    StreamPlace place = place(name);
    long count =
        servesClients(place) && place.stream().created() == Timestamp.nanos(created)
            ? place.stream().countedMessages()
            : -1;
    return count < 0 ? OptionalLong.empty() : OptionalLong.of(count);
  }

  private static boolean servesClients(StreamPlace place) {
    return place != null && place.stream().lifecycle().servesClients() && place.offline().isEmpty();
  }

  /** Has a stream answer a direct get; false unless its only replica is here and allows that. */
  boolean directGet(String name, Message request) {
    StreamPlace place = place(name);
    boolean answers =
        servesClients(place) && place.config().allowDirect() && place.config().numReplicas() <= 1;
    if (answers) {
      place.gets().onMessage(request);
      place.gets().onBatchEnd();
    }
    return answers;
  }

  @Override
  public CompletionStage<Void> copy(String name, Consumer<CopyingStream> body) {
    Change copy =
        (stream, ticket, now) -> {
          body.accept(stream.copying());
          stream.changes().mark(ticket, now);
        };
    return with(name, place -> place.write(copy)).thenAccept(ignored -> {});
  }

  @Override
  public <T> CompletionStage<T> get(String name, Get get, Function<Record, T> reader) {
    return with(
        name,
        place -> {
          MessageGet query = new MessageGet(place.stream(), get);
          return loading.run(
              place,
              Waiter::failing,
              get.maxStallMillis(),
              query::advance,
              found -> {
                ErrorCode.NO_MESSAGE_FOUND.when(found == Lookup.ABSENT);
                return reading(() -> reader.apply(query.result()));
              });
        });
  }

  @Override
  public <T> CompletionStage<T> read(String name, Function<StoredMessages, T> body) {
    return read(name, Preparation.NONE, body);
  }

  @Override
  public <T> CompletionStage<T> read(
      String name, Preparation preparation, Function<StoredMessages, T> body) {
    return with(
        name,
        place ->
            prepared(
                place,
                preparation,
                () ->
                    CompletableFuture.completedStage(
                        body.apply(place.stream().messages().queries()))));
  }

  @Override
  public <T> CompletionStage<T> peek(String name, Function<StoredMessages, T> body) {
    StreamPlace place = place(name);
    if (place == null) {
      return CompletableFuture.failedStage(ErrorCode.STREAM_NOT_FOUND.exception());
    }
    return place.peek(() -> reading(() -> body.apply(place.stream().messages().queries())));
  }
}
