package io.natrium.jetstream.consumer;

import io.natrium.jetstream.advisory.Advisories;
import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.delivery.ConsumerContext;
import io.natrium.jetstream.consumer.filter.ConsumerIndex;
import io.natrium.jetstream.consumer.protocol.AddedHeader;
import io.natrium.jetstream.consumer.protocol.ConsumerAddress;
import io.natrium.jetstream.consumer.protocol.Status;
import io.natrium.jetstream.consumer.receiver.CopyAnswers;
import io.natrium.jetstream.consumer.receiver.HeldSends;
import io.natrium.jetstream.consumer.running.ConsumerHost;
import io.natrium.jetstream.consumer.running.ConsumerLog;
import io.natrium.jetstream.consumer.running.ConsumerSchedule;
import io.natrium.jetstream.consumer.running.ConsumerTraffic;
import io.natrium.jetstream.consumer.running.DelaySampler;
import io.natrium.jetstream.consumer.running.RecoveredConsumers;
import io.natrium.jetstream.consumer.running.RetentionCheck;
import io.natrium.jetstream.consumer.running.ScheduledConsumer;
import io.natrium.jetstream.consumer.running.StreamConsumers;
import io.natrium.jetstream.consumer.state.ConsumerRecord;
import io.natrium.jetstream.heap.CappedHeap;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.messages.StreamListener;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.ConsumerReplica;
import io.natrium.jetstream.stream.HostedStream;
import io.natrium.jetstream.stream.ShardConsumers;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The consumers of the streams of one shard. Owned by the shard's thread. */
public final class HostedConsumers implements ShardConsumers {

  private record Hosted(
      StreamConsumers consumers, ConsumerSubscriptions subscriptions, DelaySampler sampler) {}

  private final Shard shard;
  private final Function<String, AccountStreams> accountStreams;
  private final ConsumerDirectory directory;
  private final String domain;
  private final BooleanSupplier isLongForm;
  private final ConsumerSchedule schedule = new ConsumerSchedule();
  private final ConsumerLog log;
  private final HeldSends.Pool heldSends;
  private final Record record = new Record();
  private final AddedHeader added;
  private final ConsumerAddress address = new ConsumerAddress();
  private final Map<Long, Hosted> streams = new ConcurrentHashMap<>();
  private final Map<String, AccountOutlet> accounts = new HashMap<>();
  private final Map<Long, ReplicatedConsumers> replicas = new ConcurrentHashMap<>();
  private final Map<Long, RecoveredConsumers> offline = new HashMap<>();

  /** Bytes that the budget counts for the consumers of each offline stream. */
  private final Map<Long, Long> offlineBytes = new HashMap<>();

  /** The logs of replicated streams that have something to write. */
  private final Set<ConsumerLog> dueLogs = new LinkedHashSet<>();

  private RecoveredConsumers found = new RecoveredConsumers();
  private boolean isResting;

  /**
   * Makes the consumers of a shard.
   *
   * @param accountStreams gives the streams of an account
   * @param directory is told of them
   * @param domain JetStream domain of the server, empty for none
   * @param isLongForm whether reply subjects name the domain and the account at the moment
   */
  public HostedConsumers(
      Shard shard,
      Function<String, AccountStreams> accountStreams,
      ConsumerDirectory directory,
      String domain,
      BooleanSupplier isLongForm) {
    this.shard = shard;
    added = new AddedHeader(shard.buffers().delivered);
    this.accountStreams = accountStreams;
    this.directory = directory;
    this.domain = domain;
    this.isLongForm = isLongForm;
    heldSends =
        new HeldSends.Pool(
            CappedHeap.HELD_DELIVERIES.ofShard(shard.heapSize(), shard.fileShards()));
    log = new ConsumerLog(shard.log());
  }

  @Override
  public StreamListener add(HostedStream stream) {
    StreamConfig config = stream.config();
    String name = config.name();
    ConsumerIndex index = new ConsumerIndex(stream.messages());
    RetentionCheck retention =
        new RetentionCheck(stream.messages(), index, schedule, Standby.retention(config));
    AccountOutlet outlet =
        accounts.computeIfAbsent(
            stream.account(),
            account -> new AccountOutlet(shard, account, domain, accountStreams.apply(account)));

    ConsumerContext context =
        new ConsumerContext(
            name,
            stream.messages(),
            outlet,
            retention::settled,
            new ConsumerAdvisories(name, outlet, directory.problems()),
            Advisories::id,
            prefix("$JS.ACK.", outlet),
            prefix("$JS.FC.", outlet),
            domain,
            config.maxMsgSize() > 0 ? config.maxMsgSize() : 1 << 20,
            record,
            added,
            stream.heap(),
            shard.clock(),
            new CopyAnswers());
    long number = stream.number();
    ConsumerHost host = new ConsumerHost(config, number, context, schedule, log);
    StreamConsumers consumers = new StreamConsumers(host, index, retention, () -> serve(number));
    directory
        .durableListener()
        .ifPresent(listener -> host.onDurableChange(() -> listener.accept(stream.account(), name)));
    host.historyEnd(stream.historyEnd());
    ConsumerTraffic traffic = new ConsumerTraffic(consumers, outlet, address);
    streams.put(
        number,
        new Hosted(
            consumers,
            new ConsumerSubscriptions(shard, outlet, number, name, traffic),
            new DelaySampler(consumers)));
    directory
        .streams()
        .put(stream.messages(), new ConsumerDirectory.Place(consumers, shard, null, null));
    return consumers;
  }

  private Supplier<String> prefix(String shortForm, AccountOutlet outlet) {
    String longForm = shortForm + outlet.origin();
    return () -> isLongForm.getAsBoolean() ? longForm : shortForm;
  }

  @Override
  public ConsumerReplica replicate(long stream) {
    Hosted hosted = streams.get(stream);
    StreamConsumers consumers = hosted.consumers();
    RecoveredConsumers committed = found == null ? store(consumers) : found.split(stream);
    ReplicatedConsumers replica =
        new ReplicatedConsumers(
            shard, consumers, hosted.subscriptions(), dueLogs, heldSends, committed);
    release(replicas.put(stream, replica));
    directory
        .streams()
        .put(
            consumers.host().messages(),
            new ConsumerDirectory.Place(consumers, shard, replica, null));
    return replica;
  }

  private static void release(@Nullable ReplicatedConsumers dropped) {
    if (dropped != null) {
      dropped.release();
    }
  }

  /** Adds a record of each running consumer, from which the group of their stream begins. */
  private RecoveredConsumers store(StreamConsumers consumers) {
    RecoveredConsumers stored = new RecoveredConsumers();
    log.flush(shard.now());
    for (ScheduledConsumer each : consumers.all()) {
      if (!each.config().direct()) {
        stored.take(log.write(consumers.host().number(), each.toRecord()));
      }
    }
    return stored;
  }

  @Override
  public StreamListener rehost(HostedStream stream) {
    long number = stream.number();
    RecoveredConsumers kept = found == null ? new RecoveredConsumers() : found;
    // A group numbers its records apart from the shard, whose next records must count as later.
    java.util.function.Consumer<Record> keep =
        each -> kept.take(each.set(RecordType.CONSUMER, number, 0, each.time()));
    if (replicas.containsKey(number)) {
      replicas.get(number).write(keep);
    } else if (offline.containsKey(number)) {
      offline.get(number).write(keep);
    } else if (found == null) {
      store(streams.get(number).consumers()).write(keep);
    }
    remove(number, false);
    if (found == null) {
      offline.put(number, kept);
    }
    return add(stream);
  }

  @Override
  public String resume(long stream, String ofStream, long now) {
    RecoveredConsumers kept = offline.remove(stream);
    String reason = stopIfUnsupported(stream, ofStream, kept);
    if (reason.isEmpty()) {
      start(streams.get(stream).consumers(), kept, now);
    }
    return reason;
  }

  private void start(StreamConsumers consumers, RecoveredConsumers kept, long now) {
    kept.give(consumers, now);
    for (ScheduledConsumer each : consumers.all()) {
      if (consumers.host().isStored() && !each.isStored()) {
        // A cluster has stored it. No record would tell of its deletion, so it could come back.
        log.writeDeleted(consumers.host().number(), each.name(), now);
      }
    }
  }

  private void serve(long stream) {
    Hosted hosted = streams.get(stream);
    hosted.subscriptions().open();
    hosted.sampler().schedule(shard.now());
  }

  @Override
  public void configure(long stream, StreamConfig changed) {
    StreamConsumers consumers = streams.get(stream).consumers();
    StreamConfig former = consumers.host().config();
    consumers.configure(changed);
    if (found == null && Standby.retention(former) != Standby.retention(changed)) {
      consumers.retention().sweep();
    }
    if (found == null
        && (former.retention() != changed.retention()
            || former.numReplicas() != changed.numReplicas())) {
      shard.execute(() -> scale(stream));
    }
  }

  /** A follower runs no consumers, so only the leader writes their new configurations. */
  private void scale(long stream) {
    Hosted hosted = streams.get(stream);
    if (hosted != null) {
      new ConsumerTiers(hosted.consumers()).scale(shard.now());
    }
  }

  @Override
  public void remove(long stream, boolean deleted) {
    offline.remove(stream);
    countOffline(stream);
    Hosted gone = streams.remove(stream);
    if (gone != null) {
      directory.streams().remove(gone.consumers().host().messages());
      schedule.remove(gone.sampler());
      gone.subscriptions().close();
      gone.subscriptions().redirect();
      gone.consumers().close(deleted ? Status.CONSUMER_DELETED : Status.SERVER_SHUTDOWN);
    }
    release(replicas.remove(stream));
    if (found != null && deleted) {
      found.forget(stream);
    }
  }

  @Override
  public int count(long stream) {
    ReplicatedConsumers replica = replicas.get(stream);
    if (replica != null) {
      return replica.count();
    }
    Hosted hosted = streams.get(stream);
    return hosted == null ? 0 : hosted.consumers().host().count();
  }

  @Override
  public void restore(Record stored) {
    found.take(stored);
  }

  @Override
  public void apply(Record stored) {
    if (found == null) {
      if (stored.type() == RecordType.CONSUMER_DELETED && offline.containsKey(stored.stream())) {
        offline.get(stored.stream()).take(stored);
        countOffline(stored.stream());
      }
      log.onApplied(stored.sequence());
    } else {
      found.take(stored);
    }
  }

  @Override
  public String stopIfUnsupported(long stream, String ofStream) {
    ReplicatedConsumers replica = replicas.get(stream);
    if (replica != null) {
      return ofStream.isEmpty() ? replica.obstacle() : ofStream;
    }
    return stopIfUnsupported(stream, ofStream, found);
  }

  private String stopIfUnsupported(long stream, String ofStream, RecoveredConsumers kept) {
    String reason = ofStream.isEmpty() ? kept.obstacle(stream) : ofStream;
    if (!reason.isEmpty()) {
      OfflineConsumers stopped = new OfflineConsumers(stream, reason, kept.split(stream));
      offline.put(stream, stopped.kept());
      StreamConsumers none = streams.get(stream).consumers();
      directory
          .streams()
          .put(none.host().messages(), new ConsumerDirectory.Place(none, shard, null, stopped));
    }
    countOffline(stream);
    return reason;
  }

  /** Follows a change of {@link #offline}. */
  private void countOffline(long stream) {
    RecoveredConsumers kept = offline.get(stream);
    Long counted = offlineBytes.remove(stream);
    if (kept != null || counted != null) {
      HeapBudget heap = streams.get(stream).consumers().host().context().heap();
      long bytes = heap.follow(counted == null ? 0 : counted, kept == null ? 0 : kept.memory());
      if (bytes > 0) {
        offlineBytes.put(stream, bytes);
      }
    }
  }

  @Override
  public void recovered(long now) {
    RecoveredConsumers all = found;
    found = null;
    log.begin(all.written());
    unreplicated().forEach(each -> start(each, all, now));
  }

  private List<StreamConsumers> unreplicated() {
    return streams.values().stream()
        .map(Hosted::consumers)
        .filter(
            each ->
                !replicas.containsKey(each.host().number())
                    && !offline.containsKey(each.host().number()))
        .toList();
  }

  private List<ScheduledConsumer> all() {
    List<ScheduledConsumer> all = new ArrayList<>();
    unreplicated().forEach(each -> all.addAll(each.all()));
    return all;
  }

  @Override
  public void describe(long stream, java.util.function.Consumer<Record> states) {
    if (offline.containsKey(stream)) {
      offline.get(stream).write(states);
    }
    if (replicas.containsKey(stream)) {
      replicas.get(stream).write(states);
    } else {
      streams.get(stream).consumers().all().forEach(each -> states.accept(state(stream, each)));
    }
  }

  @Override
  public void describeUnstored(long stream, java.util.function.Consumer<Record> states) {
    streams.get(stream).consumers().all().stream()
        .filter(each -> !each.isStored() && !each.config().direct())
        .forEach(each -> states.accept(state(stream, each)));
  }

  private Record state(long stream, ScheduledConsumer each) {
    Packed packed = new Packed();
    ConsumerRecord.write(each.json(), each.consumer().created(), each.consumer().state(), packed);
    record.set(RecordType.CONSUMER, stream, 0, each.consumer().state().dateOf(shard.now()));
    return ConsumerRecord.fill(record, each.name(), packed);
  }

  @Override
  public void handOverPins(long stream, Packed to) {
    for (ScheduledConsumer each : streams.get(stream).consumers().all()) {
      if (!each.consumer().pinned().id().isEmpty()) {
        to.putText(each.name());
        to.put(each.consumer().pinned().handOver(shard.now()));
      }
    }
  }

  @Override
  public void takeOverPins(long stream, Packed from, long now) {
    StreamConsumers consumers = streams.get(stream).consumers();
    while (from.hasMore()) {
      String name = from.getText();
      byte[] pin = from.getBlock();
      if (consumers.has(name)) {
        consumers.existing(name).consumer().pinned().takeOver(pin, now);
      }
    }
  }

  @Override
  public void rest(boolean rests, long now) {
    isResting = rests;
    dueLogs.forEach(each -> each.flush(now));
  }

  @Override
  public void deletePushConsumers(long stream, long now) {
    offline.get(stream).pushConsumers(stream).forEach(name -> log.writeDeleted(stream, name, now));
  }

  @Override
  public void checkpoint() {
    offline.values().forEach(each -> each.write(shard.log()::add));
    replicas.values().forEach(each -> each.write(shard.log()::add));
    if (found == null) {
      log.checkpoint(all(), shard.now());
    } else {
      found.checkpoint(log);
    }
  }

  @Override
  public void rejected(IOException cause) {
    log.onRejected(all(), cause);
  }

  @Override
  public void onClockStep() {
    streams.values().forEach(each -> each.consumers().all().forEach(schedule::wake));
  }

  @Override
  public boolean run(long now) {
    boolean more = !isResting && schedule.run(now);
    log.write(now);
    if (!dueLogs.isEmpty()) {
      dueLogs.forEach(each -> each.write(now));
      dueLogs.removeIf(each -> each.due() == Long.MAX_VALUE);
    }
    return more;
  }

  @Override
  public void end(long now) {
    // After "Server Shutdown", clients pull again only when they have reconnected.
    String status = isResting ? Status.LEADERSHIP_CHANGE : Status.SERVER_SHUTDOWN;
    streams.values().forEach(each -> each.consumers().close(status));
    log.flush(now);
    dueLogs.forEach(each -> each.flush(now));
  }

  @Override
  public void dismiss() {
    streams.values().forEach(each -> each.consumers().close(Status.SERVER_SHUTDOWN));
    log.abandon(new IOException("the store has stopped"));
  }

  @Override
  public long due() {
    long due = isResting ? log.due() : Math.min(schedule.due(), log.due());
    if (!dueLogs.isEmpty()) {
      for (ConsumerLog each : dueLogs) {
        due = Math.min(due, each.due());
      }
    }
    return due;
  }
}
