package io.natrium.jetstream.ingest;

import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.spi.session.Message;

/**
 * Foresees which old messages a publish will remove. A record is applied at once, so their index
 * entries have to be in memory before the publish is taken. Owner: the shard.
 */
public final class Displaced {

  private Displaced() {}

  /**
   * Whether the entries are in memory. If not, the stream's {@code loadIndex} loads some.
   *
   * @param countAhead messages that take effect before this one, with {@code bytesAhead} bytes
   */
  public static boolean areResident(
      StreamMessages messages,
      long countAhead,
      long bytesAhead,
      StreamConfig config,
      Message publish,
      PublishHeaders headers) {
    IndexPages pages = messages.pages();
    if (!pages.hasPaged()) {
      return true;
    }
    long max = headers.has(PublishHeader.ROLLUP) ? 1 : config.maxMsgsPerSubject();
    SubjectIndex subjects = messages.subjects();
    int subject =
        max > 0
            ? subjects.find(publish.buffer(), publish.subjectOffset(), publish.subjectLength())
            : SubjectIndex.NONE;
    if (subject != SubjectIndex.NONE
        && subjects.count(subject) + subjects.flights(subject) >= max
        && !messages.limits().isOldestResident(subject)) {
      return false;
    }
    long bytes = messages.bytes() + bytesAhead + messages.size(publish);
    boolean isFull =
        config.maxMsgs() > 0 && messages.count() + countAhead >= config.maxMsgs()
            || config.maxBytes() > 0 && bytes > config.maxBytes();
    long first = messages.firstSequence();
    return !isFull
        || config.discard() != Discard.OLD
        || pages.isResident(first) && pages.isResident(first + countAhead + 1);
  }
}
