package io.natrium.jetstream.shard;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.ingest.Parcel;
import io.natrium.jetstream.ingest.ScratchBuffer;
import io.natrium.jetstream.work.FairQueue;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.spi.session.Message;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the messages of the streams' queues to their receivers by deficit round robin: among
 * accounts, and among the streams of each. A message costs its bytes and the work that it causes.
 * Owner: the shard.
 */
@NullMarked
final class RoundRobin {

  /** Why no further message was passed. */
  enum Stop {
    /** None is left. */
    EMPTY,
    /** More can be passed at once. */
    MORE,
    /** What is in flight has to be applied first. */
    HELD
  }

  private static final Logger LOG = LoggerFactory.getLogger(RoundRobin.class);

  /** Bytes of one turn. */
  private static final int QUANTUM = 8 << 10;

  /** So many steps of work count like one byte of a publish. */
  private static final int STEPS_PER_BYTE = 4;

  private final Inbox inbox;
  private final WorkMeter meter;
  private final Message message = new Message();
  private final FairQueue<StreamQueue> active = new FairQueue<>();

  /** The queues that sit out the rest of a round. */
  private final ArrayDeque<StreamQueue> held = new ArrayDeque<>();

  private @Nullable StreamQueue current;
  private long received;
  private long messagesLeft;
  private long bytesLeft;
  private long stepsLeft;
  private boolean isMessageHeld;
  private boolean isRefilled;

  RoundRobin(Inbox inbox, WorkMeter meter) {
    this.meter = meter;
    this.inbox = inbox;
  }

  /** How many messages were passed. */
  long received() {
    return received;
  }

  /** Whether messages were taken from the inbox and not passed yet. */
  boolean hasLeftovers() {
    return !active.isEmpty();
  }

  /** The queue of the message that is being passed. */
  StreamQueue current() {
    return Objects.requireNonNull(current);
  }

  /** Has the message that is being passed come again. Only its own queue waits for it. */
  void hold() {
    isMessageHeld = true;
  }

  /** Passes about so many messages and bytes, as far as the window has room. */
  Stop receive(long maxMessages, long maxBytes, WriteWindow window, long now) {
    boolean hadLeftovers = hasLeftovers();
    inbox.takeArrivals(active);
    stepsLeft = WorkMeter.ROUND;
    int accounts = active.accounts();
    messagesLeft = maxMessages;
    bytesLeft = maxBytes;
    isRefilled = false;
    while (!active.isEmpty() && messagesLeft > 0 && bytesLeft > 0 && stepsLeft > 0) {
      StreamQueue queue = active.next();
      String account = queue.account().name;
      window.share(accounts * (active.size(account) + queue.account().held + 1));
      Stop stop = serve(queue, window, now);
      if (stop == Stop.HELD) {
        if (window.awaitsQuorum(queue.writer())) {
          queue.awaitsQuorum(now);
        }
        queue.account().held++;
        held.add(queue);
      } else if (stop == Stop.MORE) {
        active.add(account, queue);
      }
    }
    current = null;
    message.wrap(ScratchBuffer.NONE); // the pool may have given its parcel up
    // What came behind a message that had to wait has woken the shard already.
    Stop stop =
        !active.isEmpty() || hadLeftovers && isRefilled
            ? Stop.MORE
            : held.isEmpty() ? Stop.EMPTY : Stop.HELD;
    release();
    return stop;
  }

  private void release() {
    while (!held.isEmpty()) {
      StreamQueue queue = held.removeLast();
      queue.account().held = 0;
      active.addFirst(queue.account().name, queue);
    }
  }

  private Stop serve(StreamQueue queue, WriteWindow window, long now) {
    current = queue;
    queue.credit(QUANTUM);
    while (!queue.isEmpty()) {
      if (!queue.hasCredit() || messagesLeft == 0) {
        return Stop.MORE;
      }
      int cost = queue.cost();
      boolean hasRoom =
          queue.parcel().isToBeStored(queue.index())
              ? window.admit(queue.writer(), cost)
              : !window.isExhausted(queue.writer());
      long before = meter.steps();
      boolean isPassed = hasRoom && pass(queue.parcel(), queue.index(), now);
      long steps = meter.steps() - before;
      stepsLeft -= steps;
      queue.charge(steps / STEPS_PER_BYTE);
      active.charge(steps / STEPS_PER_BYTE + (isPassed ? cost : 0));
      if (!isPassed) {
        return Stop.HELD;
      }
      messagesLeft--;
      bytesLeft -= cost;
      advance(queue);
    }
    return Stop.EMPTY;
  }

  private boolean pass(Parcel parcel, int index, long now) {
    isMessageHeld = false;
    try {
      parcel.pass(index, message, now);
    } catch (RuntimeException e) {
      LOG.error("A message to JetStream failed", e);
      parcel.fail(index, message, Intake.INTERNAL_ERROR);
    }
    return !isMessageHeld;
  }

  private void advance(StreamQueue queue) {
    received++;
    Parcel usedUp = queue.advance();
    if (usedUp != null) {
      inbox.recycle(usedUp);
      isRefilled |= queue.isEmpty() && inbox.drained(queue);
    }
  }

  /** Has up to {@code max} new messages answered from caches; false if any is left. */
  boolean tryAnswer(int max) {
    inbox.takeArrivals(active);
    long maxSteps = meter.steps() + WorkMeter.ROUND;
    for (int left = max; left > 0 && !active.isEmpty(); left--) {
      StreamQueue queue = active.next();
      boolean isAnswered =
          meter.steps() < maxSteps && queue.parcel().tryAnswer(queue.index(), message);
      if (isAnswered) {
        advance(queue);
      }
      if (!queue.isEmpty()) {
        active.addFirst(queue.account().name, queue);
      }
      if (!isAnswered) {
        break;
      }
    }
    return active.isEmpty();
  }

  /** Answers all messages that wait with an error. */
  void failAll(ApiError error) {
    if (current != null) { // the shard has stopped in its turn
      held.add(current);
    }
    release();
    failTaken(error);
    inbox.takeArrivals(active);
    failTaken(error);
  }

  private void failTaken(ApiError error) {
    while (!active.isEmpty()) {
      StreamQueue queue = active.next();
      while (!queue.isEmpty()) {
        queue.parcel().fail(queue.index(), message, error);
        advance(queue);
      }
    }
  }
}
