package io.natrium.shared.log.wal;

import io.natrium.shared.log.DeferredFsync;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.task.Alarm;
import io.natrium.shared.log.task.SlowStep;
import io.natrium.shared.log.task.Timers;
import io.natrium.shared.log.wal.Commit.State;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes, fsyncs and applies commits in order. While one waits for its fsync the next one gathers,
 * so the busier the disk is, the larger they are. A large one is written during that fsync, so that
 * the disk need not wait for its copy into the page cache.
 *
 * <p>One fsync runs at a time. A checkpoint or a change of the journal happens only when all that
 * is written is applied. Owner: the log's thread.
 */
public final class GroupCommit {

  /** Writes checkpoints between two commits. */
  public interface Checkpointer {
    boolean isDue();

    /** Appends a checkpoint, which the given records will follow. */
    void write(BatchGroup following);

    /** Whether one is about to be written. */
    boolean isImminent();

    /** Whether one is about to be written or waits for its fsync. */
    boolean isUnderWay();

    /** Learns that the current segment has ended without a checkpoint. */
    void rolled();
  }

  /** Follows the progress of commits, and must not commit. */
  public interface Listener {
    default void written() {}

    default void synced() {}

    default void applied() {}

    default void rejected() {}
  }

  /** Whether the caller of {@link #commitAndDefer} gets the fsync. */
  private enum Deferral {
    NONE,
    OFFERED,
    TAKEN
  }

  private record Waiter(long batch, Runnable task) {}

  private record JournalChange(JournalProvider provider, Runnable whenDone) {}

  /** The delay of the fsync for asynchronous records, where the settings give none. */
  private static final long ASYNC_MILLIS = 100;

  /** With more records in a commit, it pays to apply one commit during the fsync of the next. */
  private static final int MAX_DEFERRED = 128;

  /** From so many bytes, the copy takes long beside the system calls of one more commit. */
  private static final long LARGE = 256 << 10;

  private final StoreFiles files;
  private final JournalWriter writer;
  private final StoredBatches stored;
  private final Checkpointer checkpoints;
  private final Consumer<Batch> onAppended;
  private final Timers timers;
  private final long segmentSize;
  private final long largeBytes;
  private final long syncMillis;
  private final Fsyncs fsyncs;
  private final Alarm delayedFsync;
  private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
  private final ArrayDeque<Commit> inFlight = new ArrayDeque<>();
  private final ArrayDeque<Commit> spare = new ArrayDeque<>();
  private final BulkTraffic bulk = new BulkTraffic();
  private final Runnable requestOpen = this::requestOpen;

  private Listener listener = new Listener() {};
  private Commit open;
  private @Nullable Commit applying;
  private @Nullable JournalChange journalChange;
  private Deferral deferral = Deferral.NONE;

  /**
   * Begins with an empty group of records.
   *
   * @param syncMillis 0 if records take effect after their fsync, else the max delay of that fsync
   */
  public GroupCommit(
      StoreFiles files,
      JournalWriter writer,
      BatchGroup empty,
      StoredBatches stored,
      Checkpointer checkpoints,
      Consumer<Batch> onAppended,
      Timers timers,
      long segmentSize,
      long syncMillis) {
    this.files = files;
    this.writer = writer;
    this.stored = stored;
    this.checkpoints = checkpoints;
    this.onAppended = onAppended;
    this.timers = timers;
    this.segmentSize = segmentSize;
    largeBytes = Math.min(LARGE, segmentSize / 8);
    this.syncMillis = syncMillis;
    open = new Commit(empty);
    fsyncs = new Fsyncs(files, writer, timers, this::synced);
    delayedFsync = new Alarm(timers, fsyncs::request);
  }

  public void listen(Listener newListener) {
    listener = newListener;
  }

  /** Copies a record into the open commit, given also what the encoder has made of it. */
  public void add(Record record, Record encoded) {
    stored.added(open.records.add(record, encoded));
  }

  public boolean isEmpty() {
    return open.records.count() == 0;
  }

  /** Bytes that were added and are not applied yet. */
  public long waiting() {
    return stored.waiting();
  }

  /** Whether no commit is in flight or requested. */
  public boolean isIdle() {
    return inFlight.isEmpty() && !open.awaitsWrite();
  }

  /** Has the open commit stored. */
  public void commit() {
    timers.owner().run("commit", requestOpen);
  }

  /** Commits likewise, and returns the fsync if that is left to the caller. */
  public @Nullable DeferredFsync commitAndDefer() {
    boolean isSmall = open.records.count() <= MAX_DEFERRED && !isLarge(open);
    deferral = isSmall ? Deferral.OFFERED : Deferral.NONE;
    try {
      commit();
      return deferral == Deferral.TAKEN ? fsyncs : null;
    } finally {
      deferral = Deferral.NONE;
    }
  }

  private void requestOpen() {
    if (open.is(State.OPEN) && !isEmpty()) {
      open.become(State.REQUESTED);
    }
    advance();
  }

  /** Writes what is due, until a commit waits for the disk or nothing is left. */
  public void advance() {
    while (inFlight.isEmpty() && applying == null) {
      if (journalChange != null && !tryChange(journalChange)) {
        return;
      }
      if (checkpoints.isDue()) {
        writeCheckpoint();
      }
      if (!open.awaitsWrite()) {
        return;
      }
      Commit next = open;
      conclude(next, write());
    }
    if (applying == null && !fsyncs.isAppenderAway() && isLarge(open)) {
      writeEarly();
    }
  }

  /**
   * Writes the open commit behind those in flight. After a failure it gets another try behind their
   * fsync, since only then can it be rejected without them.
   */
  private void writeEarly() {
    Segment current = writer.current();
    if (open.is(State.REQUESTED)
        && needsFsync(open)
        && current != null
        && current.size() < segmentSize
        && !isInterrupted()
        && write() != null) {
      open.become(State.POSTPONED);
    }
  }

  private boolean isLarge(Commit commit) {
    return commit.records.bytes() >= largeBytes;
  }

  /** Whether something else is due that needs all commits to be applied. */
  private boolean isInterrupted() {
    return journalChange != null || checkpoints.isDue();
  }

  /** A bucket acts on the records of an archive, so no power loss may take them back. */
  private boolean needsFsync(Commit commit) {
    return (syncMillis == 0 || commit.records.hasArchives()) && !commit.records.isAsync();
  }

  private void writeCheckpoint() {
    SlowStep step = SlowStep.begin();
    timers.owner().run("write a checkpoint", () -> checkpoints.write(open.records));
    step.end("checkpoint");
    // A small commit shares the checkpoint's fsync, and a large one is written during it.
    if (!open.awaitsWrite() || syncMillis != 0 || isLarge(open)) {
      fsyncs.request();
    }
  }

  /** Writes the open commit, and begins its fsync if it needs one. Returns a failure, or null. */
  private @Nullable IOException write() {
    if (applying != null) {
      throw StoreError.violation("a commit is written while another one is applied");
    }
    Commit commit = open;
    SlowStep step = SlowStep.begin();
    try {
      append(commit.records, needsFsync(commit));
    } catch (IOException e) {
      return e;
    } finally {
      step.end("append");
    }
    open = spare.isEmpty() ? new Commit(commit.records.another()) : spare.pop();
    commit.records.batches().forEach(onAppended);
    listener.written();
    if (needsFsync(commit)) {
      beginFsync(commit);
    } else {
      commit.become(State.STORED);
    }
    return null;
  }

  private void append(BatchGroup records, boolean awaitsFsync) throws IOException {
    if (records.hasArchives()) {
      files
          .directory()
          .allow(records.hasLedgers() ? RecordType.ARCHIVE_LEDGER : RecordType.ARCHIVE);
    }
    // A checkpoint begins a segment itself, so one that began just before would stay tiny.
    long maxSize = segmentSize + (checkpoints.isImminent() ? segmentSize / 4 : 0);
    Segment current = writer.current();
    if (current != null && current.size() >= maxSize) {
      writer.roll();
      checkpoints.rolled();
    }
    boolean isBulk = awaitsFsync && bulk.add(records.bytes(), records.count());
    files.journal().allowWriteBehind(isBulk);
    writer.append(records, 0);
  }

  private void beginFsync(Commit commit) {
    commit.become(State.SYNCING);
    commit.lastBatch = writer.last();
    inFlight.add(commit);
    if (fsyncs.claim()) {
      if (deferral == Deferral.OFFERED) {
        deferral = Deferral.TAKEN;
      } else {
        fsyncs.start();
      }
    }
  }

  /** Tells the applier the outcome of a write, unless that depends on an fsync. */
  private void conclude(Commit commit, @Nullable IOException failure) {
    if (failure != null) {
      reject(failure);
    } else if (commit.is(State.STORED)) {
      delayedFsync.after(syncMillis > 0 ? syncMillis : ASYNC_MILLIS);
      apply(commit);
    }
  }

  private void synced(Optional<IOException> failure) {
    if (failure.isPresent()) {
      reject(failure.get());
      return;
    }
    while (!waiters.isEmpty() && waiters.element().batch() <= writer.durable()) {
      timers.callBack(waiters.remove().task());
    }
    listener.synced();
    if (isDurable(inFlight.peekFirst())) {
      applyDurable();
    }
    fsyncs.startDue();
    advance();
  }

  private boolean isDurable(@Nullable Commit commit) {
    return commit != null && commit.lastBatch <= writer.durable();
  }

  /** Begins the next fsync first, so that the disk works while the durable commits are applied. */
  private void applyDurable() {
    if (!isDurable(inFlight.peekLast())) {
      writeEarly();
      fsyncs.startDue();
      applyEachDurable();
    } else if (open.awaitsWrite() && !isInterrupted()) {
      Commit next = open;
      IOException failure = write();
      applyEachDurable();
      conclude(next, failure);
    } else {
      applyEachDurable();
    }
  }

  private void applyEachDurable() {
    while (isDurable(inFlight.peekFirst())) {
      Commit durable = inFlight.remove();
      durable.become(State.STORED);
      apply(durable);
    }
  }

  private void apply(Commit commit) {
    if (!commit.is(State.STORED) || applying != null) {
      throw StoreError.violation("a commit is applied too early");
    }
    applying = commit;
    stored.apply(commit.records);
    applying = null;
    commit.become(State.APPLIED);
    commit.records.clear();
    commit.become(State.OPEN);
    spare.push(commit);
    listener.applied();
  }

  /** Drops all that was added and not applied, since later records may rely on the failed ones. */
  private void reject(IOException cause) {
    if (!inFlight.isEmpty() && !writer.hasFailed()) {
      throw StoreError.violation("a written commit is rejected, but the log goes on");
    }
    inFlight.forEach(commit -> commit.become(State.REJECTED));
    inFlight.clear();
    open.become(State.REJECTED);
    open.records.clear();
    open = new Commit(open.records);
    files.keys().forgetUnsaved();
    listener.rejected();
    if (checkpoints.isUnderWay() && !writer.hasFailed()) {
      fsyncs.request(); // the checkpoint was to share the commit's fsync
    }
    stored.reject(cause, writer.hasFailed());
  }

  /** Runs a task once all that is written is on stable storage; never if that fails. */
  public void whenDurable(Runnable task) {
    if (writer.durable() >= writer.last()) {
      timers.callBack(task);
    } else if (!writer.hasFailed()) {
      waiters.add(new Waiter(writer.last(), task));
      fsyncs.request();
    }
  }

  /** Goes on with another kind of journal soon. Nobody else may write the files until then. */
  public void changeJournal(JournalProvider provider, Runnable whenDone) {
    journalChange = new JournalChange(provider, whenDone);
    timers.soon(this::advance);
  }

  /** False if an fsync has to end first. */
  private boolean tryChange(JournalChange change) {
    if (awaitsFsync()) {
      return false;
    }
    try {
      files.use(change.provider());
    } catch (IOException e) {
      writer.fail(e);
    }
    writer.ended();
    checkpoints.rolled();
    journalChange = null;
    change.whenDone().run();
    return true;
  }

  /** Starts an fsync if one is needed and none runs; returns whether one runs. */
  private boolean awaitsFsync() {
    if (!fsyncs.isRunning() && writer.needsFsync()) {
      fsyncs.request();
    }
    return fsyncs.isRunning();
  }

  /** Commits, and blocks until all is durable and applied, or rejected. */
  public void drain() throws InterruptedException {
    timers.owner().check();
    requestOpen();
    while (awaitsFsync()) {
      fsyncs.join();
    }
  }
}
