package io.natrium.jetstream.consumer;

import static java.util.Objects.requireNonNull;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.MqttQueues;
import io.natrium.jetstream.config.OrderBy;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.consumer.AccountConsumers.Action;
import io.natrium.jetstream.consumer.delay.Headroom;
import io.natrium.jetstream.consumer.delivery.Consumer;
import io.natrium.jetstream.consumer.delivery.ConsumerContext;
import io.natrium.jetstream.consumer.delivery.MqttFeed;
import io.natrium.jetstream.consumer.filter.ConsumerIndex;
import io.natrium.jetstream.consumer.filter.FilterGroup;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.consumer.running.ConsumerHost;
import io.natrium.jetstream.consumer.running.RetentionCheck;
import io.natrium.jetstream.consumer.running.ScheduledConsumer;
import io.natrium.jetstream.consumer.running.StreamConsumers;
import io.natrium.jetstream.consumer.state.ConsumerRecord;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.PendingMessages;
import io.natrium.jetstream.consumer.state.Start;
import io.natrium.jetstream.consumer.state.StartSearches;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.spi.subject.AccountHash;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and carries out the requests that create or change a stream's consumers. Owner: the shard.
 */
@NullMarked
final class ConsumerAdmin {

  private static final Logger LOG = LoggerFactory.getLogger(ConsumerAdmin.class);
  private static final Duration EPHEMERAL_THRESHOLD = Duration.ofSeconds(5);

  /** Each reopened message has the whole state written again. */
  private static final int MAX_REOPENED = 1000;

  private final StreamConsumers consumers;
  private final ConsumerHost host;
  private final ConsumerContext context;
  private final StoredMessages messages;
  private final ConsumerIndex index;
  private final RetentionCheck retention;
  private final WorkQueueRules workQueue;

  ConsumerAdmin(StreamConsumers consumers) {
    this.consumers = consumers;
    host = consumers.host();
    context = host.context();
    messages = host.messages();
    index = consumers.index();
    retention = consumers.retention();
    workQueue = new WorkQueueRules(consumers);
  }

  /** Does a slice of the lookups that {@link #create} needs. */
  Lookup prepareCreation(ConsumerConfig wanted, StartSearches starts, Waiter waiter) {
    if (consumers.has(wanted.durableName().isEmpty() ? wanted.name() : wanted.durableName())) {
      return wanted.sourcing() ? starts.find(wanted, messages, waiter) : Lookup.FOUND;
    }
    return starts.find(wanted, messages, waiter) == Lookup.PENDING
            || retention.finish(waiter) == Lookup.PENDING
        ? Lookup.PENDING
        : starts.findLasts(
            wanted, messages, host.config().maxMsgsPerSubject() == 1, context.heap(), waiter);
  }

  /**
   * Creates or changes a consumer. It is in effect at once, and stored with the next records.
   *
   * @param max how many consumers the stream may have, 0 for any number
   * @return see {@link ScheduledConsumer#quickInfo}
   * @throws ApiException if it is rejected
   */
  ConsumerInfo create(
      ConsumerConfig wanted, Action action, int max, StartSearches starts, long now) {
    host.touch(now);
    String name = wanted.durableName().isEmpty() ? wanted.name() : wanted.durableName();
    if (consumers.has(name)) {
      ScheduledConsumer known = consumers.existing(name);
      ConsumerConfig old = known.config();
      ErrorCode.CONSUMER_ALREADY_EXISTS.when(action == Action.CREATE && isCreatedOnlyOnce(wanted));
      ConsumerConfig changed = wanted.sourcing() ? withStart(wanted, old) : wanted;
      long first = wanted.sourcing() ? resumption(known, wanted, starts) : 0;
      change(known, ConsumerRules.pause(complete(changed), old.pauseUntil()), action, now);
      if (wanted.sourcing()) {
        restart(known, Math.max(first, MqttFeed.first(wanted, host.historyEnd())));
        storeAndWake(known, now);
      }
      return known.quickInfo(false, now);
    }
    if (action == Action.UPDATE) {
      throw ErrorCode.CONSUMER_DOES_NOT_EXIST.exception();
    }
    while (name.isEmpty() || consumers.has(name)) {
      name = AccountHash.of(context.ids().get());
    }
    ConsumerConfig complete = complete(wanted);
    if (max > 0
        && !complete.direct()
        && !complete.sourcing()
        && host.count() >= max
        && consumers.all().stream().filter(ScheduledConsumer::isLimited).count() >= max) {
      throw ErrorCode.MAXIMUM_CONSUMERS_LIMIT.exception();
    }
    workQueue.check(name, complete);
    requireRoom(complete, 0);
    boolean isOrdered = OrderBy.of(complete).isPresent();
    retention.finishAtOnce();
    FilterGroup group = index.group(complete.filters());
    boolean onePerSubject = host.config().maxMsgsPerSubject() == 1;
    Start asked = Start.of(complete, messages, group.filter(), onePerSubject, starts);
    long lowest = MqttFeed.first(complete, host.historyEnd());
    Start start = new Start(Math.max(asked.first(), lowest), asked.resume());
    start.requireHeap(messages, group.filter(), context.heap(), starts);
    ConsumerState state = new ConsumerState(complete.ackPolicy(), start);
    ScheduledConsumer created =
        consumers.add(name, complete, isOrdered, context.clock().date(), state, now);
    host.log().writeCreated(created, now);
    if (created.consumer().pausedUntil() > now) {
      context.events().paused(name, complete.pauseUntil(), true);
    }
    return created.quickInfo(true, now);
  }

  /**
   * Up to 2.15.3, nats-server refuses to repeat the creation of an ephemeral consumer that gets the
   * default threshold, and the Java client's tests count on that. The refusal stays for consumers
   * with acks, where a second creator would acknowledge the messages of the first.
   */
  private static boolean isCreatedOnlyOnce(ConsumerConfig wanted) {
    return wanted.durableName().isEmpty()
        && wanted.inactiveThreshold().isZero()
        && wanted.ackPolicy() != AckPolicy.NONE;
  }

  /**
   * Where the consumer of a mirror or source goes on when it is asked for again. The copy may lack
   * what it has not acknowledged. With another filter it may also lack older messages, so then the
   * start of the request counts, but passes over nothing that the former filter still has.
   */
  private long resumption(ScheduledConsumer known, ConsumerConfig wanted, StartSearches starts) {
    Consumer consumer = known.consumer();
    long unsettled = consumer.state().floorSequence() + 1;
    if (wanted.filters().equals(known.config().filters())) {
      return unsettled;
    }
    long asked = Start.ofCopy(wanted, messages, starts).orElse(unsettled);
    boolean isDone = consumer.state().pending().size() == 0 && consumer.upcoming().estimate() == 0;
    return isDone ? asked : Math.min(asked, unsettled);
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

  void change(ScheduledConsumer known, ConsumerConfig changed, Action action, long now) {
    ConsumerConfig old = known.config();
    if (changed.equals(old)) {
      host.log().repeatDefinition(known, now);
      return;
    }
    if (action == Action.CREATE) {
      throw ErrorCode.CONSUMER_ALREADY_EXISTS.exception();
    }
    if (host.isQueue(old)) {
      MqttQueues.requireRevision(old, changed);
    }
    List<String> filters = changed.filters();
    if (host.config().retention() == Retention.WORKQUEUE
        && known.isLimited()
        && !workQueue.isUnique(known.name(), filters)) {
      ErrorCode.WORKQUEUE_MULTIPLE_UNFILTERED.when(filters.isEmpty());
      throw ErrorCode.WORKQUEUE_CONSUMER_NOT_UNIQUE.exception();
    }
    ConsumerRules.change(old, changed);
    Consumer consumer = known.consumer();
    if (!changed.sourcing()
        && !changed.deliverSubject().equals(old.deliverSubject())
        && requireNonNull(consumer.subscribers()).checkInterest(now)) {
      throw ErrorCode.CONSUMER_NAME_IN_USE.exception();
    }
    if (!old.priorityGroups().isEmpty() && changed.priorityGroups().isEmpty()) {
      LOG.warn(
          "{} > {}: an update removes the priority groups {}; its client may not know the field",
          host.name(),
          known.name(),
          old.priorityGroups());
    }
    requireRoom(changed, ScheduledConsumer.weight(known.json()));
    boolean isOrdered = OrderBy.of(changed).isPresent();
    consumer.configure(changed, now);
    known.configured(isOrdered, context.heap());
    if (!changed.pauseUntil().equals(old.pauseUntil())) {
      context.events().paused(known.name(), changed.pauseUntil(), consumer.pausedUntil() > now);
    }
    FilterGroup group = index.group(filters);
    FilterGroup former = consumer.upcoming().group();
    if (group != former) {
      known.join(index, group);
      retention.sweepInterest(former);
    }
    host.log().writeDefinition(known, now);
    host.schedule().wake(known);
  }

  private void requireRoom(ConsumerConfig wanted, long freed) {
    context.heap().require(ScheduledConsumer.weight(ConsumerRecord.json(wanted, false)) - freed);
  }

  /** Pauses a consumer, or has it go on. */
  ConsumerInfo pause(String name, Optional<Instant> until, long now) {
    ScheduledConsumer known = consumers.existing(name);
    change(known, ConsumerRules.pause(known.config(), until), Action.UPDATE, now);
    return known.quickInfo(false, now);
  }

  /** Takes a priority group from the client that is pinned. */
  void unpin(String name, String group) {
    ScheduledConsumer known = consumers.existing(name);
    if (!known.config().priorityGroups().contains(group)) {
      throw ErrorCode.CONSUMER_INVALID_PRIORITY_GROUP.exception();
    }
    known.consumer().pinned().unpin("admin");
    host.schedule().wake(known);
  }

  /** Has a consumer deliver again from a sequence on, 0 for the first that is not settled. */
  AccountConsumers.Reset reset(String name, long sequence, StartSearches starts, long now) {
    ScheduledConsumer known = consumers.existing(name);
    Consumer consumer = known.consumer();
    long first = sequence;
    if (sequence == 0) {
      first = consumer.state().floorSequence() + 1;
    } else {
      String problem = Start.resetProblem(known.config(), messages, sequence, starts);
      if (!problem.isEmpty()) {
        throw ErrorCode.CONSUMER_INVALID_RESET.exception(problem);
      }
    }
    if (sequence == 0 && known.isSession()) {
      consumer.rewind();
    } else {
      restart(known, first);
    }
    storeAndWake(known, now);
    return new AccountConsumers.Reset(known.quickInfo(false, now), first);
  }

  /** Has a consumer deliver a settled message once more. One that it still needs stays as it is. */
  boolean reopen(String name, long sequence, long now) {
    ScheduledConsumer known = consumers.existing(name);
    ConsumerState state = known.state();
    PendingMessages pending = state.pending();
    ErrorCode.DEAD_LETTER_KEPT.when(
        state.dead().containsKey(sequence)
            || (sequence >= state.next() && sequence <= state.resume()),
        "the consumer is not done with the message yet");
    if (sequence < state.next() && pending.find(sequence) < 0) {
      long age = now - messages.earliestTime(sequence);
      if (!known.consumer().hasReceiver()
          && Headroom.of(host.config(), messages, sequence, age, 0).isNearLimit()) {
        return false;
      }
      // The acknowledgement of a later message would settle this one before its delivery.
      ErrorCode.DEAD_LETTER_KEPT.when(
          known.config().ackPolicy() != AckPolicy.EXPLICIT && pending.inFlight() > 0,
          "with the ack policy \"all\", the consumer must have no outstanding acks");
      int lookAhead = OrderBy.of(known.config()).map(OrderBy::lookAhead).orElse(0);
      ErrorCode.DEAD_LETTER_KEPT.when(
          pending.held() >= lookAhead + MAX_REOPENED,
          MAX_REOPENED + " messages that were sent again still wait for a worker");
      state.reopen(sequence);
      known.delay().restart();
      known.order().restart();
    }
    storeAndWake(known, now);
    return true;
  }

  private void restart(ScheduledConsumer known, long first) {
    known.consumer().reset(first);
    known.delay().restart();
    known.order().restart();
    retention.sweepInterest(known.consumer().upcoming().group());
  }

  private void storeAndWake(ScheduledConsumer known, long now) {
    host.log().writeAll(known, now);
    host.schedule().wake(known);
  }

  /** Creates the consumers of a backup, once its messages are there. */
  void adopt(List<ConsumerSnapshot> snapshots, long now) {
    for (ConsumerSnapshot each : snapshots) {
      ConsumerConfig complete = complete(each.config());
      ErrorCode.CONSUMER_NAME_IN_USE.when(consumers.has(complete.name()));
      workQueue.check(complete.name(), complete);
      requireRoom(complete, 0);
      ConsumerState state = new ConsumerState(each);
      long lastsUntil = Math.min(each.lastsUntil(), messages.lastSequence());
      if (lastsUntil >= state.next()) {
        state.skipUntil(lastsUntil);
      }
      consumers.restore(
          new ConsumerRecord(complete.name(), complete, context.clock().date(), state), now);
      host.log().writeAll(consumers.existing(complete.name()), now);
    }
  }
}
