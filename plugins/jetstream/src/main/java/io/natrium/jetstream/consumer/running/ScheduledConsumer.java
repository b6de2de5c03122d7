package io.natrium.jetstream.consumer.running;

import static java.util.Objects.requireNonNull;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StoredConfig;
import io.natrium.jetstream.consumer.delay.DelayGauge;
import io.natrium.jetstream.consumer.delivery.Consumer;
import io.natrium.jetstream.consumer.delivery.KeyOrder;
import io.natrium.jetstream.consumer.delivery.TurnResult;
import io.natrium.jetstream.consumer.filter.ConsumerIndex;
import io.natrium.jetstream.consumer.filter.FilterGroup;
import io.natrium.jetstream.consumer.filter.Member;
import io.natrium.jetstream.consumer.filter.Upcoming;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.consumer.protocol.Status;
import io.natrium.jetstream.consumer.receiver.PriorityGroup;
import io.natrium.jetstream.consumer.receiver.PullRequests;
import io.natrium.jetstream.consumer.state.ConfigTemplate;
import io.natrium.jetstream.consumer.state.ConsumerRecord;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.work.WorkMeter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/**
 * A consumer with its turns: it runs when something happened or its time has come, a bounded number
 * of messages each time. Owned by the stream's thread.
 */
public final class ScheduledConsumer extends ConsumerSchedule.Entry implements Member {

  /** Messages that it may deliver before others have their turn. */
  private static final int TURN = 256;

  /** Bytes of heap that a consumer takes beside its configuration. */
  private static final int OVERHEAD = 1500;

  /**
   * For so many ns, a shared subscription of MQTT without a receiver keeps all its messages. A
   * crash or a reload disconnects its members, who may need an election before they can return.
   */
  private static final long GROUP_GRACE = 15_000_000_000L;

  /** How much of a consumer the log has. Unless it is all, the next record has the whole state. */
  enum Recorded {
    /** Its first record is put off. */
    NOT_YET,
    FULLY,
    /** Its last records were rejected. */
    PARTLY
  }

  private final ConsumerHost host;
  private final Consumer consumer;
  private final OrderSwitch order;
  private final DelayGauge delay;
  private final ObjLongConsumer<ScheduledConsumer> onInactive;

  /** Its configuration, kept because all streams wait while a checkpoint writes every consumer. */
  @SuppressWarnings("NullAway.Init") // set by configured
  private ConfigTemplate template;

  /** Bytes that the budget of the heap counts for it. */
  private long weight;

  /** Bytes that it counts for deliveries and pulls. */
  private long counted;

  @SuppressWarnings("NullAway.Init") // set by configured
  private HeapBudget budget;

  private ConsumerLifecycle lifecycle;

  /** Whether it is in the list of its group of those who wait for messages. */
  private boolean hungry;

  /** Whether it is in the list of its group of those who wait for acknowledgements. */
  private boolean full;

  /** Whether it is in the list of its group of those who are told of every removal. */
  private boolean watches;

  /** Whether it is a queue of MQTT that could not deliver, so that its limits apply. */
  private boolean isBackedUp;

  /** When a shared subscription lost its receivers; never if it has worked since. */
  private long desertedAt = ConsumerSchedule.NEVER;

  /** Whether it is in the list of those with something to write. */
  boolean changed;

  /** What the log has of it. */
  Recorded recorded = Recorded.FULLY;

  /** The number of the record with its configuration; the max if that record was rejected. */
  long definedBy;

  /** Tells {@code onInactive} the time at which its {@code inactive_threshold} has passed. */
  ScheduledConsumer(
      ConsumerHost host,
      Consumer consumer,
      ConsumerLifecycle lifecycle,
      ObjLongConsumer<ScheduledConsumer> onInactive) {
    this.onInactive = onInactive;
    this.host = host;
    this.lifecycle = lifecycle;
    this.consumer = consumer;
    order = new OrderSwitch(host, consumer);
    delay = new DelayGauge(host, consumer);
    consumer.onWake(() -> host.schedule().wake(this));
    if (host.isReplicated() && isStored() && consumer.requests() != null) {
      consumer.requests().recorder().enable();
    }
  }

  /** Bytes of heap that a consumer with a configuration takes. */
  public static long weight(byte[] json) {
    return OVERHEAD + HeapBudget.weight(json);
  }

  /** Follows a new configuration of the consumer. */
  public void configured(boolean isOrdered, HeapBudget heap) {
    release(heap);
    budget = heap;
    order.set(isOrdered);
    delay.configured();
    byte[] json = ConsumerRecord.json(config(), order.isOn());
    template = ConfigTemplate.of(json, config(), host.templates());
    weight = weight(json);
    heap.add(weight);
    count();
  }

  /** Gives back its share of the heap. Idempotent. */
  void release(HeapBudget heap) {
    heap.add(-weight - counted);
    weight = 0;
    counted = 0;
    host.onDefinitionChanged(config());
  }

  /** Brings the budget up to date, unless the consumer has ended. */
  private void count() {
    if (weight > 0) {
      counted = budget.follow(counted, consumer.dispatcher().memory() + delay.memory());
    }
  }

  public ConsumerLifecycle lifecycle() {
    return lifecycle;
  }

  /** Follows its stream into a state, unless it has ended. */
  void become(ConsumerLifecycle next) {
    if (!lifecycle.hasEnded()) {
      lifecycle = lifecycle.to(next);
      host.schedule().wake(this);
    }
  }

  /** Ends it, and its waiting pulls with a status; false if it had ended before. */
  boolean end(String status) {
    if (lifecycle.hasEnded()) {
      return false;
    }
    lifecycle =
        lifecycle.to(
            status.equals(Status.CONSUMER_DELETED)
                ? ConsumerLifecycle.DELETED
                : ConsumerLifecycle.OFFLINE);
    host.schedule().remove(this);
    release(budget);
    consumer.close(status);
    if (host.queues() != null) {
      host.queues().forget(consumer);
    }
    return true;
  }

  public DelayGauge delay() {
    return delay;
  }

  public OrderSwitch order() {
    return order;
  }

  public byte[] json() {
    return template.fill(config());
  }

  public Consumer consumer() {
    return consumer;
  }

  @Override
  public Upcoming upcoming() {
    return consumer.upcoming();
  }

  @Override
  public ConsumerState state() {
    return consumer.state();
  }

  public ConsumerRecord toRecord() {
    return new ConsumerRecord(
        name(), new StoredConfig<>(config(), null), consumer.created(), state(), order.isOn());
  }

  /** Number of its stream in the log. */
  long stream() {
    return host.number();
  }

  public String name() {
    return consumer.name();
  }

  public ConsumerConfig config() {
    return consumer.config();
  }

  /** Whether it counts for limits, and has its subjects of a work queue for itself. */
  public boolean isLimited() {
    return !config().direct() && !config().sourcing();
  }

  @Override
  public boolean isSession() {
    return host.isQueue(config()) && config().ackPolicy() == AckPolicy.ALL;
  }

  /** Whether it is in the log. */
  public boolean isStored() {
    return host.stores(config());
  }

  /**
   * Whether a delivery waits for its record in a replicated stream: {@code ack_wait} and {@code
   * max_deliver} must hold under the next leader. Ordered consumers and watchers, which have {@code
   * max_deliver} too, check the sequences by themselves.
   */
  private boolean commitsDeliveries() {
    return isStored()
        && (consumer.expectsAcks() || config().maxDeliver() > 0 && !config().memStorage());
  }

  /**
   * Whether its creation and deletion are confirmed without a commit, as for watches and ordered
   * consumers. If the next leader lacks it, its client creates it again and misses nothing. That
   * does not hold if it keeps messages in the stream, or would start further on the second time.
   */
  boolean isReplaceable() {
    ConsumerConfig config = config();
    boolean keepsItsStart =
        switch (config.deliverPolicy()) {
          case NEW, LAST -> false;
          // A subscriber gets the last values at once, and resumes behind them.
          case LAST_PER_SUBJECT ->
              consumer.subscribers() != null || host.config().maxMsgsPerSubject() == 1;
          default -> true;
        };
    return host.isReplicated()
        && isLimited()
        && config.durableName().isEmpty()
        && config.memStorage()
        && config.ackPolicy() == AckPolicy.NONE
        && keepsItsStart
        && host.config().retention() == Retention.LIMITS;
  }

  /** A client sent something that it has taken. */
  public void onMessage(long now) {
    count();
    host.onChanged(this, now);
    host.schedule().wake(this);
  }

  /** Tells a client, once it is stored, that what it said was understood. */
  void confirm(byte[] reply) {
    host.confirm(reply, isStored());
  }

  @Override
  public void onStored() {
    hungry = false;
    host.schedule().wake(this);
  }

  @Override
  void run(long now) {
    if (lifecycle != ConsumerLifecycle.OPEN) {
      return;
    }
    if (consumer.subscribers() != null) {
      consumer.subscribers().among(host.count());
    }
    if (consumer.followStep(now)) {
      host.log().writeAll(this, now);
    }
    if (now >= order.due() && order.canBegin()) {
      configured(true, budget);
      host.log().writeAll(this, now);
    }
    consumer.gate().holdIn(commitsDeliveries() ? host.log().held() : null);
    long before = consumer.state().deliveredNumber();
    consumer.upcoming().beginTurn();
    WorkMeter meter = host.messages().readers().meter();
    long stepsBefore = meter.steps();
    if (consumer.gone().dropSome(now)) {
      host.schedule().wake(this);
    }
    TurnResult outcome = host.isQueue(config()) ? runQueue(now) : consumer.run(now, TURN);
    consumer.upcoming().endTurn();
    long deliveries = consumer.state().deliveredNumber() - before;
    host.schedule()
        .spend(
            meter.steps()
                - stepsBefore
                + WorkMeter.sending(deliveries, consumer.dispatcher().sentBytes()));
    long due =
        consumer.dispatcher().order() == null
            ? order.due()
            : endOrderedTurn(consumer.dispatcher().order(), now);
    count();
    long abandoned = consumer.abandonedAt(now);
    host.onChanged(this, now);
    if (consumer.requests() != null && consumer.requests().recorder().hasBegun()) {
      host.log().onPullWaiting(this, now);
    }
    if (abandoned <= now) {
      onInactive.accept(this, now);
      return;
    }
    if (outcome == TurnResult.MORE) {
      host.schedule().wake(this);
    } else if (outcome == TurnResult.HUNGRY) {
      awaitMessage();
    } else if (outcome == TurnResult.FULL && !full) {
      full = true;
      consumer.upcoming().group().full().add(this);
    }
    host.schedule().runBy(this, Math.min(Math.min(consumer.due(), due), abandoned));
  }

  private void awaitMessage() {
    if (!hungry) {
      hungry = true;
      consumer.upcoming().group().hungry().add(this);
    }
  }

  /**
   * A returning client gets nothing before its queue is trimmed; one that keeps up loses nothing.
   */
  private TurnResult runQueue(long now) {
    QueueTrimmer queues = requireNonNull(host.queues());
    queues.countMissed(consumer, now);
    boolean wasBackedUp = isBackedUp;
    if (wasBackedUp && queues.hasLimits() && !queues.trim(this, now)) {
      consumer.onTime(now);
      return TurnResult.BLOCKED;
    }
    TurnResult outcome = consumer.run(now, TURN);
    // The window of a group also fills when one member or server hangs while the others have room.
    isBackedUp =
        isSession()
            ? outcome == TurnResult.FULL || !consumer.hasReceiver()
            : hasOutlastedGrace(outcome, now);
    if (isBackedUp && queues.hasLimits()) {
      awaitMessage();
      if (!wasBackedUp) {
        host.schedule().wake(this);
      }
    }
    return outcome;
  }

  /**
   * Whether a group has no receiver, and its grace is over. A member that comes and goes without
   * doing any work does not renew the grace, or its crash loop would lift the limits.
   */
  private boolean hasOutlastedGrace(TurnResult outcome, long now) {
    if (consumer.hasReceiver()) {
      if (outcome == TurnResult.HUNGRY || state().acknowledgedAt() >= desertedAt) {
        desertedAt = ConsumerSchedule.NEVER;
      }
      return false;
    }
    desertedAt = Math.min(desertedAt, now);
    boolean isOver = now - desertedAt >= GROUP_GRACE;
    if (!isOver) {
      host.schedule().runBy(this, desertedAt + GROUP_GRACE);
    }
    return isOver;
  }

  @Override
  String account() {
    return host.messages().readers().account();
  }

  /** Returns when the order needs the next turn. */
  private long endOrderedTurn(KeyOrder keys, long now) {
    keys.endTurn(now);
    if (keys.isOver()) {
      order.restart();
    } else if (!watches) {
      watches = true;
      consumer.upcoming().group().watching().add(this);
    }
    return Math.min(order.due(), keys.due());
  }

  @Override
  public void onRemoved(long sequence) {
    KeyOrder keys = consumer.dispatcher().order();
    if (keys != null
        && (consumer.gone().onRemoved(sequence, host.latest()) || keys.hasStoppedAt(sequence))) {
      host.onChanged(this, host.latest());
      host.schedule().wake(this);
    }
  }

  @Override
  public boolean isFullWithout(long sequence) {
    full = consumer.dispatcher().isFull();
    if (full && consumer.gone().onRemoved(sequence, host.latest())) {
      full = false;
      host.onChanged(this, host.latest());
      host.schedule().wake(this);
    }
    return full;
  }

  /** Moves it to another filter. */
  public void join(ConsumerIndex index, FilterGroup group) {
    FilterGroup former = consumer.upcoming().group();
    if (group != former) {
      index.remove(former, this);
      hungry = false;
      full = false;
      watches = false;
      consumer.upcoming().join(group);
      delay.restart();
      order.restart();
      index.add(group, this);
    }
  }

  /** Does a slice of the lookups that an exact {@link #info} needs. */
  public Lookup prepareInfo(Cursor cursor, long removals, Waiter request, long now) {
    int before = consumer.state().pending().size();
    Lookup checked = consumer.gone().dropFrom(cursor, removals, request, now);
    if (consumer.state().pending().size() < before) {
      onMessage(now);
    }
    return checked == Lookup.PENDING
        ? checked
        : consumer.upcoming().count(ReadQueue.SLICE_STEPS, request);
  }

  /** Tells all about it. */
  public ConsumerInfo info(boolean isNew, long now) {
    return info(isNew, consumer.upcoming().countAtOnce(), now);
  }

  /** Likewise, but with an upper bound of the pending messages if counting them takes long. */
  public ConsumerInfo quickInfo(boolean isNew, long now) {
    return info(isNew, consumer.upcoming().estimate(), now);
  }

  private ConsumerInfo info(boolean isNew, long left, long now) {
    ConsumerState state = consumer.state();
    PullRequests requests = consumer.requests();
    boolean wasFull = consumer.dispatcher().isFull();
    consumer.gone().dropAll(now);
    if (host.isQueue(config())) {
      requireNonNull(host.queues()).countMissed(consumer, now);
    }
    if (wasFull || consumer.dispatcher().order() != null) {
      host.schedule().wake(this); // that may have made room, or freed a key
    }
    if (requests == null) {
      requireNonNull(consumer.subscribers()).checkInterest(now);
      host.schedule().wake(this);
    } else {
      requests.dropGone();
    }
    host.onChanged(this, now);
    count();
    long paused = consumer.pausedUntil() - now;
    long redelivered = (long) state.pending().redelivered() + state.givenUp().size();
    return new ConsumerInfo(
        host.name(),
        consumer.name(),
        instant(consumer.created()),
        isNew,
        config(),
        position(state.deliveredNumber(), state.deliveredSequence(), state.deliveredAt()),
        position(state.floorNumber(), state.floorSequence(), state.acknowledgedAt()),
        state.pending().inFlight(),
        config().maxDeliver() == 1 ? 0 : redelivered,
        requests == null ? 0 : requests.size(),
        left + state.pending().held(),
        state.dropped(),
        requests == null && requireNonNull(consumer.subscribers()).isActive(),
        paused > 0 ? Optional.of(Duration.ofNanos(paused)) : Optional.empty(),
        groups(),
        consumer.waitsFor(now),
        order.info(),
        Optional.of(delay.read(now)),
        Optional.empty());
  }

  private List<ConsumerInfo.Group> groups() {
    if (config().priorityGroups().isEmpty()) {
      return List.of();
    }
    PriorityGroup pinned = consumer.pinned();
    Optional<Instant> since =
        pinned.id().isEmpty() ? Optional.empty() : Optional.of(dateOf(pinned.since()));
    return List.of(
        new ConsumerInfo.Group(config().priorityGroups().getFirst(), pinned.id(), since));
  }

  private ConsumerInfo.Position position(long number, long sequence, long time) {
    Optional<Instant> when = time == 0 ? Optional.empty() : Optional.of(dateOf(time));
    return new ConsumerInfo.Position(number, sequence, when);
  }

  private Instant dateOf(long time) {
    return instant(time + host.context().clock().offset());
  }

  private static Instant instant(long nanos) {
    return Instant.ofEpochSecond(0, nanos);
  }
}
