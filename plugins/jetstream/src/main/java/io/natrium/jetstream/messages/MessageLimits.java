package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.IndexPages;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.index.PagedOut;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.List;

/** Removes the oldest messages of a stream or a subject to keep a limit. Owner: the shard. */
public final class MessageLimits {

  private final StreamMessages messages;
  private final MessageSearch search;
  private final SubjectIndex subjects;
  private final Entry entry = new Entry();

  MessageLimits(StreamMessages messages, MessageSearch search) {
    this.messages = messages;
    this.search = search;
    subjects = search.subjects();
  }

  /** Removes the oldest messages while there is more than a limit that is positive. */
  public void keepWithin(long maxMessages, long maxBytes) {
    while (maxMessages > 0 && messages.count() > maxMessages
        || maxBytes > 0 && messages.bytes() > maxBytes) {
      messages.removeFirst();
    }
  }

  /** Removes the oldest messages of each subject, so that some are left. */
  public void keepOfEach(long max) {
    for (int subject = 0; subject < subjects.end(); subject++) {
      keep(subject, max);
    }
  }

  /** Removes the oldest messages of a subject, so that some are left, and counts them. */
  public long keep(int subject, long max) {
    return keep(subject, max, Long.MAX_VALUE);
  }

  /** Removes the oldest messages of a subject that are before a sequence, so that some are left. */
  long keep(int subject, long max, long before) {
    long gone = 0;
    while (subjects.has(subject) && subjects.count(subject) > max) {
      long oldest = search.first(subject);
      if (oldest >= before) {
        break;
      }
      messages.remove(oldest, false);
      gone++;
    }
    return gone;
  }

  /** Clients purge the keys that a wildcard stands for by a message on the subject with it. */
  public void rollUp(Message message, int subject) {
    if (Subjects.hasWildcard(message.buffer(), message.subjectOffset(), message.subjectLength())) {
      messages.purge(messages.choice(List.of(message.subject())), Long.MAX_VALUE, 1);
    } else {
      keep(subject, 1);
    }
  }

  /** What the oldest message of a subject counts for the limits, 0 if there is none. */
  public long oldestSize(int subject) {
    return subjects.has(subject) && messages.find(search.first(subject), entry) ? entry.size : 0;
  }

  /**
   * Whether the oldest message of a subject can be removed without the disk. If not, {@link
   * StoredMessages#loadIndex} loads what is missing.
   */
  public boolean isOldestResident(int subject) {
    IndexPages pages = messages.pages();
    pages.mayWait(false);
    try {
      return !subjects.has(subject) || pages.isResident(search.first(subject));
    } catch (PagedOut stopped) {
      subjects.first(subject, Math.max(subjects.first(subject), stopped.first()));
      return false;
    } finally {
      pages.mayWait(true);
    }
  }
}
