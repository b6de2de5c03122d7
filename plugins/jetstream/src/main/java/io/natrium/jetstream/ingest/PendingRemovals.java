package io.natrium.jetstream.ingest;

import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;

/**
 * Foresees whether what is in flight may remove a message, so that no guard or counter relies on a
 * message that is gone before the publish is stored. It errs towards "may". Owner: the shard.
 */
public final class PendingRemovals {

  /** No message counts fewer bytes for the limits. */
  private static final int MIN_SIZE = 16;

  private final StreamMessages messages;
  private final InFlight inFlight;
  private final PendingChanges changes;

  /** The last message whose headers remove messages of other subjects, or that nobody wants. */
  private long remover;

  /** The last unwanted message that stays until a record of its removal is applied. */
  private long unwanted;

  PendingRemovals(StreamMessages messages, InFlight inFlight, PendingChanges changes) {
    this.messages = messages;
    this.inFlight = inFlight;
    this.changes = changes;
  }

  /** Notes a message that has got its sequence, and has a rollup or schedule header. */
  void decided(long sequence, Message message, PublishHeaders headers, boolean isUnwanted) {
    boolean rollsUpOthers =
        headers.has(PublishHeader.ROLLUP)
            && (!headers.rollsUpSubject()
                || Subjects.hasWildcard(
                    message.buffer(), message.subjectOffset(), message.subjectLength()));
    if (isUnwanted || rollsUpOthers || headers.has(PublishHeader.SCHEDULE_NEXT)) {
      remover = sequence;
    }
  }

  /** Notes a message that was applied although nobody wants it, and whose removal is under way. */
  public void dropping(long sequence) {
    unwanted = sequence;
  }

  /** Nothing that is in flight was stored. */
  void reset() {
    remover = 0;
    unwanted = 0;
  }

  /** Whether a publish has to wait because any message may be about to go. */
  boolean awaitAny() {
    if (unwanted != 0 && !messages.queries().mayContain(unwanted)) {
      unwanted = 0;
    }
    return changes.awaitRemovals() || unwanted != 0 || remover > messages.lastSequence();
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
