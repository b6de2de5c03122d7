package io.natrium.jetstream.ingest;

import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.spi.session.Message;
import org.jspecify.annotations.NullMarked;

/**
 * Loads the index entries of the old messages that a publish will remove, so that applying its
 * record does not wait. It keeps its position, so its loads end even if they evict each other.
 * Owner: the shard.
 */
@NullMarked
public final class Displaced {

  private enum Step {
    OLDEST_OF_SUBJECT,
    FIRST,
    BEHIND_IN_FLIGHT,
    DONE
  }

  private final StreamMessages messages;
  private final MessageIndex.Entry entry = new MessageIndex.Entry();
  private Step step = Step.OLDEST_OF_SUBJECT;

  public Displaced(StreamMessages messages) {
    this.messages = messages;
  }

  /** Begins with another publish. */
  public void restart() {
    step = Step.OLDEST_OF_SUBJECT;
  }

  /**
   * Goes on.
   *
   * @param countAhead messages that take effect before this one, with {@code bytesAhead} bytes
   */
  public Lookup load(
      long countAhead,
      long bytesAhead,
      StreamConfig config,
      Message publish,
      PublishHeaders headers,
      Waiter waiter) {
    if (!messages.pages().hasPaged()) {
      return Lookup.FOUND;
    }
    if (step == Step.OLDEST_OF_SUBJECT) {
      long max = headers.has(PublishHeader.ROLLUP) ? 1 : config.maxMsgsPerSubject();
      if (max > 0 && loadOldest(publish, max, waiter) == Lookup.PENDING) {
        return Lookup.PENDING;
      }
      long bytes = messages.bytes() + bytesAhead + messages.size(publish);
      boolean isFull =
          (config.maxMsgs() > 0 && messages.count() + countAhead >= config.maxMsgs())
              || (config.maxBytes() > 0 && bytes > config.maxBytes());
      step = isFull && config.discard() == Discard.OLD ? Step.FIRST : Step.DONE;
    }
    while (step != Step.DONE) {
      long sequence = messages.firstSequence() + (step == Step.FIRST ? 0 : countAhead + 1);
      if (messages.pages().isPagedOut(sequence)) {
        return messages.pages().await(sequence, waiter);
      }
      step = step == Step.FIRST ? Step.BEHIND_IN_FLIGHT : Step.DONE;
    }
    return Lookup.FOUND;
  }

  private Lookup loadOldest(Message publish, long max, Waiter waiter) {
    SubjectIndex subjects = messages.subjects();
    int subject = subjects.find(publish.buffer(), publish.subjectOffset(), publish.subjectLength());
    return subject != SubjectIndex.NONE
            && (long) subjects.count(subject) + subjects.flights(subject) >= max
        ? messages.queries().oldest(subject, entry, waiter)
        : Lookup.ABSENT;
  }
}
