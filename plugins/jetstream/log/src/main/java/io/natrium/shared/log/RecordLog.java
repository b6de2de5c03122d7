package io.natrium.shared.log;

import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.ChunkSubjects;
import io.natrium.shared.log.chunk.Codec;
import io.natrium.shared.log.loss.LossReport;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The records of many streams in one order, in memory or in a journal. Owner: the thread of the
 * {@code Shard} that has it.
 *
 * <p>Records are added to the open batch and committed together. A record takes effect when its
 * batch is as durable as the log promises: then, and at recovery, the {@link Applier} gets every
 * record in order. That is the only way in which streams and consumers change. What is added
 * between two commits is stored as a whole or not at all.
 *
 * <p>A message is kept until it is {@linkplain #release released}. Every other record is kept until
 * the next {@linkplain Applier#checkpoint checkpoint}, where the state that it led to is written
 * anew. So nobody has to follow what becomes of records that are no messages.
 */
public interface RecordLog extends AutoCloseable {

  /** Puts records into effect. Called on the owner thread. May add records at any time. */
  interface Applier {

    /**
     * Takes what was in effect at the last checkpoint, before anything is applied: the state of
     * each stream and consumer in the order in which {@link #checkpoint} added it, then each
     * message that was not released, in the order of the log. There is nothing to decide: no limit
     * is enforced, and no message removes another.
     *
     * @param record borrowed for the call. Of a message the length of the payload is right, but its
     *     bytes may not be there
     */
    void restore(Record record, long position);

    /**
     * Says that the last checkpoint is restored, and the records since then follow.
     *
     * @param isWhole false if damage has taken states of the checkpoint
     */
    default void restored(boolean isWhole) {}

    /**
     * Takes a record. It is stored already, so a failure is an {@link ApplyError}. While the log
     * recovers, it gets the records since the last checkpoint again, and the payload of a message
     * may be missing as in {@link #restore}.
     *
     * @param record borrowed for the call
     * @param position where the log can read it again
     */
    void apply(Record record, long position);

    /** Ends a batch: acknowledgements of its records are sent now, with one flush. */
    void applied();

    /**
     * Says that the records that were added and not applied will not be applied in this run.
     *
     * @param lost true if the log cannot be used any more, as after a failed fsync; the next start
     *     may then find those records. False if none of them is stored and a later batch may
     *     succeed, as after a full disk
     */
    void rejected(IOException cause, boolean lost);

    /**
     * Says that a message has another position, because it was sealed or its chunk was rewritten.
     *
     * @param sequence of the message in its stream
     */
    void moved(long stream, long sequence, long from, long to);

    /**
     * Adds a record with the state of every stream, then of every consumer, as they are applied
     * now. Records that are added but not applied do not count: they follow the checkpoint. What is
     * added here is not applied again.
     */
    void checkpoint();

    /**
     * Says, while the log recovers, that damage has taken records between the last one and the
     * next. Messages that are missing there are lost and not removed.
     */
    void lost();

    /** Names, while the log recovers, a message of the last checkpoint that damage has taken. */
    default void lost(long stream, long sequence) {}

    /**
     * Says that the scrub has found damage. The messages there cannot be read.
     *
     * @param positions true for the damaged ones; borrowed for the call
     */
    default void damaged(LongPredicate positions) {}

    /** Says that the messages of a chunk have moved there, or are restored with their entries. */
    default void sealed(SealedChunk chunk) {}

    /** Whether the recovery may restore a chunk as a whole. Its index then stays on disk. */
    default boolean pagesOut(SealedChunk chunk) {
      return false;
    }

    /**
     * Takes the messages of a chunk that it {@link #pagesOut}, none of which has kept headers.
     *
     * @param subjects of the messages that are not released
     */
    default void restore(SealedChunk chunk, ChunkSubjects subjects) {
      throw new IllegalStateException("No chunk was to be paged out");
    }

    /**
     * Takes the live messages of an intact chunk, as {@link #restore(Record, long)} would take
     * each.
     *
     * @return false if it has taken none, and wants them one by one
     */
    default boolean restoreAll(SealedChunk chunk, ChunkIndex index) {
      return false;
    }

    /** How chunks are compressed from now on, for the streams that want it. */
    default Map<Long, Codec> codecs() {
      return Map.of();
    }

    /**
     * Chooses the messages whose headers and exact time {@link #restore} needs. Of another sealed
     * message it gets the time to 2^20 ns, and one line feed for its headers.
     *
     * @return a test that any thread may call
     */
    default Predicate<Message> keptHeaders() {
      return message -> true;
    }
  }

  /**
   * Gives the applier what is stored. The first call, before any other; returns when all is
   * applied.
   *
   * @throws IOException if a read fails; damage that the checksums prove is reported and skipped
   */
  void recover(Applier applier) throws IOException;

  /** What the streams have lost, once the log is recovered. Empty unless it has files. */
  default Optional<LossReport> losses() {
    return Optional.empty();
  }

  /**
   * Sets what gives the {@linkplain LastSequences last sequences} by stream, once the log is
   * recovered.
   */
  default void lastSequences(Supplier<Map<Long, Long>> source) {}

  /** The highest stream number that damage has left a trace of. New streams need higher ones. */
  default long reservedStreams() {
    return 0;
  }

  /** Copies a record into the open batch. */
  void add(Record record);

  /** True if nothing is in the open batch. */
  boolean isEmpty();

  /**
   * Bytes that were added and are not applied yet. They are on heap, so who adds has to wait while
   * there are many.
   */
  long waiting();

  /** True while writers should wait, because sealing or deletion has to free space first. */
  default boolean isThrottled() {
    return false;
  }

  /**
   * True while the disk is known to have no room for messages. A message that is added then is
   * rejected with all of its batch, also with the records that would free space.
   */
  default boolean isFull() {
    return false;
  }

  /** True while a stream must refuse messages for lack of disk space. */
  default boolean isFull(long stream) {
    return isFull();
  }

  /** Most bytes of records that a stream can store as a whole. */
  default long largestBatch(long stream) {
    return Long.MAX_VALUE;
  }

  /** Asks the file system whether the disk is nearly full. */
  default boolean isLowOnSpace() {
    return false;
  }

  /**
   * Stores the open batch. The applier is called before this returns, or later on the owner thread;
   * batches are applied in the order of their commits.
   */
  void commit();

  /**
   * Commits likewise, but may leave the fsync of a few records to the caller.
   *
   * @return null if there is nothing left to do
   */
  default DeferredFsync commitAndDefer() {
    commit();
    return null;
  }

  /**
   * Reads a message.
   *
   * @param position from {@link Applier#apply}, {@link Applier#restore} or the last move
   * @param into points at the record until the next read
   * @throws CorruptRecordException if it is damaged
   * @throws IOException if it cannot be read at the moment
   */
  void read(long position, Record into) throws IOException;

  /**
   * Prepares a read. Returns true if the next read of the position will not wait for a disk.
   * Otherwise a reader thread loads it, and whenLoaded then runs once on the owner thread, also if
   * the load has failed; the caller looks the message up again and asks again. After a failure it
   * returns true once, and that read throws without waiting.
   */
  default boolean load(long position, Runnable whenLoaded) {
    return true;
  }

  /** True if the next {@link #read} of a message is sure not to wait for a disk. */
  default boolean isCached(long position) {
    return false;
  }

  /**
   * Says that a message is gone, so that its space can be used. Only while a record is applied or
   * restored, so that a recovery comes to the same.
   */
  void release(long position);

  /**
   * Releases many messages, perhaps over several rounds, but before it writes a checkpoint or moves
   * a message.
   *
   * @param step calls {@link #release} for some of them, and returns whether more are left
   */
  default void releaseInSteps(BooleanSupplier step) {
    releaseNow(step);
  }

  /**
   * Goes on with the effect of a record likewise, and finishes it before a checkpoint. The applier
   * still knows the messages that are left, so they may move meanwhile.
   */
  default void applyInSteps(BooleanSupplier step) {
    releaseInSteps(step);
  }

  /** Runs all steps of a {@link #releaseInSteps} at once. */
  static void releaseNow(BooleanSupplier step) {
    boolean hasMore;
    do {
      hasMore = step.getAsBoolean();
    } while (hasMore);
  }

  /** Releases a message and overwrites its data soon. */
  void erase(long position);

  /** Overwrites soon what is left in the files of a message that was released earlier. */
  default void eraseCopies(long stream, long sequence) {}

  /**
   * Rids the files of all that a stream has released until now, and of its records that are no
   * messages. Then it runs a task. A start does not go on with it, so the caller asks again.
   */
  default void eraseRemnants(long stream, Runnable whenDone) {
    whenDone.run();
  }

  /** Whether it keeps damaged or quarantined files, which {@link #eraseRemnants} leaves alone. */
  default boolean keepsDamagedFiles() {
    return false;
  }

  /** Copies a message like {@link #read}, but the last record that was read stays valid. */
  default Record copy(long position) throws IOException {
    Record record = new Record();
    read(position, record);
    return record.with(record.message().copy());
  }

  /** Begins an empty run in the chunk of a message; empty if the message is not sealed. */
  default Optional<SealedRun> sealedRun(long position) {
    return Optional.empty();
  }

  /** Runs a task once all that is applied is on stable storage; never if that fails. */
  default void whenDurable(Runnable task) {
    task.run();
  }

  /**
   * Runs a task once a checkpoint of all that is applied is on stable storage, and has one written
   * soon. From then on a recovery needs nothing that only the earlier state referred to.
   */
  default void whenCheckpointed(Runnable task) {
    whenDurable(task);
  }

  /** Ends without storing or applying anything more, as a crash would. */
  default void abort() throws IOException {}

  /** Commits, waits until it is stored, and ends. Idempotent. */
  @Override
  void close() throws IOException;

  /** The number of the oldest load that somebody waits for, 0 if there is none. */
  default long oldestLoad() {
    return 0;
  }
}
