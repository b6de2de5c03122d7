package io.natrium.jetstream.consumer.delivery;

import static java.util.Objects.requireNonNull;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.DeliverPolicy;
import io.natrium.jetstream.consumer.filter.FilterGroup;
import io.natrium.jetstream.consumer.filter.Upcoming;
import io.natrium.jetstream.consumer.protocol.Acknowledgement;
import io.natrium.jetstream.consumer.protocol.ConsumerAddress;
import io.natrium.jetstream.consumer.protocol.ConsumerMark;
import io.natrium.jetstream.consumer.protocol.Status;
import io.natrium.jetstream.consumer.receiver.DeliveryGate;
import io.natrium.jetstream.consumer.receiver.PriorityGroup;
import io.natrium.jetstream.consumer.receiver.PullRequests;
import io.natrium.jetstream.consumer.receiver.PushSubscribers;
import io.natrium.jetstream.consumer.receiver.Receivers;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.PendingMessages;
import io.natrium.jetstream.consumer.state.Progress.Step;
import io.natrium.jetstream.ingest.Requester;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.jetstream.time.WallClock;
import io.natrium.spi.account.ReadLimit;
import org.jspecify.annotations.Nullable;

/**
 * One consumer as its clients see it: its configuration, pulls, acknowledgements, pause and
 * inactivity. A {@link Dispatcher} delivers, and a {@link Settlement} decides on what was
 * delivered. What has to survive is in its {@link ConsumerState}, which changes by recorded steps
 * only. Time is a parameter, on the monotonic clock. Owned by the stream's thread.
 */
public final class Consumer {

  private static final long NEVER = Long.MAX_VALUE;
  private static final long SECOND = 1_000_000_000;

  private final ConsumerContext context;
  private final StoredMessages messages;
  private final String name;
  private final long created;
  private final long createdAt;
  private final long mark;
  private final ConsumerState state;
  private final PendingMessages pending;
  private final Redeliveries redeliveries;
  private final Settlement settlement;
  private final Upcoming upcoming;
  private final GoneMessages gone;
  private final DeliveryReader reader;
  private final Dispatcher dispatcher;
  private final PriorityGroup pinned;
  private final DeliveryGate gate;
  private final @Nullable PullRequests requests;
  private final @Nullable PushSubscribers subscribers;
  private final Receivers receivers;

  private ConsumerConfig config;

  /** The date at which its pause ends, 0 for none. */
  private long pauseDate;

  /** Makes a consumer that goes on from a state. */
  public Consumer(
      ConsumerContext context,
      String name,
      ConsumerConfig config,
      long created,
      ConsumerState state,
      FilterGroup group,
      long now) {
    this.context = context;
    this.config = config;
    this.created = created;
    this.state = state;
    state.start(context.clock().offset());
    createdAt = context.clock().timeOfPast(created);
    messages = context.messages();

    pending = state.pending();
    this.name = name;

    long identity = ConsumerMark.identity(context.domain(), created);
    mark = expectsAcks() ? ConsumerMark.ofAcks(identity) : ConsumerMark.NONE;
    state.beginMarking(now);
    ConsumerParts parts = new ConsumerParts(context, name, mark, state, group);
    redeliveries = parts.redeliveries();
    upcoming = parts.upcoming();
    gone = parts.gone();
    reader = parts.reader();
    settlement = new Settlement(parts);
    pinned = new PriorityGroup(name, config, context.events(), context.ids(), context.added());
    boolean pull = config.deliverSubject().isEmpty();
    gate = new DeliveryGate(context.outlet(), pull);
    requests = pull ? new PullRequests(config, gate, state, pinned, now) : null;
    subscribers =
        pull
            ? null
            : new PushSubscribers(
                config,
                gate,
                state,
                () ->
                    context.flowPrefix().get()
                        + context.stream()
                        + '.'
                        + name
                        + '.'
                        + ConsumerMark.ofFlowControl(identity),
                context.copyAnswers(),
                context.heap().total(),
                now);
    receivers = requireNonNull(pull ? requests : subscribers);
    dispatcher = new Dispatcher(parts, config, settlement, gate, receivers);
    configure(config, now);
  }

  /**
   * Sets who gives the consumer a turn when a read, a commit or room that it waits for has come.
   */
  public void onWake(Runnable listener) {
    reader.onWake(listener);
    gate.onRoom(listener);
  }

  public Dispatcher dispatcher() {
    return dispatcher;
  }

  public DeliveryReader reader() {
    return reader;
  }

  public GoneMessages gone() {
    return gone;
  }

  public String name() {
    return name;
  }

  /** When it was created, in ns since 1970. */
  public long created() {
    return created;
  }

  /** The same as a time of the shard. */
  public long createdAt() {
    return createdAt;
  }

  public ConsumerConfig config() {
    return config;
  }

  public ConsumerState state() {
    return state;
  }

  public Upcoming upcoming() {
    return upcoming;
  }

  /** The requests of a pull consumer, null for a push consumer. */
  public @Nullable PullRequests requests() {
    return requests;
  }

  /** The subscribers of a push consumer, null for a pull consumer. */
  public @Nullable PushSubscribers subscribers() {
    return subscribers;
  }

  public DeliveryGate gate() {
    return gate;
  }

  /** Whether something has happened that the next record is to have. */
  public boolean hasUnrecordedChanges() {
    return !state.progress().isEmpty()
        || state.pulls().hasChanges()
        || requests != null && requests.recorder().hasEnded();
  }

  /** Notes in the state which pull requests wait now. Call it before the state is written. */
  public void recordPulls() {
    if (requests != null) {
      requests.recorder().update(state.pulls());
    }
  }

  public PriorityGroup pinned() {
    return pinned;
  }

  /** Takes a changed configuration. */
  public void configure(ConsumerConfig changed, long now) {
    config = changed;
    settlement.configure(changed);
    dispatcher.configure(changed);
    pinned.configure(changed);
    pauseDate = changed.pauseUntil().map(Timestamp::nanos).orElse(0L);
    if (requests == null) {
      requireNonNull(subscribers).configure(changed, now);
    } else {
      requests.configure(changed);
    }
  }

  /** Until when it is paused, 0 if it is not. */
  public long pausedUntil() {
    return pauseDate == 0 ? 0 : context.clock().timeOf(pauseDate);
  }

  /**
   * Follows a step of the wall clock; true if there was one, so that the state has to be written.
   */
  public boolean followStep(long now) {
    if (!state.redate(context.clock().offset())) {
      return false;
    }
    long until = config.pauseUntil().map(Timestamp::nanos).orElse(0L);
    if (pauseDate == 0 && context.clock().timeOf(until) > now + WallClock.MAX_SKEW) {
      pauseDate = until; // a clock that was ahead has ended the pause
      context.events().paused(name, config.pauseUntil(), true);
    }
    return true;
  }

  /** Does what is due, and delivers at most so many messages. */
  public TurnResult run(long now, int max) {
    onTime(now);
    return dispatcher.run(now, max, now < pausedUntil());
  }

  /**
   * Takes a request for messages.
   *
   * @param reply becomes its own
   * @param requester who has sent it through a service import, else null
   * @param limit what the client may read, null for all that the consumer delivers
   */
  public void pull(
      byte[] reply,
      @Nullable Requester requester,
      @Nullable ReadLimit limit,
      String body,
      long now) {
    if (requests == null) {
      Status.send(context.outlet(), reply, Status.PUSH_BASED);
    } else {
      requests.add(
          reply,
          requester,
          limit,
          body,
          upcoming.estimate() + redeliveries.size() + pending.held(),
          requests.size() == 0 || dispatcher.hasHeap(reply.length),
          now);
    }
  }

  /** Whether a pull request waits, or somebody subscribes. */
  public boolean hasReceiver() {
    return requests == null ? requireNonNull(subscribers).isActive() : requests.size() > 0;
  }

  /** Whether clients may say something about a delivery. */
  public boolean expectsAcks() {
    return config.ackPolicy() == AckPolicy.EXPLICIT || config.ackPolicy() == AckPolicy.ALL;
  }

  /**
   * Whether an acknowledgement is for a delivery of this consumer, and not of another one with the
   * same names. Two consumers can have the same mark, so the time of the message must agree too. A
   * subject with neither is no delivery's reply subject: its sender has chosen the consumer by
   * name. Another placeholder for the time counts only where the subject can settle nothing.
   */
  public boolean hasDelivered(ConsumerAddress ack) {
    long marked = ack.mark();
    long time = ack.time();
    long sequence = ack.sequence();
    if (time == 0 || (time < SECOND && sequence > state.deliveredSequence())) {
      return marked == mark || marked == ConsumerMark.NONE;
    }
    return (marked == mark || isInherited(sequence, time)) && pending.mayHaveDate(sequence, time);
  }

  /** Whether a predecessor may have delivered the message. */
  private boolean isInherited(long sequence, long time) {
    return sequence > 0
        && sequence <= state.lastInherited()
        && messages.mayContain(sequence)
        && !messages.isPagedOut(sequence)
        && Math.abs(messages.earliestTime(sequence) - messages.storedAt(sequence, time))
            < StoredMessages.TIME_RESOLUTION;
  }

  /**
   * Takes what a client says about a delivery, if it may.
   *
   * @param argument what it says beside the word
   * @param sequence of the message, which was delivered as number {@code number}
   * @return whether the client is to be told that it was understood
   */
  public boolean acknowledge(
      Acknowledgement what, String argument, long sequence, long number, int deliveries, long now) {
    if (requests != null) {
      requests.active(now);
    }
    return settlement.acknowledge(what, argument, sequence, number, deliveries, now);
  }

  /**
   * Takes an answer to flow control.
   *
   * @param number of the last delivery that the client has, 0 if it does not say
   * @param sequence of that message
   */
  public void flowed(String on, long number, long sequence, long now) {
    if (subscribers != null
        && subscribers.answered(on, now)
        && config.ackPolicy() == AckPolicy.FLOW_CONTROL
        && sequence > 0
        && sequence <= messages.lastSequence() // else it speaks of a former stream
        && number <= state.deliveredNumber()) { // else it speaks of a former consumer of this name
      settlement.settleAll(Math.min(sequence, state.deliveredSequence()), now);
    }
  }

  /** Goes on at the first message there is, after a purge. */
  public void onPurged(long now) {
    gone.dropAll(now);
    upcoming.onPurged();
    state.take(Step.SKIPPED, messages.firstSequence(), now);
  }

  /** Begins at a sequence as if nothing had been delivered from there on. */
  public void reset(long sequence) {
    redeliveries.clear();
    upcoming.forget();
    state.startAt(sequence);
    if (subscribers != null && config.ackPolicy() == AckPolicy.FLOW_CONTROL) {
      subscribers.restartFlow(); // the copy has dropped what was on its way
    }
    if (config.deliverPolicy() == DeliverPolicy.LAST_PER_SUBJECT) {
      state.skipUntil(messages.lastSequence());
    }
  }

  /**
   * Delivers the unacknowledged messages again, in order and from number 1. Unlike a reset, this
   * keeps them in flight, and does not bring back the dropped messages behind them.
   */
  public void rewind() {
    redeliveries.clear();
    state.rewind();
    for (int slot = 0; slot < pending.slots(); slot++) {
      if (!pending.isHole(slot)) {
        redeliveries.onNak(slot);
      }
    }
  }

  /** Does what is due. */
  public void onTime(long now) {
    if (pauseDate != 0 && pausedUntil() <= now) {
      pauseDate = 0;
      context.events().paused(name, config.pauseUntil(), false);
    }

    settlement.onTime(now);
    pinned.onTime(now);
    receivers.onTime(now);
  }

  /** When it wants to run although nothing happens. */
  public long due() {
    long due = Math.min(receivers.due(), pinned.due());
    due = Math.min(due, dispatcher.due());
    if (pauseDate != 0) {
      due = Math.min(due, pausedUntil());
    }
    return Math.min(due, settlement.due());
  }

  /** When it is deleted if nobody uses it, or has to be asked again. */
  public long abandonedAt(long now) {
    long threshold = Timestamp.span(config.inactiveThreshold());
    if (threshold <= 0) {
      return NEVER;
    }
    if (!state.dead().isEmpty()) {
      return now + threshold;
    }
    if (requests == null) {
      return requireNonNull(subscribers).isActive()
          ? NEVER
          : subscribers.inactiveSince() + threshold;
    }
    if (requests.size() > 0) {
      long again = requests.pollClients(PushSubscribers.pollInterval(threshold), now);
      if (requests.size() > 0) {
        return again;
      }
    }
    long busy = requests.activeAt();
    for (int slot = 0; slot < pending.slots() && busy + threshold <= now; slot++) {
      if (!pending.isHole(slot)) {
        long wait = redeliveries.ackWait(pending.deliveries(slot));
        busy = Math.max(busy, wait == NEVER ? 0 : pending.time(slot) + wait);
      }
    }
    return busy + threshold;
  }

  /** It is gone. */
  public void close(String status) {
    reader.onWake(() -> {});
    settlement.close();
    if (requests != null) {
      requests.end(status);
    } else if (config.direct() && status.equals(Status.LEADERSHIP_CHANGE)) {
      requireNonNull(subscribers).dismiss(); // the next leader does not have this consumer
    }
  }

  /** What has to come before it delivers, in a few words; empty if nothing has to. */
  public String waitsFor(long now) {
    return now < pausedUntil() ? "the end of its pause" : dispatcher.waitsFor();
  }
}
