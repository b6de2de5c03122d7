package io.natrium.jetstream.messages;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.index.SubjectListing;
import io.natrium.shared.log.Record;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one stream as its consumers see them. Only messages in effect are visible. Owner:
 * the stream's thread.
 */
public interface StoredMessages {

  /** In place of a sequence that is not known until a message is loaded. */
  long LOADING = -1;

  /** Chooses messages by subject. Made once for a consumer, cheap to ask. */
  interface Filter {

    /** True if a message with the subject of this record is chosen. */
    boolean matches(Record message);
  }

  /**
   * Makes a filter.
   *
   * @param subjects subjects with wildcards, none for all messages
   */
  Filter filter(List<String> subjects);

  /** Makes a filter likewise, also for messages that consumers are kept from. */
  default Filter choice(List<String> subjects) {
    return filter(subjects);
  }

  /** Sequence of the first message; one more than the last if there is none. */
  long firstSequence();

  /**
   * Sequence of the last message that was stored, whether it is there or not; 0 at the beginning.
   */
  long lastSequence();

  /** Sequence of the first chosen message from a sequence on; 0 if there is none. */
  long next(long from, Filter filter);

  /**
   * Searches like {@link #next}, but stops after about so many {@linkplain #searchSteps steps}.
   * Unless those are {@link Long#MAX_VALUE}, it also stops where it needs {@link #loadIndex}.
   *
   * @return if it has stopped, minus the sequence from which to go on
   */
  default long seek(long from, Filter filter, long maxSteps) {
    return next(from, filter);
  }

  /**
   * Loads the index entries for which the last search or count has stopped, if it has.
   *
   * @param whenLoaded see {@link #load}
   * @return true if there is nothing to wait for
   */
  default boolean loadIndex(Runnable whenLoaded) {
    return true;
  }

  /** The work of all searches so far. A step takes a few nanoseconds. */
  default long searchSteps() {
    return 0;
  }

  /** Sequence of the last chosen message; 0 if there is none. */
  default long last(Filter filter) {
    long[] lasts = lastPerSubject(firstSequence(), filter);
    return lasts.length == 0 ? 0 : lasts[lasts.length - 1];
  }

  /** How many subjects have messages. */
  int subjectCount();

  /** Whether a message is there. */
  boolean contains(long sequence);

  /** Number of chosen messages from a sequence on. */
  long count(long from, Filter filter);

  /**
   * Begins to count likewise. The count is finished unless that takes more than so many steps. A
   * purge makes it wrong.
   *
   * @return null if it has stopped for {@link #loadIndex}
   */
  default @Nullable MessageCount beginCount(long from, Filter filter, long maxSteps) {
    return MessageCount.of(count(from, filter));
  }

  /**
   * Sequence of the first message that is not older than a time in ns since 1970; 0 if none is.
   *
   * @throws ApiException if a message that decides it cannot be read at the moment
   */
  long firstSince(long time);

  /**
   * Like {@link #firstSince(long)}, but never waits for a disk.
   *
   * @param whenLoaded see {@link #load}
   * @return {@link #LOADING} if the caller has to ask again
   */
  default long firstSince(long time, Runnable whenLoaded) {
    return firstSince(time);
  }

  /**
   * Sequences of the last message of each subject that is chosen, ascending, from a sequence on.
   */
  long[] lastPerSubject(long from, Filter filter);

  /** A snapshot of the subjects that a filter subject chooses. */
  SubjectListing subjects(String filter);

  /**
   * Passes the sequences between the first and the last message that are gone, ascending: a million
   * at most, and fewer with a small heap.
   */
  void deleted(LongConsumer each);

  /**
   * Prepares a read. Call it before anything else is asked about the message.
   *
   * @param whenLoaded runs once on the owner thread if this returns false, also after a failure.
   *     The stream may have changed by then, so the caller starts over
   * @return true if the next read of the message will not wait for a disk, also if it is gone
   */
  default boolean load(long sequence, Runnable whenLoaded) {
    return true;
  }

  /**
   * Reads a message. Blocks unless it is {@linkplain #load loaded}.
   *
   * @param into points at it until the next read on this thread
   */
  ReadResult read(long sequence, Record into);

  /**
   * Reads a message for a request that has no way to wait for it.
   *
   * @return false if the message is deleted or lost
   * @throws ApiException if it cannot be read at the moment
   */
  default boolean readOrFail(long sequence, Record into) {
    ReadResult result = read(sequence, into);
    if (result == ReadResult.FAILED) {
      throw ReadResult.failure(sequence);
    }
    return result == ReadResult.FOUND;
  }

  /**
   * Looks up the subject of a message in the index, without I/O.
   *
   * @param into has only the subject and the sequence, until the next call
   * @return false if the stream does not have the message
   */
  boolean describe(long sequence, Record into);

  /** Whether {@link #describe} needs no index entries that are paged out. */
  default boolean isIndexResident(long sequence) {
    return true;
  }

  /**
   * Whether this is a damaged replica. A reader must not skip a message then, because the next
   * leader has it.
   */
  default boolean awaitsRepair() {
    return false;
  }

  /**
   * Says that no consumer needs a message any more. A stream with interest or work-queue retention
   * removes it: at once for its consumers, and in the log with the next batch, for which nothing
   * waits.
   */
  void settled(long sequence);
}
