package io.natrium.shared.log.engine;

import io.natrium.shared.log.DeferredFsync;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.SealedRun;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.files.BlockCache;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreDirectory;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.format.RecordEncoder;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.journal.ChunkJournals;
import io.natrium.shared.log.read.ChunkIndexes;
import io.natrium.shared.log.read.Loads;
import io.natrium.shared.log.read.RecordReads;
import io.natrium.shared.log.read.SegmentReads;
import io.natrium.shared.log.task.Timers;
import io.natrium.shared.log.wal.Batch;
import io.natrium.shared.log.wal.BatchGroup;
import io.natrium.shared.log.wal.BatchPool;
import io.natrium.shared.log.wal.Fsyncs;
import io.natrium.shared.log.wal.JournalWriter;
import io.natrium.shared.log.wal.Recovery;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in a write-ahead log of bounded size, from which messages that last are sealed into
 * chunks. While a thread forces a batch, the next one gathers; so the busier the disk is, the
 * larger are the batches.
 *
 * <p>Owner: the thread that runs the tasks of {@code owner}.
 */
public final class JournalLog implements RecordLog {

  /**
   * How a log keeps its records.
   *
   * @param segmentSize bytes after which a segment is full
   * @param syncMillis 0 if records take effect once they are on stable storage; else they do once
   *     they are written, and are forced after this time at the latest: a killed process loses
   *     nothing then, but a power loss may take what was acknowledged
   * @param scrubMillis the time within which every segment is read to find damage, 0 for never
   * @param encryption of all records
   * @param keptSegments a segment is sealed once so many newer ones are full
   */
  public record Settings(
      long segmentSize,
      long syncMillis,
      long scrubMillis,
      Encryption encryption,
      int keptSegments) {

    /** With the shortest log. */
    public Settings(long segmentSize, long syncMillis, long scrubMillis, Encryption encryption) {
      this(segmentSize, syncMillis, scrubMillis, encryption, 1);
    }

    /** Without scrub and encryption. */
    public Settings(long segmentSize, long syncMillis) {
      this(segmentSize, syncMillis, 0, Encryption.NONE);
    }

    /** Stable storage before anything takes effect. */
    public static Settings durable() {
      return new Settings(16 << 20, 0);
    }
  }

  /**
   * What a log takes from its surroundings.
   *
   * @param chunks opens the folder of the chunk files; it must keep nothing between two appends
   * @param readers threads that load blocks
   * @param cacheSize max bytes of blocks in memory
   * @param heap bytes of heap that the server may use, from which buffers are sized
   * @param clock monotonic nanoseconds
   * @param seed chooses the first file to scrub
   */
  public record Resources(
      JournalProvider chunks,
      DiskBudget budget,
      Executor readers,
      long cacheSize,
      long heap,
      LongSupplier clock,
      long seed) {

    /** With the system's clock and a random seed. */
    public Resources(
        JournalProvider chunks, DiskBudget budget, Executor readers, long cacheSize, long heap) {
      this(
          chunks,
          budget,
          readers,
          cacheSize,
          heap,
          System::nanoTime,
          ThreadLocalRandom.current().nextLong());
    }

    /** Plain files without a limit, and a small cache. */
    public Resources(Executor readers) {
      this(new ChunkJournals(), new DiskBudget(() -> -1), readers, 1 << 20, 256 << 20);
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  /** When records are forced that took effect before, where the settings do not say. */
  private static final long ASYNC_MILLIS = 100;

  /** With more records in a batch, the next ones are likely to come during its fsync. */
  private static final int MAX_DEFERRED = 8;

  private final Settings settings;
  private final Resources resources;
  private final Timers timers;
  private final StoreFiles files;
  private final Segments segments = new Segments();
  private final Chunks chunks;
  private final JournalWriter writer;
  private final BatchPool pool;
  private final Fsyncs fsync;
  private final Runnable commitOpen = this::commitOpen;

  private final RecordEncoder encoder;

  private Applier applier;
  private Maintenance maintenance;
  private Checkpoints checkpoints;
  private SegmentReads segmentReads;
  private RecordReads reads;
  private StoredBatches stored;

  /** What was added since the last batch was written. */
  private BatchGroup open;

  /** What takes effect when it is on stable storage, null if there is nothing. */
  private BatchGroup flight;

  /** Number of the last batch in it. */
  private long flightEnd;

  private boolean isWanted;
  private boolean isApplying;
  private IOException rejection;
  private boolean mayDefer;
  private boolean isDeferred;
  private boolean isForcing;
  private long forcing;
  private boolean isForceWanted;
  private boolean isForceScheduled;

  /** The kind of journal to go on with, null for the present one. */
  private JournalProvider successor;

  private CompletableFuture<Void> succeeded;
  private boolean isRecovered;
  private boolean hasArchives;

  /**
   * Opens the store of a directory.
   *
   * @param owner runs tasks on the thread that uses the log; until it is closed, and later without
   *     effect
   * @param workers threads that the log may block; with two of them, tidying holds up no commit
   * @throws IOException if the directory is in use, cannot be written, or has another key
   */
  public JournalLog(
      Path path,
      JournalProvider provider,
      Settings settings,
      Executor owner,
      ScheduledExecutorService workers)
      throws IOException {
    this(path, provider, settings, new Resources(workers), owner, workers);
  }

  /** Opens a store likewise, with resources that it may share with others. */
  public JournalLog(
      Path path,
      JournalProvider provider,
      Settings settings,
      Resources resources,
      Executor owner,
      ScheduledExecutorService workers)
      throws IOException {
    this.settings = settings;
    this.resources = resources;
    timers = new Timers(owner, workers, resources.clock());
    pool = BatchPool.forHeap(resources.heap());
    files =
        new StoreFiles(
            path, provider, resources.chunks(), settings.segmentSize(), settings.encryption());
    fsync = new Fsyncs(files, timers, this::forced);
    chunks = new Chunks(files.keys());
    encoder = new RecordEncoder(files.keys());
    writer = new JournalWriter(files, segments);
  }

  @Override
  public void recover(Applier receiver) throws IOException {
    applier = receiver;
    maintenance =
        new Maintenance(
            settings, resources, files, segments, chunks, writer, applier, timers, new Writes());
    checkpoints = maintenance.checkpoints();
    stored = new StoredBatches(applier, maintenance.shredding());
    StoreRewrite.encrypt(files, settings, resources.heap(), applier.keptHeaders());
    Recovery recovery = new Recovery(files, segments, chunks);
    recovery.find();
    long secret = recovery.secret() == 0 ? StoreDirectory.newSecret() : recovery.secret();
    files.directory().keepSecret(secret);
    files.directory().keep(settings.encryption());
    open = new BatchGroup(pool, RecordFormat.key(secret));
    BlockCache cache = new BlockCache(resources.cacheSize());
    Loads loads = new Loads(timers, resources.readers(), resources.cacheSize());
    segmentReads = new SegmentReads(files, segments, cache, loads, secret);
    reads = new RecordReads(files, segmentReads, chunks, cache, loads);
    ChunkIndexes indexes =
        new ChunkIndexes(files, chunks, cache, loads, applier.keptHeaders(), checkpoints::ask);
    writer.begin(secret, recovery.highest(), recovery.last());
    new Replay(files, chunks, indexes, this, applier, maintenance.shredding())
        .run(recovery, segments);
    if (files.keys().isRotated()) {
      LOG.info("The store has its new key; prev_key is not needed any more");
    }
    isRecovered = true;
    recovery.erasures().forEach(maintenance.housekeeping()::erase);
    maintenance.begin(
        resources.budget(), segmentReads, secret, chunk -> applier.sealed(indexes.lend(chunk)));
  }

  private final class Writes implements Maintenance.Writes {
    @Override
    public void proceed() {
      proceedIfIdle();
    }

    @Override
    public boolean isIdle() {
      return flight == null && !isWanted;
    }

    @Override
    public boolean trim() {
      return pool.trim();
    }
  }

  /**
   * Goes on with another kind of journal, at the next moment at which nothing is written. The store
   * keeps its segments.
   *
   * @return completes when nothing uses the former kind any more
   */
  public CompletionStage<Void> use(JournalProvider provider) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    maintenance
        .housekeeping()
        .pause(
            () -> {
              successor = provider;
              succeeded = done;
              timers.soon(this::proceedIfIdle);
            });
    return done;
  }

  /** Changes the journals; false if a force has to end first. */
  private boolean changeJournals() {
    if (isForcing) {
      return false;
    }
    if (writer.durable() != writer.last() && writer.failure() == null) {
      force();
      return false;
    }
    try {
      files.use(successor);
    } catch (IOException e) {
      writer.fail(e);
    }
    writer.ended();
    successor = null;
    maintenance.housekeeping().resume();
    succeeded.complete(null);
    return true;
  }

  @Override
  public void add(Record record) {
    try {
      if (checkpoints.state() != null) {
        checkpoints.state().add(encoder.encode(record));
      } else {
        stored.added(open.add(record, encoder.encode(record)));
        hasArchives |= record.type() == RecordType.ARCHIVE;
      }
    } catch (RuntimeException | Error e) {
      throw timers.owner().stop("add a record", e);
    }
  }

  @Override
  public boolean isEmpty() {
    return open.count() == 0;
  }

  @Override
  public long waiting() {
    return stored.waiting();
  }

  @Override
  public boolean isThrottled() {
    return maintenance.isThrottled();
  }

  @Override
  public void commit() {
    timers.owner().run("commit", commitOpen);
  }

  private void commitOpen() {
    isWanted = open.count() > 0;
    proceedIfIdle();
  }

  @Override
  public DeferredFsync commitAndDefer() {
    mayDefer = open.hasMessages() && open.count() <= MAX_DEFERRED;
    isDeferred = false;
    try {
      commit();
    } finally {
      mayDefer = false;
    }
    return isDeferred ? fsync : null;
  }

  private void proceedIfIdle() {
    if (flight == null && !isApplying) {
      proceed();
    }
  }

  /** Stores and applies until a batch waits for the disk or nothing is to be stored. */
  private void proceed() {
    while (flight == null) {
      if (successor != null && !changeJournals()) {
        return;
      }
      if (checkpoints.isDue()) {
        writeCheckpoint();
      }
      if (!isWanted) {
        return;
      }
      BatchGroup written = write();
      if (written == null) {
        reject();
      } else if (isAsync(written)) {
        forceLater();
        apply(written);
      } else {
        fly(written);
      }
    }
  }

  private boolean isAsync(BatchGroup written) {
    return settings.syncMillis() > 0 || written.isAsync();
  }

  /** Writes what is open; null if that fails, with the reason in {@link #rejection}. */
  private BatchGroup write() {
    isWanted = false;
    try {
      if (hasArchives) {
        files.directory().allowArchives();
      }
      if (writer.current() != null && writer.current().size >= settings.segmentSize()) {
        writer.roll();
        checkpoints.garbageChanged();
      }
      writer.append(open, 0);
    } catch (IOException e) {
      rejection = e;
      return null;
    }
    BatchGroup written = open;
    open = written.another();
    for (Batch batch : written.batches()) {
      segmentReads.appended(batch.segment(), batch.offset(), batch.bytes(), batch.end());
    }
    maintenance.written();
    return written;
  }

  private void writeCheckpoint() {
    timers.owner().run("write a checkpoint", () -> checkpoints.write(open));
    if (!isWanted || settings.syncMillis() != 0) {
      force();
    }
  }

  private void fly(BatchGroup written) {
    flight = written;
    flightEnd = writer.last();
    if (beginForce()) {
      isDeferred = mayDefer;
      if (!isDeferred) {
        fsync.start();
      }
    }
  }

  /** Forces what is written, after the force that runs. */
  private void force() {
    if (beginForce()) {
      fsync.start();
    }
  }

  /** False if a force runs already. */
  private boolean beginForce() {
    isForceWanted = isForcing;
    if (isForcing) {
      return false;
    }
    isForcing = true;
    forcing = writer.last();
    return true;
  }

  private void forceLater() {
    if (!isForceScheduled) {
      isForceScheduled = true;
      timers.later(
          settings.syncMillis() > 0 ? settings.syncMillis() : ASYNC_MILLIS,
          () -> {
            isForceScheduled = false;
            force();
          });
    }
  }

  private void forced(Optional<IOException> result) {
    isForcing = false;
    if (result.isPresent()) {
      writer.fail(result.get());
      rejection = result.get();
      flight = null;
      reject();
      return;
    }
    writer.durable(forcing);
    maintenance.synced();
    if (flight != null && forcing >= flightEnd) {
      land();
    }
    if (isForceWanted && !isForcing) {
      force();
    }
    proceed();
  }

  /** Applies the batches that are on stable storage. The next ones are written first. */
  private void land() {
    BatchGroup durable = flight;
    flight = null;
    BatchGroup next = null;
    if (isWanted && successor == null && !checkpoints.isDue()) {
      next = write();
      if (next != null && !isAsync(next)) {
        fly(next);
        next = null;
      }
    }
    apply(durable);
    if (next != null) {
      forceLater();
      apply(next);
    }
    if (rejection != null) {
      reject();
    }
  }

  private void apply(BatchGroup group) {
    isApplying = true;
    stored.apply(group);
    isApplying = false;
    group.clear();
    maintenance.shredLater();
  }

  /** Drops all that was added and not applied. */
  private void reject() {
    IOException cause = rejection;
    rejection = null;
    open.clear();
    files.keys().forgetUnsaved();
    stored.rejected();
    isWanted = false;
    maintenance.noteFull();
    if (checkpoints.isUnderWay() && writer.failure() == null) {
      force(); // the checkpoint was to go with the batch
    }
    applier.rejected(cause, writer.failure() != null);
  }

  @Override
  public boolean isFull() {
    return maintenance.isFull();
  }

  @Override
  public boolean isLowOnSpace() {
    return isFull() || files.reserve().isLowOnSpace();
  }

  @Override
  public void read(long position, Record into) throws IOException {
    reads.read(position, into);
  }

  @Override
  public boolean load(long position, Runnable whenLoaded) {
    return reads.load(position, whenLoaded);
  }

  @Override
  public boolean isCached(long position) {
    return reads.isCached(position);
  }

  @Override
  public long oldestLoad() {
    return reads.oldestLoad();
  }

  @Override
  public void release(long position) {
    if (Position.isInChunk(position)) {
      chunks.release(position);
    } else if (segments.release(position)) {
      checkpoints.garbageChanged();
    }
  }

  @Override
  public void erase(long position) {
    release(position);
    maintenance.erase(position);
  }

  @Override
  public void eraseCopies(long stream, long sequence) {
    maintenance.eraseCopies(stream, sequence);
  }

  @Override
  public byte[] copyPayload(long position) throws IOException {
    return reads.copyPayload(position);
  }

  @Override
  public Optional<SealedRun> sealedRun(long position) {
    return reads.sealedRun(position);
  }

  @Override
  public void whenDurable(Runnable task) {
    if (maintenance.whenDurable(task)) {
      force();
    }
  }

  @Override
  public void whenCheckpointed(Runnable task) {
    checkpoints.afterNext(() -> timers.callBack(task));
    maintenance.shredLater();
  }

  @Override
  public void abort() throws IOException {
    if (isRecovered) {
      isRecovered = false;
      maintenance.close();
    }
    close();
  }

  @Override
  public void close() throws IOException {
    if (timers.isClosed()) {
      return;
    }
    boolean isInterrupted = Thread.interrupted(); // it would close the files
    try (files) {
      if (isRecovered) { // else a checkpoint would keep half of the state
        maintenance.close();
        timers.owner().check();
        commitOpen();
        while (isForcing || writer.durable() != writer.last() && writer.failure() == null) {
          if (!isForcing) {
            force();
          }
          fsync.join();
        }
        maintenance.note();
      }
    } catch (InterruptedException | RejectedExecutionException e) {
      throw (IOException) new InterruptedIOException("The store was not closed").initCause(e);
    } finally {
      timers.close();
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
