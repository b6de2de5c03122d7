package io.natrium.jetstream.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers.Action;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.ByteKey;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamListener;
import io.natrium.shared.log.Record;
import io.natrium.spi.subject.AccountHash;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consumers of one stream. They change at once and write down how afterwards, so that a
 * delivery waits for no disk; whoever has to know that something is stored waits for its record.
 * Owned by the stream's thread.
 */
final class StreamConsumers implements StreamListener {

  private static final Logger LOG = LoggerFactory.getLogger(StreamConsumers.class);
  private static final Duration EPHEMERAL_THRESHOLD = Duration.ofSeconds(5);

  private final long number;
  private final ConsumerContext context;
  private final ConsumerSchedule schedule;
  private ConsumerLog log;
  private final Runnable firstComes;
  private final StoredMessages messages;
  private final ConsumerIndex index;
  private final RetentionCheck retention;
  private final Map<String, ScheduledConsumer> consumers = new TreeMap<>();
  private final Map<ByteKey, ScheduledConsumer> byName = new HashMap<>();
  private final WorkQueueRules workQueue = new WorkQueueRules(this);
  private StreamConfig config;
  private long latest;
  private int shown;
  private boolean isReplicated;

  /** The state of the consumers that run, and of the next one. */
  private ConsumerLifecycle lifecycle;

  /** Told when a durable consumer comes, changes or goes; null without a cluster. */
  Runnable onDurableChange;

  /** Why a replica of the stream cannot keep the order of keys. */
  Supplier<Optional<String>> orderObstacle = Optional::empty;

  /** {@link #shown} for other threads. */
  private volatile int count;

  /**
   * Begins without consumers.
   *
   * @param number number of the stream in the log
   * @param firstComes run when there is a consumer, however often
   */
  StreamConsumers(
      StreamConfig config,
      long number,
      ConsumerContext context,
      ConsumerIndex index,
      RetentionCheck retention,
      ConsumerSchedule schedule,
      ConsumerLog log,
      Runnable firstComes) {
    this.config = config;
    this.number = number;
    this.context = context;
    this.schedule = schedule;
    this.log = log;
    this.firstComes = firstComes;
    this.index = index;
    this.retention = retention;
    messages = context.messages();
    lifecycle = running();
  }

  /** Configuration of the stream. */
  StreamConfig config() {
    return config;
  }

  /** Name of the stream. */
  String name() {
    return config.name();
  }

  /** Number of the stream in the log. */
  long number() {
    return number;
  }

  /** When something happened last, in ns since 1970. */
  long latest() {
    return latest;
  }

  /** Whether the log has the consumers. */
  boolean isStored() {
    return config.storage() == Storage.FILE;
  }

  /** Whether the group of the stream has the consumers, whatever their storage is. */
  boolean isReplicated() {
    return isReplicated;
  }

  /** Writes to a log of the stream's group from now on. */
  void replicate(ConsumerLog ofGroup) {
    log = ofGroup;
    isReplicated = true;
  }

  ConsumerSchedule schedule() {
    return schedule;
  }

  RetentionCheck retention() {
    return retention;
  }

  /** All consumers, by name. */
  Collection<ScheduledConsumer> all() {
    return consumers.values();
  }

  /** How many consumers there are but the direct ones. Thread: any; a snapshot. */
  int count() {
    return count;
  }

  /** A consumer, null unless clients can reach one of that name. */
  ScheduledConsumer find(ByteKey name) {
    ScheduledConsumer known = byName.get(name);
    return known != null && known.lifecycle().takesTraffic() ? known : null;
  }

  /** Takes a changed configuration of the stream. */
  void configure(StreamConfig changed) {
    config = changed;
    retention.configure(changed.retention());
    if (lifecycle == ConsumerLifecycle.RESTORING) {
      become(running());
    }
    if (!consumers.isEmpty()) {
      firstComes.run(); // the account may have been missing
    }
  }

  /** Something may have happened to a consumer. */
  void onChanged(ScheduledConsumer consumer, long now) {
    latest = now;
    log.onChanged(consumer, now);
  }

  /** Writes down what happens to the consumers. */
  ConsumerLog log() {
    return log;
  }

  /** The messages of the stream. */
  StoredMessages messages() {
    return messages;
  }

  /** Sends an empty answer, where need be once all is stored that has happened until now. */
  void confirm(byte[] reply, boolean stored) {
    if (stored) {
      log.whenStored(
          problem -> {
            if (problem == null) {
              Status.confirm(context.outlet(), reply);
            } else {
              Status.send(context.outlet(), reply, Status.NOT_CONFIRMED);
            }
          });
    } else {
      Status.confirm(context.outlet(), reply);
    }
  }

  /**
   * Creates or changes a consumer. It is in effect at once, and stored with the next records.
   *
   * @param most how many consumers the stream may have, 0 for any number
   * @return see {@link ScheduledConsumer#quickInfo}
   * @throws ApiException if it is rejected
   */
  ConsumerInfo create(ConsumerConfig wanted, Action action, int most, StartTimes times, long now) {
    latest = now;
    String name = wanted.durableName().isEmpty() ? wanted.name() : wanted.durableName();
    ScheduledConsumer known = consumers.get(name);
    if (known != null) {
      ConsumerConfig old = known.config();
      // nats-server compares the request before it adds the threshold, and clients expect that.
      ErrorCode.CONSUMER_ALREADY_EXISTS.when(
          action == Action.CREATE && !wanted.inactiveThreshold().equals(old.inactiveThreshold()));
      ConsumerConfig changed = wanted.sourcing() ? withStart(wanted, old) : wanted;
      change(known, ConsumerRules.pause(complete(changed), old.pauseUntil()), action, now);
      if (wanted.sourcing()) {
        reset(name, 0, times, now); // what the copy has not acknowledged it may not have
      }
      return known.quickInfo(false, now);
    }
    if (action == Action.UPDATE) {
      throw ErrorCode.CONSUMER_DOES_NOT_EXIST.exception();
    }
    while (name.isEmpty() || consumers.containsKey(name)) {
      name = AccountHash.of(context.ids().get());
    }
    ConsumerConfig complete = complete(wanted);
    if (most > 0
        && !complete.direct()
        && !complete.sourcing()
        && count() >= most
        && consumers.values().stream().filter(this::counts).count() >= most) {
      throw ErrorCode.MAXIMUM_CONSUMERS_LIMIT.exception();
    }
    workQueue.check(name, complete);
    requireRoom(complete, 0);
    boolean isOrdered = OrderSwitch.admits(this, null, complete);
    retention.finishAtOnce();
    FilterGroup group = index.group(filters(complete));
    boolean onePerSubject = config.maxMsgsPerSubject() == 1;
    Start start = Start.of(complete, messages, group.filter(), onePerSubject, times);
    start.requireHeap(messages, group.filter(), context.heap());
    ConsumerState state = new ConsumerState(complete.ackPolicy(), start);
    ScheduledConsumer created = add(name, complete, isOrdered, now, state, now);
    log.writeDefinition(created, now);
    if (created.consumer().pausedUntil() > now) {
      context.events().paused(created.consumer(), true);
    }
    return created.quickInfo(true, now);
  }

  /** The start that a request for a copy names is behind messages that it has not acknowledged. */
  private static ConsumerConfig withStart(ConsumerConfig wanted, ConsumerConfig old) {
    return wanted.toBuilder()
        .deliverPolicy(old.deliverPolicy())
        .optStartSeq(old.optStartSeq())
        .optStartTime(old.optStartTime())
        .build();
  }

  private static ConsumerConfig complete(ConsumerConfig wanted) {
    if (!wanted.durableName().isEmpty()) {
      return wanted.toBuilder().name(wanted.durableName()).build();
    }
    return wanted.inactiveThreshold().isZero()
        ? wanted.toBuilder().inactiveThreshold(EPHEMERAL_THRESHOLD).build()
        : wanted;
  }

  /** The durable consumers of mirrors and sources are shown, since they keep messages (MIR-08). */
  private boolean isShown(ScheduledConsumer each) {
    return !each.config().direct();
  }

  /** Whether a consumer counts for limits, and has its subjects of a work queue for itself. */
  boolean counts(ScheduledConsumer each) {
    return !each.config().direct() && !each.config().sourcing();
  }

  /** The subjects of the messages that a consumer delivers, none for all. */
  static List<String> filters(ConsumerConfig config) {
    return config.filterSubject().isEmpty()
        ? config.filterSubjects()
        : List.of(config.filterSubject());
  }

  /** Adds a consumer that goes on from a state. */
  ScheduledConsumer add(
      String name,
      ConsumerConfig complete,
      boolean isOrdered,
      long created,
      ConsumerState state,
      long now) {
    FilterGroup group = index.group(filters(complete));
    Consumer consumer = new Consumer(context, name, complete, created, state, group, now);
    ScheduledConsumer scheduled = new ScheduledConsumer(this, consumer, lifecycle);
    scheduled.configured(isOrdered, context.heap());
    consumers.put(name, scheduled);
    byte[] key = name.getBytes(UTF_8);
    byName.put(new ByteKey(key, 0, key.length), scheduled);
    count(scheduled, 1);
    firstComes.run();
    index.add(group, scheduled);
    schedule.wake(scheduled);
    return scheduled;
  }

  /** Adds a consumer that was found in the log. */
  void restore(ConsumerRecord record, long now) {
    // Without a group, the removal of an acknowledged message may be stored before the ack is.
    restore(record, isReplicated || config.retention() == Retention.LIMITS, now);
  }

  /** Likewise; {@code tells} is whether pending messages that are gone get an advisory. */
  void restore(ConsumerRecord record, boolean tells, long now) {
    latest = now;
    record.state().rollBack(Math.max(messages.lastSequence(), record.config().optStartSeq() - 1));
    record.state().followClock(now);
    ScheduledConsumer restored =
        add(
            record.name(),
            record.config(),
            record.isOrdered(),
            record.created(),
            record.state(),
            now);
    restored.consumer().dropGone(tells, now);
    log.onChanged(restored, now);
  }

  /** Counts a consumer that comes (1) or goes (-1). */
  private void count(ScheduledConsumer each, int change) {
    shown += isShown(each) ? change : 0;
    count = shown;
  }

  void change(ScheduledConsumer known, ConsumerConfig changed, Action action, long now) {
    ConsumerConfig old = known.config();
    if (changed.equals(old)) {
      log.repeatDefinition(known, now);
      return;
    }
    if (action == Action.CREATE) {
      throw ErrorCode.CONSUMER_ALREADY_EXISTS.exception();
    }
    List<String> filters = filters(changed);
    if (config.retention() == Retention.WORKQUEUE
        && counts(known)
        && !workQueue.isUnique(known.name(), filters)) {
      throw ErrorCode.WORKQUEUE_CONSUMER_NOT_UNIQUE.exception();
    }
    ConsumerRules.change(old, changed);
    Consumer consumer = known.consumer();
    if (!changed.sourcing()
        && !changed.deliverSubject().equals(old.deliverSubject())
        && consumer.subscribers().checkInterest(now)) {
      throw ErrorCode.CONSUMER_NAME_IN_USE.exception();
    }
    if (!old.priorityGroups().isEmpty() && changed.priorityGroups().isEmpty()) {
      LOG.warn(
          "{} > {}: an update removes the priority groups {}; its client may not know the field",
          name(),
          known.name(),
          old.priorityGroups());
    }
    requireRoom(changed, ScheduledConsumer.weight(known.json()));
    boolean isOrdered = OrderSwitch.admits(this, known, changed);
    consumer.configure(changed, now);
    known.configured(isOrdered, context.heap());
    if (!changed.pauseUntil().equals(old.pauseUntil())) {
      context.events().paused(consumer, consumer.pausedUntil() > now);
    }
    FilterGroup group = index.group(filters);
    FilterGroup former = consumer.upcoming().group();
    if (group != former) {
      known.join(index, group);
      retention.sweepInterest(former);
    }
    log.writeDefinition(known, now);
    schedule.wake(known);
  }

  private void requireRoom(ConsumerConfig wanted, long freed) {
    context.heap().require(ScheduledConsumer.weight(ConsumerRecord.json(wanted, false)) - freed);
  }

  ScheduledConsumer existing(String name) {
    ScheduledConsumer known = consumers.get(name);
    if (known == null) {
      throw ErrorCode.CONSUMER_NOT_FOUND.exception();
    }
    return known;
  }

  /** Deletes a consumer. */
  void delete(String name, long now) {
    delete(existing(name), now);
  }

  /** Deletes a consumer because nobody uses it. */
  void abandon(ScheduledConsumer each, long now) {
    delete(each, now);
    context.events().abandoned(each.consumer());
  }

  private void delete(ScheduledConsumer each, long now) {
    latest = now;
    remove(each, Status.CONSUMER_DELETED);
    log.writeDeleted(each, now);
    retention.sweepInterest(each.consumer().upcoming().group());
  }

  /** Gives no consumer a turn until {@link #release}. */
  void hold() {
    become(ConsumerLifecycle.HANDING_OVER);
    retention.cancel();
  }

  private ConsumerLifecycle running() {
    return config.isRestoring() ? ConsumerLifecycle.RESTORING : ConsumerLifecycle.OPEN;
  }

  private void become(ConsumerLifecycle next) {
    if (next != lifecycle) {
      lifecycle = next;
      consumers.values().forEach(each -> each.become(next));
    }
  }

  /** Stops all consumers without deleting them, because another replica runs them. */
  void release() {
    lifecycle = running();
    retention.cancel();
    List.copyOf(consumers.values()).forEach(each -> remove(each, Status.LEADERSHIP_CHANGE));
  }

  private void remove(ScheduledConsumer each, String status) {
    each.end(status);
    consumers.remove(each.name());
    byte[] key = each.name().getBytes(UTF_8);
    byName.remove(new ByteKey(key, 0, key.length));
    count(each, -1);
    index.remove(each.consumer().upcoming().group(), each);
    each.consumer().upcoming().forget();
  }

  /** Ends all, because the stream or the server does. */
  void close(String status) {
    retention.cancel();
    for (ScheduledConsumer each : consumers.values()) {
      if (each.end(status) && status.equals(Status.CONSUMER_DELETED)) {
        context.events().abandoned(each.consumer());
      }
    }
    log.discardHeld(status);
    if (status.equals(Status.CONSUMER_DELETED)) {
      release(); // a cached match may keep this object for long
    }
  }

  /** A consumer at this moment. */
  ConsumerInfo info(String name, long now) {
    return existing(name).info(false, now);
  }

  /** Does a slice of the lookups that {@link #create} needs. */
  Lookup prepareCreation(ConsumerConfig wanted, StartTimes times, Waiter waiter) {
    if (consumers.containsKey(
        wanted.durableName().isEmpty() ? wanted.name() : wanted.durableName())) {
      return Lookup.FOUND;
    }
    return times.find(wanted, messages, waiter) == Lookup.PENDING
        ? Lookup.PENDING
        : retention.finish(waiter);
  }

  /** A page of the list of consumers, which has no direct ones. */
  List<ScheduledConsumer> page(int offset, int limit) {
    return consumers.values().stream().filter(this::isShown).skip(offset).limit(limit).toList();
  }

  /** All consumers at this moment, but the direct ones. */
  List<ConsumerInfo> list(long now) {
    return list(0, Integer.MAX_VALUE, now);
  }

  List<ConsumerInfo> list(int offset, int limit, long now) {
    return page(offset, limit).stream().map(each -> each.info(false, now)).toList();
  }

  List<ConsumerInfo> listDirect(long now) {
    return consumers.values().stream()
        .filter(each -> !isShown(each))
        .map(each -> each.info(false, now))
        .toList();
  }

  /** Pauses a consumer, or has it go on. */
  ConsumerInfo pause(String name, Optional<Instant> until, long now) {
    ScheduledConsumer known = existing(name);
    change(known, ConsumerRules.pause(known.config(), until), Action.UPDATE, now);
    return known.quickInfo(false, now);
  }

  /** Takes a priority group from the client that is pinned. */
  void unpin(String name, String group) {
    ScheduledConsumer known = existing(name);
    if (!known.config().priorityGroups().contains(group)) {
      throw ErrorCode.CONSUMER_INVALID_PRIORITY_GROUP.exception();
    }
    known.consumer().pinned().unpin("admin");
    schedule.wake(known);
  }

  /** Has a consumer deliver again from a sequence on, 0 for the first that is not settled. */
  AccountConsumers.Reset reset(String name, long sequence, StartTimes times, long now) {
    ScheduledConsumer known = existing(name);
    Consumer consumer = known.consumer();
    long first = sequence;
    if (sequence == 0) {
      first = consumer.state().floorSequence() + 1;
    } else {
      String problem = Start.resetProblem(known.config(), messages, sequence, times);
      if (!problem.isEmpty()) {
        throw ErrorCode.CONSUMER_INVALID_RESET.exception(problem);
      }
    }
    consumer.reset(first);
    known.order().restart();
    retention.sweepInterest(consumer.upcoming().group());
    log.writeAll(known, now);
    schedule.wake(known);
    return new AccountConsumers.Reset(known.quickInfo(false, now), first);
  }

  /** All consumers for a backup, but the direct ones. */
  List<ConsumerSnapshot> snapshots() {
    return consumers.values().stream().filter(this::isShown).map(ConsumerSnapshot::of).toList();
  }

  /** Creates the consumers of a backup, once its messages are there. */
  void adopt(List<ConsumerSnapshot> snapshots, long now) {
    for (ConsumerSnapshot each : snapshots) {
      ConsumerConfig complete = complete(each.config());
      ErrorCode.CONSUMER_NAME_IN_USE.when(consumers.containsKey(complete.name()));
      workQueue.check(complete.name(), complete);
      requireRoom(complete, 0);
      restore(new ConsumerRecord(complete.name(), complete, now, new ConsumerState(each)), now);
      log.writeAll(existing(complete.name()), now);
    }
  }

  @Override
  public boolean wants(Record message) {
    return index.match(message.message()) > 0;
  }

  @Override
  public void onStored(Record message) {
    int count = index.match(message.message());
    for (int i = 0; i < count; i++) {
      index.matched(i).onStored(message.sequence());
    }
  }

  @Override
  public void onRemoved(Record message) {
    int count = index.match(message.message());
    for (int i = 0; i < count; i++) {
      index.matched(i).onRemoved(message.sequence());
    }
  }

  @Override
  public void onPurged() {
    index.groups().forEach(FilterGroup::onPurged);
    for (ScheduledConsumer each : consumers.values()) {
      each.consumer().onPurged(latest);
      log.onChanged(each, latest);
      schedule.wake(each);
    }
  }
}
