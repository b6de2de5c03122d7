package io.natrium.jetstream.shard;

import io.natrium.jetstream.ingest.Parcel;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The publishes, gets, pulls and acknowledgements of one stream, in the order of their arrival.
 * They gather in a mailbox of the {@link Inbox}, and come here whenever the earlier ones are
 * passed. Owner: the shard.
 */
@NullMarked
final class StreamQueue {
  /** A queue that has waited so many ns for a quorum is stalled. */
  private static final long STALL_NANOS = 500_000_000;

  private static final long NEVER = Long.MAX_VALUE;

  private final Inbox.Mailbox mailbox = new Inbox.Mailbox();
  private final WriteWindow.Writer writer = new WriteWindow.Writer();
  private final AtomicLong passed = new AtomicLong();
  private @Nullable Parcel parcel;
  private int index;
  private long drains;
  private long stallTime = NEVER;

  /** Bytes that it may still pass in its turn; negative after a long message. */
  private long deficit;

  Inbox.Mailbox mailbox() {
    return mailbox;
  }

  WriteWindow.Writer writer() {
    return writer;
  }

  ShardShare account() {
    return writer.account;
  }

  /** Takes a chain of parcels. */
  void fill(Parcel first) {
    assert parcel == null : "The earlier messages are not passed";
    parcel = first;
    deficit = 0;
  }

  boolean isEmpty() {
    return parcel == null;
  }

  /** How often it has become empty. */
  long drains() {
    return drains;
  }

  /** How many messages it has passed. Thread: any. */
  long passed() {
    return passed.getOpaque();
  }

  /** The parcel of the next message. */
  Parcel parcel() {
    return Objects.requireNonNull(parcel);
  }

  /** The place of the next message in its parcel. */
  int index() {
    return index;
  }

  /** Bytes that the next message counts. */
  int cost() {
    return parcel().length(index) + Inbox.OVERHEAD;
  }

  /** Begins a turn. What was left of the last one is not saved up. */
  void credit(long quantum) {
    deficit = Math.min(deficit, 0) + quantum;
  }

  /** Charges work that is worth so many bytes. */
  void charge(long bytes) {
    deficit -= bytes;
  }

  boolean hasCredit() {
    return deficit > 0;
  }

  /** Says that the next message has to wait for a quorum. */
  void awaitsQuorum(long now) {
    stallTime = Math.min(stallTime, now + STALL_NANOS);
    mailbox.isStalled = now >= stallTime;
  }

  /** Removes the next message; returns its parcel if that is used up. */
  @Nullable Parcel advance() {
    Parcel current = parcel();
    deficit -= cost();
    passed.setOpaque(passed.getPlain() + 1);
    if (stallTime != NEVER) {
      stallTime = NEVER;
      mailbox.isStalled = false;
    }
    if (++index < current.count()) {
      return null;
    }
    index = 0;
    parcel = current.next();
    drains += parcel == null ? 1 : 0;
    return current;
  }
}
