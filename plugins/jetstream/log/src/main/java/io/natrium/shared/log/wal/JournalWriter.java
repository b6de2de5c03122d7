package io.natrium.shared.log.wal;

import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.files.Reserve;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreDirectory;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.BatchHeader;
import io.natrium.shared.log.task.Lifecycle;
import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Appends batches to the journal and counts them. Owner: the thread of the log. */
public final class JournalWriter {

  /** Whether batches can be written. */
  public enum State implements Lifecycle<State> {
    WRITABLE,
    /** A write has failed or the disk has no room. Batches that free space are still tried. */
    DISK_FULL,
    /** What the disk holds is uncertain, so nothing more is written. */
    FAILED;

    @Override
    public boolean canBecome(State next) {
      return this != FAILED && next != this;
    }
  }

  private final StoreFiles files;
  private final Segments segments;
  private final BatchHeader header = new BatchHeader();
  private long number;
  private long last;
  private long durable;
  private long written;
  private @Nullable Segment current;
  private State state = State.WRITABLE;

  /** Why the journal cannot be used any more, or null. */
  private @Nullable IOException failure;

  public JournalWriter(StoreFiles files, Segments segments) {
    this.files = files;
    this.segments = segments;
  }

  /**
   * Goes on after a recovery.
   *
   * @param highest the highest number that a batch ever had
   * @param newLast number of the last batch that counts
   */
  public void begin(long secret, long highest, long newLast) {
    header.secret = secret;
    header.hasSpacedCopies = true;
    number = highest;
    last = newLast;
    durable = newLast;
  }

  /** Learns of the last batch that the replay has applied, which may have lost its header. */
  public void recovered(long batch) {
    last = Math.max(last, batch);
    durable = Math.max(durable, batch);
  }

  /** Number of the last batch. */
  public long last() {
    return last;
  }

  /** Number of the last batch on stable storage. */
  public long durable() {
    return durable;
  }

  void durable(long newDurable) {
    if (newDurable < durable || newDurable > last) {
      throw StoreError.violation("batch " + newDurable + " is out of order");
    }
    durable = newDurable;
  }

  /** Bytes that were appended since the start. */
  public long written() {
    return written;
  }

  /** The segment that batches go to, null if the next one begins another. */
  public @Nullable Segment current() {
    return current;
  }

  public State state() {
    return state;
  }

  public boolean hasFailed() {
    return state == State.FAILED;
  }

  public void diskFull() {
    state = state.to(State.DISK_FULL);
  }

  public void diskHasRoom() {
    state = state.to(State.WRITABLE);
  }

  /** Whether a batch waits for an fsync that can still succeed. */
  boolean needsFsync() {
    return durable != last && !hasFailed();
  }

  void fail(IOException cause) {
    if (!hasFailed()) {
      state = state.to(State.FAILED);
      failure = cause;
    }
  }

  /** See {@link StoreDirectory#allowAdoptedSegments}. */
  public void allowAdoptedSegments() throws IOException {
    try {
      files.directory().allowAdoptedSegments();
    } catch (IOException e) {
      if (!files.reserve().release(Reserve.Claim.CHECKPOINT)) {
        throw e;
      }
      files.directory().allowAdoptedSegments();
    }
  }

  /** Lets the next batch begin a segment. */
  public void roll() throws IOException {
    files.journal().roll();
    ended();
  }

  /** Says that the journal begins another segment by itself. */
  void ended() {
    current = null;
  }

  /**
   * Appends a group. On a full disk the reserve is given to groups without messages, since they are
   * what may free space. Messages wait until the reserve is whole again.
   *
   * @throws IOException if nothing of it counts
   */
  public void append(BatchGroup group, int flags) throws IOException {
    Reserve reserve = files.reserve();
    if (group.hasMessages() && !reserve.isWhole() && !reserve.take()) {
      throw new IOException("No space left on device");
    }
    try {
      tryAppend(group, flags);
    } catch (IOException e) {
      Reserve.Claim claim =
          (flags & BatchHeader.CHECKPOINT) != 0
              ? Reserve.Claim.CHECKPOINT
              : group.hasRemovals() ? Reserve.Claim.REMOVAL : Reserve.Claim.STATE;
      if (failure != null || group.hasMessages() || !reserve.release(claim)) {
        throw e;
      }
      tryAppend(group, flags);
    }
  }

  private void tryAppend(BatchGroup group, int flags) throws IOException {
    if (failure != null) {
      throw failure;
    }
    files.keys().save();
    List<Batch> batches = group.batches();
    long before = last;
    int done = 0;
    try {
      for (Batch batch : batches) {
        header.flags = flags | (done < batches.size() - 1 ? BatchHeader.PART : 0);
        header.number = ++number;
        header.previous = before;
        header.durable = durable;
        batch.seal(header);
        track(batch, files.journal().append(batch.buffer()));
        before = number;
        done++;
      }
    } catch (IOException e) {
      clear(batches.subList(0, done), e);
      throw e;
    }
    last = before;
  }

  private void track(Batch batch, long position) {
    int in = Journal.segment(position);
    if (current == null || current.number != in) {
      current = segments.create(false, in, header.previous);
      segments.order().add(current);
    }
    batch.isIn(current, Journal.offset(position));
    current.endAt(batch.offset() + batch.end(), header.number);
    written += batch.end();
  }

  /** Overwrites batches that do not count, so that no recovery takes them for others. */
  private void clear(List<Batch> batches, IOException cause) {
    try {
      for (Batch batch : batches) {
        Segment segment = batch.segment();
        segment.endAt(segment.size(), last); // or a scan would take the batch for lost
        long position = Journal.position(segment.number, batch.offset());
        files.journal().overwrite(position, ByteBuffer.allocate(batch.end()));
      }
    } catch (IOException e) {
      cause.addSuppressed(e);
      fail(cause);
    }
  }
}
