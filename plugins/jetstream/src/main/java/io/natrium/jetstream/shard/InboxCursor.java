package io.natrium.jetstream.shard;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.ingest.Parcel;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.session.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the messages of an inbox to their receivers, in order. Owner: the shard. */
final class InboxCursor {

  /** Why no further message was passed. */
  enum Stop {
    /** None is left. */
    EMPTY,
    /** More can be passed at once. */
    MORE,
    /** What is in flight has to be applied first. */
    HELD
  }

  private static final Logger LOG = LoggerFactory.getLogger(InboxCursor.class);

  private final Inbox inbox;
  private final Message message = new Message();
  private Parcel parcel;
  private int next;

  /** How often there was something in the inbox. */
  private long taken;

  private long received;
  private boolean isHeld;

  InboxCursor(Inbox inbox) {
    this.inbox = inbox;
  }

  /** How many messages were passed. */
  long received() {
    return received;
  }

  /** Whether messages were taken from the inbox and not passed yet. */
  boolean hasLeftovers() {
    return parcel != null;
  }

  boolean hasMessages() {
    return parcel != null || inbox.waiting() > 0;
  }

  /** How often the inbox was taken and all of it passed. */
  long emptied() {
    return parcel == null ? taken : taken - 1;
  }

  /** What {@link #emptied} is once the messages that wait now are passed. */
  long emptiedBehindWaiting() {
    return inbox.waiting() > 0 ? taken + 1 : taken;
  }

  /** Has the message that is being passed come again. */
  void hold() {
    isHeld = true;
  }

  /** Whether the next message has to come again. */
  boolean isHeld() {
    return isHeld;
  }

  /** Passes up to {@code max} messages, while the log has fewer bytes than {@code maxInFlight}. */
  Stop receive(long max, long now, RecordLog log, long maxInFlight) {
    if (log.waiting() >= maxInFlight || log.isThrottled()) {
      return Stop.HELD;
    }
    boolean isLeftOver = parcel != null;
    if (!isLeftOver) {
      take();
    }
    long left = max;
    while (parcel != null) {
      while (next < parcel.count()) {
        if (left-- == 0) {
          return Stop.MORE;
        }
        isHeld = false;
        pass(now);
        if (isHeld) {
          return Stop.HELD;
        }
        next++;
        received++;
      }
      recycle();
      if (log.waiting() >= maxInFlight || log.isThrottled()) {
        return Stop.HELD;
      }
    }
    // What came behind a message that had to wait has woken the shard already.
    return isLeftOver && inbox.waiting() > 0 ? Stop.MORE : Stop.EMPTY;
  }

  /** Has up to {@code max} new messages answered from caches; false if any is left. */
  boolean tryAnswer(int max) {
    take();
    for (int left = max; parcel != null && left > 0 && parcel.tryAnswer(next, message); left--) {
      received++;
      if (++next == parcel.count()) {
        recycle();
      }
    }
    return parcel == null;
  }

  /** Answers all messages that wait with an error. */
  void failAll(ApiError error) {
    failTaken(error);
    take();
    failTaken(error);
  }

  private void failTaken(ApiError error) {
    while (parcel != null) {
      while (next < parcel.count()) {
        parcel.fail(next++, message, error);
      }
      recycle();
    }
  }

  private void take() {
    parcel = inbox.take();
    taken += parcel == null ? 0 : 1;
  }

  private void recycle() {
    parcel = inbox.recycle(parcel);
    next = 0;
  }

  private void pass(long now) {
    try {
      parcel.pass(next, message, now);
    } catch (RuntimeException e) {
      LOG.error("A message to JetStream failed", e);
      parcel.fail(next, message, Intake.INTERNAL_ERROR);
    }
  }
}
