package io.natrium.jetstream.ingest;

import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.function.LongSupplier;

/**
 * Foresees whether what is in flight may remove a message, so that no guard or counter relies on a
 * message that is gone before the publish is stored. It errs towards "may". Owner: the shard.
 */
public final class PendingRemovals {

  /** No message counts fewer bytes for the limits. */
  private static final int MIN_SIZE = 16;

  /** A rollup of more messages than this takes several rounds. */
  private static final int LONG_ROLLUP = 4096;

  private final StreamMessages messages;
  private final InFlight inFlight;
  private final PendingChanges changes;

  /** The last message whose headers remove messages of other subjects, or that nobody wants. */
  private long remover;

  /** The last unwanted message that stays until a record of its removal is applied. */
  private long unwanted;

  private long longRollup;

  /** How many settled messages have had to wait for their records, and how many still do. */
  private long settled;

  private LongSupplier unapplied = () -> 0;

  /** What {@link #settled} was when the publish that is being decided arrived. */
  private long settledBefore;

  PendingRemovals(StreamMessages messages, InFlight inFlight, PendingChanges changes) {
    this.messages = messages;
    this.inFlight = inFlight;
    this.changes = changes;
  }

  /** Notes a message that has got its sequence, and has a rollup or schedule header. */
  void decided(long sequence, Message message, PublishHeaders headers, boolean isUnwanted) {

    if (isUnwanted || rollsUpOthers(message, headers) || headers.has(PublishHeader.SCHEDULE_NEXT)) {
      remover = sequence;
    }
  }

  /** Notes a message that was applied although nobody wants it, and whose removal is under way. */
  public void dropping(long sequence) {
    unwanted = sequence;
  }

  /** Notes a message that has got its sequence, and may roll many others up. */
  void noteRollup(long sequence, Message message, PublishHeaders headers) {
    if (!headers.has(PublishHeader.ROLLUP) || messages.count() <= LONG_ROLLUP) {
      return;
    }
    int subject =
        messages
            .subjects()
            .find(message.buffer(), message.subjectOffset(), message.subjectLength());
    if (rollsUpOthers(message, headers)
        || (subject != SubjectIndex.NONE && messages.subjects().count(subject) > LONG_ROLLUP)) {
      longRollup = sequence;
    }
  }

  private static boolean rollsUpOthers(Message message, PublishHeaders headers) {
    return headers.has(PublishHeader.ROLLUP)
        && (!headers.rollsUpSubject()
            || Subjects.hasWildcard(
                message.buffer(), message.subjectOffset(), message.subjectLength()));
  }

  /** Whether a long removal is in flight or unfinished. A further record could force its end. */
  public boolean isRollingUp() {
    return longRollup > messages.lastSequence() || messages.isRemoving();
  }

  /**
   * Sets what tells how many of the {@link #settling} messages, the latest ones, are still there.
   */
  public void unapplied(LongSupplier count) {
    unapplied = count;
  }

  /** Notes a settled message that stays until the record of its removal is applied. */
  public void settling() {
    settled++;
  }

  public long settled() {
    return settled;
  }

  /**
   * Has the next publish wait for so many {@link #settled} messages. Later ones could starve it.
   */
  public void arrivedAfter(long count) {
    settledBefore = count;
  }

  /** Whether an acknowledgement that came before the publish has yet to remove its message. */
  boolean awaitSettled() {
    return messages.isSettling()
        || (settledBefore > 0 && settled - unapplied.getAsLong() < settledBefore);
  }

  /** Nothing that is in flight was stored. */
  void reset() {
    longRollup = 0;
    remover = 0;
    unwanted = 0;
  }

  /** Whether a publish has to wait because any message may be about to go. */
  boolean awaitAny() {
    if (unwanted != 0 && !messages.queries().mayContain(unwanted)) {
      unwanted = 0;
    }
    return changes.awaitRemovals()
        || unwanted != 0
        || remover > messages.lastSequence()
        || awaitSettled();
  }

  /** Whether a publish has to wait because a message may be about to go; false for 0. */
  boolean await(long sequence, StreamConfig config) {
    return sequence != 0 && (awaitAny() || mayBeDisplaced(sequence, config));
  }

  private boolean mayBeDisplaced(long sequence, StreamConfig config) {
    if (inFlight.count() == 0 || config.discard() != Discard.OLD) {
      return false;
    }
    long count = messages.count() + inFlight.count();
    long minOlder = Math.max(0, count - (inFlight.next() - sequence));
    long minOlderBytes =
        sequence > messages.lastSequence() ? messages.bytes() : minOlder * MIN_SIZE;
    return (config.maxMsgs() > 0 && count - minOlder > config.maxMsgs())
        || (config.maxBytes() > 0
            && messages.bytes() + inFlight.bytes() - minOlderBytes > config.maxBytes());
  }
}
