package io.natrium.jetstream.consumer.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.OrderBy;
import io.natrium.jetstream.config.PriorityPolicy;
import io.natrium.jetstream.config.ReplayPolicy;
import io.natrium.jetstream.consumer.filter.Upcoming;
import io.natrium.jetstream.consumer.protocol.AckSubject;
import io.natrium.jetstream.consumer.receiver.DeliveryGate;
import io.natrium.jetstream.consumer.receiver.PushSubscribers;
import io.natrium.jetstream.consumer.receiver.Receivers;
import io.natrium.jetstream.consumer.state.Commits;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.PendingMessages;
import io.natrium.jetstream.consumer.state.Progress.Step;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next messages of a consumer and sends them, as far as receivers, the rate limit, the
 * order of keys and the heap allow. Times are in ns on the monotonic clock. Owner: the shard.
 */
public final class Dispatcher {

  private static final long NEVER = Long.MAX_VALUE;

  /** Unacknowledged messages are also in the committed state, and in a checkpoint or a copy. */
  private static final int COPIES = 3;

  /** Bytes that a consumer may always take, so that it can empty a stream that fills the heap. */
  private static final long GUARANTEED_HEAP = 4 << 10;

  /** The ns after which a consumer that lacks heap looks again. */
  private static final long HEAP_RETRY = 250_000_000;

  /**
   * A message of more bytes waits for room in the connections. Many consumers that send one at once
   * would close a route, or their clients.
   */
  private static final int LARGE_MESSAGE = 1 << 20;

  private static final long ROOM_RETRY = 5_000_000;

  /** Bytes after which a run ends. */
  private static final int TURN_BYTES = 1 << 20;

  /** A run also ends after so many messages that are gone or given up. */
  private static final int MAX_SKIPPED = 2048;

  private static final AckSubject NO_SUBJECT = new AckSubject(new byte[0], 0);

  private final ConsumerParts parts;
  private final ConsumerContext context;
  private final ConsumerState state;
  private final PendingMessages pending;
  private final Upcoming upcoming;
  private final Redeliveries redeliveries;
  private final Settlement settlement;
  private final DeliveryReader reader;
  private final Waiter waiter;
  private final Record record;
  private final Pacing pacing;

  private final DeliveryGate gate;
  private final Receivers receivers;
  private ConsumerConfig config;
  private String ackPrefix = "";
  private AckSubject ackSubject = NO_SUBJECT;
  private @Nullable KeyOrder order;
  private @Nullable MqttFeed feed;
  private long sentBytes;

  /** When it looks again for memory to deliver more; never unless it lacks some. */
  private long heapDue = NEVER;

  /** Bytes of the large message that waits for room, 0 for none. It is not read meanwhile. */
  private int awaitedRoom;

  /** How many messages were to be delivered after that one. */
  private long behindAwaited;

  /** Whether this delivery has got that room. */
  private boolean isAdmitted;

  Dispatcher(
      ConsumerParts parts,
      ConsumerConfig config,
      Settlement settlement,
      DeliveryGate gate,
      Receivers receivers) {
    this.parts = parts;
    this.config = config;
    this.settlement = settlement;
    this.gate = gate;
    this.receivers = receivers;
    context = parts.context();
    state = parts.state();
    pending = state.pending();
    upcoming = parts.upcoming();
    redeliveries = parts.redeliveries();
    reader = parts.reader();
    waiter = reader.waiter();
    record = context.record();

    boolean replays = config.replayPolicy() == ReplayPolicy.ORIGINAL;
    pacing = new Pacing(context.largest(), replays ? context.messages().lastSequence() : 0);
  }

  private static AckSubject ackSubject(String prefix, ConsumerParts parts) {
    return new AckSubject(
        (prefix + parts.context().stream() + '.' + parts.name() + '.').getBytes(UTF_8),
        parts.mark());
  }

  /** A subject that settles a delivered message; empty if no client can settle it. */
  public String ackSubjectOf(long sequence) {
    int slot = pending.find(sequence);
    if (slot < 0
        || pending.isHeld(slot)
        || state.dead().containsKey(sequence)
        || config.ackPolicy() == AckPolicy.FLOW_CONTROL) {
      return "";
    }
    AckSubject subject = ackSubject(context.ackPrefix().get(), parts);
    subject.write(pending.deliveries(slot), sequence, pending.number(slot), 0, 0);
    return new String(subject.bytes(), 0, subject.length(), UTF_8);
  }

  /** Most sessions of a large fleet are absent, and need no memory for deliveries. */
  private void shrink() {
    ackPrefix = "";
    ackSubject = NO_SUBJECT;
    pending.shrink();
    state.progress().shrink();
  }

  private void followAckPrefix() {
    String prefix = context.ackPrefix().get();
    if (!prefix.equals(ackPrefix)) {
      ackPrefix = prefix;
      ackSubject = ackSubject(prefix, parts);
    }
  }

  void configure(ConsumerConfig changed) {
    config = changed;
    pacing.rate(changed.rateLimitBps());
  }

  /** When it needs a turn although nothing happens. */
  long due() {
    return Math.min(Math.min(pacing.due(), heapDue), reader.due());
  }

  /** Null unless it keeps the order of keys, or still holds messages from when it did. */
  public @Nullable KeyOrder order() {
    return order;
  }

  /** Begins again to keep an order, or none; see {@link KeyOrder#KeyOrder}. */
  public void orderBy(@Nullable OrderBy by, @Nullable Commits log) {
    order = by == null && pending.held() == 0 ? null : new KeyOrder(parts, by, log);
    state.onSettling(order == null ? null : order::onSettling);
  }

  /** Delivers publishes for MQTT sessions from now on; null for what the stream has. */
  public void feed(@Nullable MqttFeed newFeed) {
    feed = newFeed;
  }

  /** Sends all that the feed has, whatever the receiver's window, because the stream is deleted. */
  public void drainFeed(long now) {
    followAckPrefix();
    DeliveryResult result = DeliveryResult.SENT;
    while (result == DeliveryResult.SENT || result == DeliveryResult.SKIPPED) {
      result = deliverDropped(Long.MAX_VALUE, now);
    }
  }

  /**
   * Sends a publish before a sequence that the stream does not have. It is no delivery, so its
   * reply subject counts none, and repeats the number of the last.
   */
  private DeliveryResult deliverDropped(long next, long now) {
    MqttFeed.Entry entry = feed == null ? null : feed.before(next);
    if (feed == null || entry == null) {
      return DeliveryResult.NO_MESSAGE;
    }
    long storedAt =
        entry.date() == 0 ? now : context.messages().storedAt(entry.sequence(), entry.date());
    Message copy = feed.copyOf(entry, now - storedAt);
    if (copy != null) {
      ackSubject.write(0, entry.sequence(), state.deliveredNumber(), entry.date(), undelivered());
      if (receivers.send(copy, ackSubject.bytes(), ackSubject.length(), 0, now)
          == Receivers.Outcome.NOT_TAKEN) {
        return DeliveryResult.HELD;
      }
      int bytes = copy.buffer().length + ackSubject.length();
      sentBytes += bytes;
      receivers.delivered(bytes, now);
    }
    feed.remove(entry);
    return copy == null ? DeliveryResult.SKIPPED : DeliveryResult.SENT;
  }

  /**
   * Delivers what can be delivered now.
   *
   * @param max how many messages at most
   */
  TurnResult run(long now, int max, boolean isPaused) {
    if (receivers instanceof PushSubscribers subscribers && !subscribers.isActive()) {
      shrink();
    } else {
      followAckPrefix();
    }
    reader.onTime(now);
    heapDue = heapDue <= now ? NEVER : heapDue;
    pacing.restart();
    sentBytes = 0;
    TurnResult unprepared = order == null ? null : order.prepare(now);
    if (unprepared != null) {
      return unprepared;
    }
    for (int sent = 0, tried = 0;
        sent < max && sentBytes < TURN_BYTES && tried - sent < MAX_SKIPPED;
        tried++) {
      if (isPaused) {
        receivers.onEnd(now); // a paused consumer looks empty
        return TurnResult.BLOCKED;
      }
      if (!receivers.isReady() || !gate.hasRoom()) {
        return TurnResult.BLOCKED;
      }
      DeliveryResult result = deliver(now);
      if (result == DeliveryResult.SENT || result == DeliveryResult.PASSED) {
        sent++;
      } else if (result == DeliveryResult.PENDING) {
        return TurnResult.BLOCKED;
      } else if (result == DeliveryResult.NO_MESSAGE) {
        if (order == null || !order.awaitLog()) {
          receivers.onEnd(now);
        }
        return receivers.isReady() ? TurnResult.HUNGRY : TurnResult.BLOCKED;
      } else if (result == DeliveryResult.HELD
          && config.priorityPolicy() == PriorityPolicy.OVERFLOW) {
        return TurnResult.HUNGRY; // the next message may pass the min_pending of a request
      } else if (result != DeliveryResult.SKIPPED) {
        return result == DeliveryResult.FULL ? TurnResult.FULL : TurnResult.BLOCKED;
      }
    }
    return TurnResult.MORE;
  }

  private DeliveryResult deliver(long now) {
    if (context.messages().awaitsRepair() || reader.holds(now) || waiter.isWaiting()) {
      return DeliveryResult.HELD;
    }
    isAdmitted = awaitedRoom > 0;
    if (isAdmitted && !hasRoom(awaitedRoom, behindAwaited, now)) {
      return DeliveryResult.HELD;
    }
    long again = redeliveries.first();
    if (again == 0 && isFull()) {
      return DeliveryResult.FULL;
    }
    again = again == 0 && order != null ? order.ready() : again;
    if (again != 0) {
      return upcoming.count(waiter) == Lookup.FOUND
          ? deliverPending(again, now)
          : DeliveryResult.PENDING;
    }
    Lookup next = upcoming.findFirst(waiter);
    long sequence = upcoming.first();
    if (feed != null && next != Lookup.PENDING) {
      long end = context.messages().lastSequence() + 1;
      DeliveryResult dropped = deliverDropped(next == Lookup.FOUND ? sequence : end, now);
      if (dropped != DeliveryResult.NO_MESSAGE) {
        return dropped;
      }
    }
    if (next != Lookup.FOUND || (order != null && order.isStalledAt(sequence))) {
      return next == Lookup.PENDING ? DeliveryResult.PENDING : DeliveryResult.NO_MESSAGE;
    }
    if (upcoming.count(waiter) == Lookup.PENDING) {
      return DeliveryResult.PENDING;
    }
    long growth = COPIES * pending.growth() + (order == null ? 0 : order.growth());
    if ((growth > 0 || state.givenUp().size() > 0) && feed == null && !hasHeap(growth)) {
      heapDue = now + HEAP_RETRY;
      return DeliveryResult.HELD;
    }
    ReadResult read = reader.read(sequence, now);
    if (read == ReadResult.PENDING) {
      return DeliveryResult.PENDING;
    }
    if (read == ReadResult.FAILED) {
      return DeliveryResult.HELD;
    }
    if (read != ReadResult.FOUND) {
      upcoming.onLost(sequence);
      return DeliveryResult.SKIPPED;
    }
    DeliveryResult blocked = order == null ? null : order.admit(sequence, record.message());
    if (blocked != null) {
      return blocked;
    }
    return deliverNew(sequence, now);
  }

  /** Delivers the message that was read for the first time. */
  private DeliveryResult deliverNew(long sequence, long now) {
    int bytes = send(sequence, 1, undelivered() - 1, now);
    if (bytes < 0) {
      return DeliveryResult.HELD;
    }
    // An ordered consumer would take a gap in the numbers for a loss, and start over for ever.
    boolean isSkipped = bytes == 0 && (config.ackPolicy() == AckPolicy.NONE || feed != null);
    state.take(isSkipped ? Step.SKIPPED : Step.DELIVERED, isSkipped ? sequence + 1 : sequence, now);
    if (order != null) {
      order.onAdded(sequence);
    }
    upcoming.onDelivered();
    if (feed != null) {
      feed.onPassed(sequence);
    }
    if (feed == null || !isSkipped) {
      sent(sequence, 1, bytes, now);
    }
    if (config.ackPolicy() == AckPolicy.NONE || isSkipped) {
      context.settled().accept(sequence);
    }
    return DeliveryResult.SENT;
  }

  /** Delivers a message again, or one that was held for the first time. */
  private DeliveryResult deliverPending(long sequence, long now) {
    int slot = pending.find(sequence);
    boolean isHeld = pending.isHeld(slot);
    int deliveries = pending.deliveries(slot) + (isHeld ? 0 : 1);
    if ((!isHeld && !settlement.mayRedeliver(sequence, deliveries, now))
        || (order != null && order.holdsAgain(slot, sequence))) {
      return DeliveryResult.SKIPPED;
    }
    ReadResult read = reader.read(sequence, now);
    if (read == ReadResult.PENDING) {
      return DeliveryResult.PENDING;
    }
    if (read == ReadResult.FAILED) {
      return DeliveryResult.HELD;
    }
    if (read != ReadResult.FOUND) {
      parts.gone().drop(slot, now);
      return DeliveryResult.SKIPPED;
    }
    int bytes = send(sequence, deliveries, undelivered() - (isHeld ? 1 : 0), now);
    if (bytes < 0) {
      return DeliveryResult.HELD;
    }
    state.take(isHeld ? Step.EXTENDED : Step.REDELIVERED, sequence, now);
    sent(sequence, deliveries, bytes, now);
    return DeliveryResult.SENT;
  }

  /** Bytes that the last run has sent. */
  public long sentBytes() {
    return sentBytes;
  }

  private long undelivered() {
    return upcoming.size() + pending.held();
  }

  /**
   * Sends the message that was read; gives its size, 0 if it is withheld, or -1 if it does not go
   * now.
   */
  private int send(long sequence, int deliveries, long left, long now) {
    long storedAt = context.messages().storedAt(sequence, record.time());
    Message message =
        feed == null
            ? record.message()
            : feed.copyOf(sequence, record.message(), now - storedAt, config);
    if (message == null) {
      return 0;
    }
    if (config.headersOnly()) {
      String size = "Nats-Msg-Size: " + message.payloadLength();
      message = context.added().add(message, size, false);
    }
    int bytes = message.subjectLength() + message.headerLength() + message.payloadLength();
    if (!pacing.allows(sequence, storedAt, bytes, now)
        || (bytes > LARGE_MESSAGE && !isAdmitted && !hasRoom(bytes, left, now))) {
      return -1;
    }
    ackSubject.write(deliveries, sequence, state.deliveredNumber() + 1, record.time(), left);
    int reply = ackSubject.length();
    Receivers.Outcome outcome = receivers.send(message, ackSubject.bytes(), reply, left, now);
    if (outcome != Receivers.Outcome.SENT) {
      return outcome == Receivers.Outcome.WITHHELD ? 0 : -1;
    }
    pacing.delivered(storedAt, bytes, now);
    return bytes + reply;
  }

  private boolean hasRoom(int bytes, long left, long now) {
    boolean hasRoom = receivers.chooseUncongested(left) && context.outlet().hasRoomToSend(bytes);
    awaitedRoom = hasRoom ? 0 : bytes;
    behindAwaited = left;
    heapDue = hasRoom ? NEVER : now + ROOM_RETRY;
    return hasRoom;
  }

  private void sent(long sequence, int deliveries, int bytes, long now) {
    if (config.ackPolicy() != AckPolicy.NONE) {
      int slot = pending.find(sequence);
      pending.date(slot, record.time());
      if (bytes == 0) {
        pending.withhold(slot);
      }
    }
    sentBytes += bytes;
    redeliveries.delivered(deliveries, now);
    receivers.delivered(bytes, now);
  }

  /** Bytes of heap that it takes beside its configuration. */
  public long memory() {
    long ahead = upcoming.memory() + (order == null ? 0 : order.memory());
    return COPIES * state.memory()
        + ahead
        + (feed == null ? 0 : feed.memory())
        + receivers.memory();
  }

  boolean hasHeap(long more) {
    long own = memory();
    return own + more <= GUARANTEED_HEAP || context.heap().admitsConsumer(own, more);
  }

  /** Whether it has to wait for acknowledgements. None will come for a withheld message. */
  public boolean isFull() {
    return config.maxAckPending() > 0
        && config.ackPolicy() != AckPolicy.NONE
        && pending.inFlight() - pending.withheld() >= config.maxAckPending();
  }

  /** What has to come before it delivers, in a few words; empty if nothing has to. */
  String waitsFor() {
    if (reader.due() != NEVER) {
      return "the disk, a message cannot be read at the moment";
    }
    if (waiter.isWaiting()) {
      return "the disk, a message is being read";
    }
    if (heapDue != NEVER) {
      return awaitedRoom > 0
          ? "the buffers, other connections have to take their large messages first"
          : "acknowledgements, the heap has no room for more unacknowledged messages";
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
