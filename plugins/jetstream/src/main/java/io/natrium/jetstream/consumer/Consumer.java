package io.natrium.jetstream.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.DeliverPolicy;
import io.natrium.jetstream.config.OrderBy;
import io.natrium.jetstream.config.PriorityPolicy;
import io.natrium.jetstream.config.ReplayPolicy;
import io.natrium.jetstream.consumer.Progress.Step;
import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.Requester;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import org.jspecify.annotations.Nullable;

/**
 * One consumer: decides what is delivered to whom, and what an acknowledgement does. What has to
 * survive is in its {@link ConsumerState}, which changes by recorded steps only. Time is a
 * parameter, in ns since 1970. Owned by the stream's thread.
 */
final class Consumer {

  /** How a run ended. */
  enum Outcome {
    /** There is more to deliver at once. */
    MORE,
    /** The next message that is stored can be delivered. */
    HUNGRY,
    /** Some messages have to be settled first. */
    FULL,
    /** A client, or time, has to do something first. */
    BLOCKED
  }

  /** What became of the message whose turn it was. */
  enum Turn {
    SENT,
    /** It waits for its key, and the next one has its turn. */
    PASSED,
    SKIPPED,
    NO_MESSAGE,
    /** A lookup is pending, and the read queue wakes the consumer. */
    PENDING,
    FULL,
    HELD
  }

  private static final long NEVER = Long.MAX_VALUE;

  /** Unacknowledged messages are also in the committed state, and in a checkpoint or a copy. */
  private static final int COPIES = 3;

  /** Bytes that a consumer may always take, so that it can empty a stream that fills the heap. */
  private static final long GUARANTEED_HEAP = 4 << 10;

  /** The ns after which a consumer that lacks heap looks again. */
  private static final long HEAP_RETRY = 250_000_000;

  /** Bytes after which a run ends. */
  private static final int TURN_BYTES = 1 << 20;

  private final ConsumerContext context;
  private final StoredMessages messages;
  private final String name;
  private final long created;
  private final ConsumerState state;
  private final PendingMessages pending;
  private final Redeliveries redeliveries;
  private final Settlement settlement;
  private final Upcoming upcoming;
  private final Pacing pacing;
  private final AckSubject ackSubject;
  private final PriorityGroup pinned;
  private final DeliveryGate gate;
  private final PullRequests requests;
  private final PushSubscribers subscribers;
  private final Receivers receivers;
  private final Record record;
  private final ReadBackoff backoff = new ReadBackoff();
  private final Waiter waiter;
  private Runnable onLoaded = () -> {};
  private ConsumerConfig config;
  private long pausedUntil;
  private long sentBytes;
  private @Nullable KeyOrder order;

  /** When it looks again for heap to deliver more; never unless it lacks some. */
  private long heapDue = NEVER;

  /** Makes a consumer that goes on from a state. */
  Consumer(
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
    messages = context.messages();
    waiter = Waiter.retrying(this::loaded);
    record = context.record();
    pending = state.pending();
    this.name = name;
    String place = context.stream() + '.' + name + '.';
    ackSubject = new AckSubject((context.ackPrefix() + place).getBytes(UTF_8));
    redeliveries = new Redeliveries(pending);
    settlement = new Settlement(this, context, redeliveries);
    upcoming = new Upcoming(messages, state, group);
    boolean replays = config.replayPolicy() == ReplayPolicy.ORIGINAL;
    pacing = new Pacing(context.largest(), replays ? messages.lastSequence() : 0);
    pinned = new PriorityGroup(this, context);
    boolean pull = config.deliverSubject().isEmpty();
    gate = new DeliveryGate(context.outlet(), pull);
    requests = pull ? new PullRequests(config, gate, state, pinned, now) : null;
    subscribers =
        pull ? null : new PushSubscribers(config, gate, state, context.flowPrefix() + place, now);
    receivers = pull ? requests : subscribers;
    configure(config, now);
  }

  /** Sets who gives the consumer a turn when a message that it waits for is loaded. */
  void onLoaded(Runnable listener) {
    onLoaded = listener;
  }

  void loaded() {
    onLoaded.run();
  }

  String name() {
    return name;
  }

  /** When it was created, in ns since 1970. */
  long created() {
    return created;
  }

  ConsumerConfig config() {
    return config;
  }

  ConsumerState state() {
    return state;
  }

  Upcoming upcoming() {
    return upcoming;
  }

  /** The requests of a pull consumer, null for a push consumer. */
  PullRequests requests() {
    return requests;
  }

  /** The subscribers of a push consumer, null for a pull consumer. */
  PushSubscribers subscribers() {
    return subscribers;
  }

  DeliveryGate gate() {
    return gate;
  }

  /** Whether something has happened that the next record is to have. */
  boolean hasUnrecordedChanges() {
    return !state.progress().isEmpty()
        || state.pulls().hasChanges()
        || requests != null && requests.recorder().hasEnded();
  }

  /** Notes in the state which pull requests wait now. Call it before the state is written. */
  void recordPulls() {
    if (requests != null) {
      requests.recorder().update(state.pulls());
    }
  }

  PriorityGroup pinned() {
    return pinned;
  }

  /** Takes a changed configuration. */
  void configure(ConsumerConfig changed, long now) {
    config = changed;
    settlement.configure(changed);
    pacing.rate(changed.rateLimitBps());
    pausedUntil = changed.pauseUntil().map(Timestamp::nanos).orElse(0L);
    if (requests == null) {
      subscribers.configure(changed, now);
    } else {
      requests.configure(changed);
    }
  }

  /** Null unless it keeps the order of keys, or still holds messages from when it did. */
  @Nullable KeyOrder order() {
    return order;
  }

  /** Begins again to keep an order, or none; see {@link KeyOrder#KeyOrder}. */
  void orderBy(@Nullable OrderBy by, @Nullable ConsumerLog log) {
    order = by == null && pending.held() == 0 ? null : new KeyOrder(this, context, by, log);
    state.onSettling(order == null ? null : order::onSettling);
  }

  /** Until when it is paused, in ns since 1970. */
  long pausedUntil() {
    return pausedUntil;
  }

  /**
   * Delivers what can be delivered now.
   *
   * @param most how many messages at most
   */
  Outcome run(long now, int most) {
    onTime(now);
    pacing.restart();
    sentBytes = 0;
    Outcome unprepared = order == null ? null : order.prepare(now);
    if (unprepared != null) {
      return unprepared;
    }
    for (int sent = 0; sent < most && sentBytes < TURN_BYTES; ) {
      if (now < pausedUntil) {
        receivers.onEnd(now); // a paused consumer looks empty
        return Outcome.BLOCKED;
      }
      if (!receivers.isReady() || !gate.hasRoom()) {
        return Outcome.BLOCKED;
      }
      Turn turn = deliver(now);
      if (turn == Turn.SENT || turn == Turn.PASSED) {
        sent++;
      } else if (turn == Turn.PENDING) {
        return Outcome.BLOCKED;
      } else if (turn == Turn.NO_MESSAGE) {
        if (order == null || !order.awaitLog()) {
          receivers.onEnd(now);
        }
        return receivers.isReady() ? Outcome.HUNGRY : Outcome.BLOCKED;
      } else if (turn == Turn.HELD && config.priorityPolicy() == PriorityPolicy.OVERFLOW) {
        return Outcome.HUNGRY; // the next message may pass the min_pending of a request
      } else if (turn != Turn.SKIPPED) {
        return turn == Turn.FULL ? Outcome.FULL : Outcome.BLOCKED;
      }
    }
    return Outcome.MORE;
  }

  private Turn deliver(long now) {
    if (messages.awaitsRepair() || backoff.holds(now) || waiter.isWaiting()) {
      return Turn.HELD;
    }
    long again = redeliveries.first();
    if (again == 0 && isFull()) {
      return Turn.FULL;
    }
    again = again == 0 && order != null ? order.ready() : again;
    if (again != 0) {
      return upcoming.count(waiter) == Lookup.FOUND ? deliverPending(again, now) : Turn.PENDING;
    }
    Lookup next = upcoming.findFirst(waiter);
    long sequence = upcoming.first();
    if (next != Lookup.FOUND || order != null && order.isStalledAt(sequence)) {
      return next == Lookup.PENDING ? Turn.PENDING : Turn.NO_MESSAGE;
    }
    if (upcoming.count(waiter) == Lookup.PENDING) {
      return Turn.PENDING;
    }
    long growth = COPIES * pending.growth() + (order == null ? 0 : order.growth());
    if ((growth > 0 || state.givenUp().size() > 0) && !hasHeap(growth)) {
      heapDue = now + HEAP_RETRY;
      return Turn.HELD;
    }
    ReadResult read = read(sequence, now);
    if (read == ReadResult.PENDING) {
      return Turn.PENDING;
    }
    if (read == ReadResult.FAILED) {
      return Turn.HELD;
    }
    if (read != ReadResult.FOUND) {
      upcoming.onLost(sequence);
      return Turn.SKIPPED;
    }
    Turn blocked = order == null ? null : order.admit(sequence, record.message());
    if (blocked != null) {
      return blocked;
    }
    int bytes = send(sequence, 1, undelivered() - 1, now);
    if (bytes < 0) {
      return Turn.HELD;
    }
    state.take(Step.DELIVERED, sequence, now);
    if (order != null) {
      order.onAdded(sequence);
    }
    upcoming.onDelivered();
    sent(1, bytes, now);
    if (config.ackPolicy() == AckPolicy.NONE) {
      context.settled().accept(sequence);
    }
    return Turn.SENT;
  }

  /** Delivers a message again, or one that was held for the first time. */
  private Turn deliverPending(long sequence, long now) {
    int slot = pending.find(sequence);
    boolean isHeld = pending.isHeld(slot);
    int deliveries = pending.deliveries(slot) + (isHeld ? 0 : 1);
    if (!isHeld && !settlement.mayRedeliver(sequence, deliveries, now)
        || order != null && order.holdsAgain(slot, sequence)) {
      return Turn.SKIPPED;
    }
    ReadResult read = read(sequence, now);
    if (read == ReadResult.PENDING) {
      return Turn.PENDING;
    }
    if (read == ReadResult.FAILED) {
      return Turn.HELD;
    }
    if (read != ReadResult.FOUND) {
      settlement.drop(slot, now);
      return Turn.SKIPPED;
    }
    int bytes = send(sequence, deliveries, undelivered() - (isHeld ? 1 : 0), now);
    if (bytes < 0) {
      return Turn.HELD;
    }
    state.take(isHeld ? Step.EXTENDED : Step.REDELIVERED, sequence, now);
    sent(deliveries, bytes, now);
    return Turn.SENT;
  }

  /** Bytes that the last run has sent. */
  long sentBytes() {
    return sentBytes;
  }

  private long undelivered() {
    return upcoming.size() + pending.held();
  }

  /** Reads into the record. The consumer gets a turn when a pending or failed read can go on. */
  ReadResult read(long sequence, long now) {
    return backoff.holds(now)
        ? ReadResult.FAILED
        : backoff.after(messages.read(sequence, record, waiter), now);
  }

  /** Sends the message that was read; gives its size, or -1 if it does not go now. */
  private int send(long sequence, int deliveries, long left, long now) {
    Message message = record.message();
    if (config.headersOnly()) {
      String size = "Nats-Msg-Size: " + message.payloadLength();
      message = context.added().add(message, size, false);
    }
    int bytes = message.subjectLength() + message.headerLength() + message.payloadLength();
    if (!pacing.allows(sequence, record.time(), bytes, now)) {
      return -1;
    }
    ackSubject.write(deliveries, sequence, state.deliveredNumber() + 1, record.time(), left);
    int reply = ackSubject.length();
    if (!receivers.send(message, ackSubject.bytes(), reply, left, now)) {
      return -1;
    }
    pacing.delivered(record.time(), bytes, now);
    return bytes + reply;
  }

  private void sent(int deliveries, int bytes, long now) {
    sentBytes += bytes;
    redeliveries.delivered(deliveries, now);
    if (subscribers != null) {
      subscribers.delivered(bytes);
    }
  }

  /** Bytes of heap that it takes beside its configuration. */
  long memory() {
    long delivered = pending.memory() + state.givenUp().memory() + 100L * state.dead().size();
    long ahead = upcoming.memory() + (order == null ? 0 : order.memory());
    return COPIES * delivered + ahead + (requests == null ? 0 : requests.memory());
  }

  private boolean hasHeap(long more) {
    long own = memory();
    return own + more <= GUARANTEED_HEAP || context.heap().admitsConsumer(own, more);
  }

  /** Whether it has to wait for acknowledgements. */
  boolean isFull() {
    return config.maxAckPending() > 0
        && config.ackPolicy() != AckPolicy.NONE
        && pending.inFlight() >= config.maxAckPending();
  }

  /**
   * Takes a request for messages.
   *
   * @param reply becomes its own
   * @param requester who has sent it through a service import, else null
   */
  void pull(byte[] reply, Requester requester, String body, long now) {
    if (requests == null) {
      Status.send(context.outlet(), reply, Status.PUSH_BASED);
    } else {
      requests.add(
          reply,
          requester,
          body,
          upcoming.estimate() + redeliveries.size() + pending.held(),
          requests.size() == 0 || hasHeap(reply.length),
          now);
    }
  }

  /** Whether clients may say something about a delivery. */
  boolean expectsAcks() {
    return config.ackPolicy() == AckPolicy.EXPLICIT || config.ackPolicy() == AckPolicy.ALL;
  }

  /**
   * Takes what a client says about a delivery, if it may.
   *
   * @param argument what it says beside the word
   * @param sequence of the message, which was delivered as number {@code number}
   * @return whether the client is to be told that it was understood
   */
  boolean acknowledge(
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
  void flowed(String on, long number, long sequence, long now) {
    if (subscribers != null
        && subscribers.answered(on)
        && config.ackPolicy() == AckPolicy.FLOW_CONTROL
        && sequence > 0
        && sequence <= messages.lastSequence() // else it speaks of a former stream
        && number <= state.deliveredNumber()) { // else it speaks of a former consumer of this name
      settlement.settleAll(Math.min(sequence, state.deliveredSequence()), now);
    }
  }

  /** Forgets a message that is gone from the stream; gives whether it was pending. */
  boolean onRemoved(long sequence, long now) {
    int slot = pending.find(sequence);
    if (slot >= 0) {
      settlement.drop(slot, now);
    }
    return slot >= 0;
  }

  /** Forgets messages that are gone from the stream without having been acknowledged. */
  void dropGone(long now) {
    dropGone(true, now);
  }

  /** Likewise, and with an advisory for each only if {@code tells}. */
  void dropGone(boolean tells, long now) {
    long first = messages.firstSequence();
    int slot = mayHaveGone() ? pending.slots() : 0;
    while (slot > 0) {
      // Backwards: what is taken out there moves no slot before it.
      slot = Math.min(slot, pending.slots()) - 1;
      if (slot >= 0 && !pending.isHole(slot)) {
        long sequence = pending.sequence(slot);
        boolean isGone = sequence < first || !messages.mayContain(sequence);
        if (isGone && tells) {
          settlement.drop(slot, now);
        } else if (isGone) {
          state.take(Step.ACKNOWLEDGED, sequence, now);
        }
      }
    }
    state.givenUp().removeBelow(first);
  }

  private boolean mayHaveGone() {
    int first = pending.slotFrom(0);
    return first >= 0
        && (messages.hasGaps()
            || pending.sequence(first) < messages.firstSequence()
            || state.next() > messages.lastSequence() + 1);
  }

  /** Forgets those from a cursor on that only a paged-out index knows to be gone. */
  Lookup dropGone(Cursor cursor, Waiter request, long now) {
    int slot = messages.hasGaps() ? pending.slotFrom(cursor.sequence) : -1;
    while (slot >= 0 && slot < pending.slots()) {
      Lookup found =
          pending.isHole(slot)
              ? Lookup.FOUND
              : messages.contains(cursor.at(pending.sequence(slot)).sequence, request);
      if (found == Lookup.PENDING) {
        return found;
      }
      if (found == Lookup.ABSENT) {
        settlement.drop(slot, now);
        slot = pending.slotFrom(cursor.sequence + 1);
      } else {
        slot++;
      }
    }
    cursor.at(Long.MAX_VALUE);
    return Lookup.FOUND;
  }

  /** Goes on at the first message there is, after a purge. */
  void onPurged(long now) {
    dropGone(now);
    upcoming.onPurged();
    state.take(Step.SKIPPED, messages.firstSequence(), now);
  }

  /** Begins at a sequence as if nothing had been delivered from there on. */
  void reset(long sequence) {
    redeliveries.clear();
    upcoming.forget();
    state.startAt(sequence);
    if (config.deliverPolicy() == DeliverPolicy.LAST_PER_SUBJECT) {
      state.skipUntil(messages.lastSequence());
    }
  }

  /** Does what is due. */
  void onTime(long now) {
    if (pausedUntil != 0 && pausedUntil <= now) {
      pausedUntil = 0;
      context.events().paused(this, false);
    }
    backoff.onTime(now);
    heapDue = heapDue <= now ? NEVER : heapDue;
    settlement.onTime(now);
    pinned.onTime(now);
    receivers.onTime(now);
  }

  /** When it wants to run although nothing happens, in ns since 1970. */
  long due() {
    long due = Math.min(receivers.due(), pinned.due());
    due = Math.min(due, Math.min(Math.min(pacing.due(), heapDue), backoff.due()));
    if (pausedUntil != 0) {
      due = Math.min(due, pausedUntil);
    }
    return Math.min(due, settlement.due());
  }

  /** When it is deleted if nobody uses it, or has to be asked again; in ns since 1970. */
  long abandonedAt(long now) {
    long threshold = Timestamp.span(config.inactiveThreshold());
    if (threshold <= 0) {
      return NEVER;
    }
    if (!state.dead().isEmpty()) {
      return now + threshold;
    }
    if (requests == null) {
      return subscribers.isActive() ? NEVER : subscribers.inactiveSince() + threshold;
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
  void close(String status) {
    onLoaded = () -> {};
    settlement.close();
    if (requests != null) {
      requests.end(status);
    } else if (config.direct() && status.equals(Status.LEADERSHIP_CHANGE)) {
      subscribers.dismiss(); // the next leader does not have this consumer
    }
  }

  /** What has to come before it delivers, in a few words; empty if nothing has to. */
  String waitsFor(long now) {
    if (now < pausedUntil) {
      return "the end of its pause";
    }
    if (backoff.due() != NEVER) {
      return "the disk, a message cannot be read at the moment";
    }
    if (waiter.isWaiting()) {
      return "the disk, a message is being read";
    }
    if (heapDue != NEVER) {
      return "acknowledgements, the heap has no room for more unacknowledged messages";
    }
    String keys = order == null ? "" : order.obstacle();
    String receiver = keys.isEmpty() ? receivers.waitsFor() : keys;
    if (!receiver.isEmpty()) {
      return receiver;
    }
    if (redeliveries.first() != 0) {
      return pacing.waitsFor();
    }
    if (isFull()) {
      String letters = settlement.waitsFor();
      return letters.isEmpty() ? "acknowledgements, max_ack_pending is reached" : letters;
    }
    if (upcoming.size() > 0) {
      return pacing.waitsFor();
    }
    if (order != null && pending.held() > 0) {
      return order.waitsFor();
    }
    return pending.size() > 0 ? "acknowledgements, ack_wait or backoff" : "new messages";
  }
}
