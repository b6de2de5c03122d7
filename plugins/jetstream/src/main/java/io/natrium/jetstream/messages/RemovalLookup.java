package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectSummary;
import org.jspecify.annotations.NullMarked;

/**
 * Looks up what the removal of a message needs: its entry and, if it is the last of its subject,
 * its predecessor there. It keeps the position of the latest search, so one chunk at a time has to
 * be resident. Owner: the shard.
 */
@NullMarked
final class RemovalLookup implements MessageIndex.Choice {

  private final MessageSearch search;
  private final SubjectIndex subjects;
  private final MessageIndex.Entry entry = new MessageIndex.Entry();

  /** The message whose predecessor is sought, 0 for none, and its subject. */
  private long of;

  private int subject;

  /** The predecessor is this sequence, or an earlier one while the search is pending. */
  private long position;

  private Lookup state = Lookup.ABSENT;

  RemovalLookup(MessageSearch search) {
    this.search = search;
    subjects = search.subjects();
  }

  /** If it is pending, the cursor says which entries it lacks. */
  Lookup prepare(long sequence, Cursor lacking) {
    Lookup result = of == sequence && state == Lookup.PENDING ? searchOn() : Lookup.FOUND;
    if (result != Lookup.PENDING) {
      result = search.index().get(sequence, entry);
    }
    if (result == Lookup.FOUND && needsPredecessor(entry)) {
      result = find(entry.subject, sequence);
    }
    lacking.at(entry.sequence);
    return result;
  }

  boolean needsPredecessor(MessageIndex.Entry message) {
    return subjects.count(message.subject) > 1
        && subjects.last(message.subject) == message.sequence;
  }

  /** The predecessor of a message that is prepared. */
  long predecessor(MessageIndex.Entry message) {
    if (find(message.subject, message.sequence) != Lookup.FOUND) {
      throw new IllegalStateException("The predecessor of " + message.sequence + " is " + state);
    }
    return position;
  }

  private Lookup find(int ofSubject, long sequence) {
    if (of != sequence) {
      of = sequence;
      subject = ofSubject;
      long known = subjects.beforeLast(subject);
      position = known == 0 ? sequence - 1 : known;
      state = known == 0 ? Lookup.PENDING : Lookup.FOUND;
    }
    return state == Lookup.PENDING ? searchOn() : state;
  }

  private Lookup searchOn() {
    state = search.index().previous(position + 1, subjects.first(subject), this, entry);
    position = entry.sequence;
    return state;
  }

  /** A message is gone. */
  void removed(long sequence) {
    if (sequence == of || sequence == position) {
      forget();
    }
  }

  void forget() {
    of = 0;
    state = Lookup.ABSENT;
  }

  @Override
  public boolean chooses(int other) {
    return other == subject;
  }

  @Override
  public boolean mayBeAmong(SubjectSummary summary) {
    return summary.mayHave(subject);
  }
}
