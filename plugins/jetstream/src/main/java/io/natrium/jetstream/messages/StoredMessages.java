package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.SubjectListing;
import io.natrium.jetstream.index.Waiter;
import io.natrium.shared.log.Record;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The messages of one stream as readers see them. Only messages in effect are visible.
 *
 * <p>Nothing here waits for a disk. A method with a {@link Waiter} may be pending; the waiter is
 * then resumed once, and repeats the call. The kind of waiter says what a read error does. Owner:
 * the shard.
 */
@NullMarked
public interface StoredMessages {

  /** The ns to which the index has the times of messages: a little more than a millisecond. */
  long TIME_RESOLUTION = 1L << MessageIndex.TIME_SHIFT;

  /** Chooses messages by subject. Made once for a consumer, cheap to ask. */
  interface Filter {

    /** True if a message with the subject of this record is chosen. */
    boolean matches(Record message);
  }

  /**
   * Makes a filter for a consumer.
   *
   * @param subjects subjects with wildcards, none for all messages
   */
  Filter consumerFilter(List<String> subjects);

  /** Makes a filter that also chooses messages that consumers are kept from. */
  Filter filter(List<String> subjects);

  /** Sequence of the first message; one more than the last if there is none. */
  long firstSequence();

  /**
   * Sequence of the last message that was stored, whether it is there or not; 0 at the beginning.
   */
  long lastSequence();

  /** Whether a sequence between those two has no message. */
  boolean hasGaps();

  /** False if a message is known to be gone. Begins no load. */
  boolean mayContain(long sequence);

  /** Whether a message is there. */
  Lookup contains(long sequence, Waiter waiter);

  /**
   * Moves a cursor to the first chosen message from its position on, whose index entry is then
   * resident. It is pending after about so many {@linkplain #searchSteps steps}.
   */
  Lookup seek(Cursor cursor, Filter filter, long maxSteps, Waiter waiter);

  /** Like {@link #seek}, but begins no load. What it finds may be paged out. */
  Lookup peek(Cursor cursor, Filter filter, long maxSteps);

  /** Whether the index entry of a sequence may be only on disk or in an archive. */
  boolean isPagedOut(long sequence);

  /**
   * When the first message from a sequence on was stored, as a time of the shard, to a millisecond.
   * If it is paged out, the time of the first message of its chunk; {@link Long#MAX_VALUE} if there
   * is none. Begins no load.
   */
  long earliestTime(long sequence);

  /** How many messages there are. */
  long size();

  /** Their bytes, as the limits count them. */
  long bytes();

  /** Lets a reader go on in a later round, and returns {@link Lookup#PENDING}. */
  Lookup defer(Waiter waiter);

  /** The work of all searches so far. A step takes a few nanoseconds. */
  long searchSteps();

  /** Where the readers of the stream take turns. */
  ReadQueue readers();

  /** Begins to look for the last chosen message. */
  Query<Long> findLast(Filter filter);

  /** Finds its sequence in one piece; 0 if there is none. */
  long last(Filter filter);

  /** Whether a pass over the subjects of a filter is short enough to run in one piece. */
  boolean isNarrow(Filter filter);

  /** How many subjects have messages. */
  int subjectCount();

  /** Begins to count the chosen messages from a sequence on. */
  MessageCount count(long from, Filter filter);

  /**
   * Begins to look for the first message that is not older than a time in ns since 1970. If it is
   * absent, the result is the next sequence of the stream.
   */
  Query<Long> firstSince(long time);

  /** Likewise, but behind all messages with an earlier date, also where the dates step back. */
  Query<Long> firstBehind(long date);

  /** The time of the shard at which a message with a date was stored. */
  long storedAt(long sequence, long date);

  /**
   * Begins to look for the last message of each chosen subject, within some sequences, ascending.
   */
  Query<long[]> lastPerSubject(long from, long to, Filter filter);

  /** Finds the same in one piece, which takes as long as the filter has subjects. */
  long[] lastPerSubjectAtOnce(long from, long to, Filter filter);

  /** Passes the sequence and subject of the last message of each subject, borrowed for the call. */
  void describeLasts(Consumer<Record> each);

  /** A snapshot of the subjects that a filter subject chooses. */
  SubjectListing subjects(String filter);

  /** Begins to list at most so many deleted sequences between the first and the last message. */
  Query<long[]> deleted(int max);

  /**
   * Reads a message. It reports an error as {@link ReadResult#FAILED} to either kind of waiter.
   *
   * @param into points at it until the next read on this thread
   */
  ReadResult read(long sequence, Record into, Waiter waiter);

  /** What reads messages by their positions, and tells of their removal. */
  MessageReader reader();

  /**
   * Looks up the subject of a message in the index. Begins no load if that is pending.
   *
   * @param into has only the subject and the sequence, until the next call
   */
  Lookup describe(long sequence, Record into);

  /**
   * Whether this is a damaged replica. A reader must not skip a message then, because the next
   * leader has it.
   */
  boolean awaitsRepair();

  /** Loads what the removal of a message needs. It need not notice that the message is absent. */
  Lookup prepareRemoval(long sequence, Waiter waiter);

  /**
   * Says that no consumer needs a message any more, after {@link #prepareRemoval}. A stream with
   * interest or work-queue retention removes it: at once for its consumers, and in the log with the
   * next batch, for which nothing waits.
   */
  void settled(long sequence);
}
