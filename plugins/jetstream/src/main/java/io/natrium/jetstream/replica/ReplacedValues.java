package io.natrium.jetstream.replica;

import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.messages.Ranges;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import org.jspecify.annotations.NullMarked;

/**
 * Removes the values of a bucket that the messages of one piece have replaced. If they stayed until
 * the manifest, a replica that lags would hold the bucket twice, and then remove millions of
 * messages in one step. Owner: the shard.
 */
@NullMarked
final class ReplacedValues {

  private final StreamMessages messages;
  private final long maxPerSubject;
  private final Ranges erased;
  private final MessageIndex.Entry entry = new MessageIndex.Entry();

  /** Goes by the leader's state at the beginning of the piece. */
  ReplacedValues(StreamMessages messages, StreamState leader) {
    this.messages = messages;
    maxPerSubject = Standby.maxPerSubjectOfCopy(leader.config());
    erased = leader.erased();
  }

  /** Takes a message that was added behind all others. */
  void removeFor(Record added) {
    if (maxPerSubject <= 0) {
      return;
    }
    SubjectIndex subjects = messages.subjects();
    Message message = added.message();
    int subject = subjects.find(message.buffer(), message.subjectOffset(), message.subjectLength());
    MessageIndex index = messages.pages().index();
    long from = 0;
    while (subjects.count(subject) > maxPerSubject) {
      from = Math.max(from, subjects.first(subject));
      Lookup oldest = index.next(from, added.sequence() - 1, subject, entry);
      if (oldest == Lookup.ABSENT) {
        return; // it has come with this piece to fill a gap, and is not in the index yet
      }
      from = entry.sequence;
      if (oldest == Lookup.PENDING) {
        messages.blocking().pageIn(from);
      } else {
        messages.remove(from, erased.contains(from));
      }
    }
  }
}
