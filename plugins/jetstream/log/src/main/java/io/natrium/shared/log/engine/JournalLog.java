package io.natrium.shared.log.engine;

import io.natrium.shared.log.DeferredFsync;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.SealedRun;
import io.natrium.shared.log.ShadowStream;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.engine.Backpressure.Admission;
import io.natrium.shared.log.files.BlockCache;
import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.shared.log.files.Erasure;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreDirectory;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.format.RecordEncoder;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.journal.ChunkJournals;
import io.natrium.shared.log.loss.LossReport;
import io.natrium.shared.log.read.ChunkIndexes;
import io.natrium.shared.log.read.Loads;
import io.natrium.shared.log.read.RecordReads;
import io.natrium.shared.log.read.SegmentReads;
import io.natrium.shared.log.read.SubjectsReadAhead;
import io.natrium.shared.log.seal.Candidates;
import io.natrium.shared.log.seal.SealPlanner;
import io.natrium.shared.log.seal.Sealer;
import io.natrium.shared.log.task.Lifecycle;
import io.natrium.shared.log.task.PendingReleases;
import io.natrium.shared.log.task.Timers;
import io.natrium.shared.log.wal.BatchGroup;
import io.natrium.shared.log.wal.BatchPool;
import io.natrium.shared.log.wal.GroupCommit;
import io.natrium.shared.log.wal.JournalWriter;
import io.natrium.shared.log.wal.Recovery;
import io.natrium.shared.log.wal.StoredBatches;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in a write-ahead log of bounded size, from which messages that last are sealed into
 * chunks. This class opens the store, joins its parts, and passes each call to the part that does
 * the work.
 *
 * <p>Owner: the thread that runs the tasks of {@code owner}.
 */
public final class JournalLog implements RecordLog {

  /**
   * How a log keeps its records.
   *
   * @param segmentSize bytes after which a segment is full
   * @param syncMillis 0 if records take effect once they are on stable storage; else they do once
   *     they are written, and are fsynced after this time at the latest: a killed process loses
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
   * @param memory counts the blocks, until the log is closed
   * @param heap the part of the heap, in bytes, from which the buffers of this log are sized
   * @param clock monotonic nanoseconds
   * @param seed chooses the first file to scrub
   */
  public record Resources(
      JournalProvider chunks,
      DiskBudget budget,
      Executor readers,
      long cacheSize,
      MemoryBudget memory,
      long heap,
      LongSupplier clock,
      long seed) {

    /** With the system's clock and a random seed. */
    public Resources(
        JournalProvider chunks,
        DiskBudget budget,
        Executor readers,
        long cacheSize,
        MemoryBudget memory,
        long heap) {
      this(
          chunks,
          budget,
          readers,
          cacheSize,
          memory,
          heap,
          System::nanoTime,
          ThreadLocalRandom.current().nextLong());
    }

    /** Likewise, for a log whose cache gives way to nothing. */
    public Resources(
        JournalProvider chunks, DiskBudget budget, Executor readers, long cacheSize, long heap) {
      this(chunks, budget, readers, cacheSize, MemoryBudget.of(1L << 40), heap);
    }

    /** Plain files without a limit, and a small cache. */
    public Resources(Executor readers) {
      this(new ChunkJournals(), new DiskBudget(() -> -1), readers, 1 << 20, 256 << 20);
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  private enum State implements Lifecycle<State> {
    /** The state of the streams is incomplete, so closing must write nothing. */
    RECOVERING,
    OPEN,
    CLOSED;

    @Override
    public boolean canBecome(State next) {
      return next.compareTo(this) > 0;
    }
  }

  private final Settings settings;
  private final Resources resources;
  private final MemoryBudget memory;
  private final Executor owner;
  private final Timers timers;
  private final StoreFiles files;
  private final Segments segments = new Segments();
  private final Chunks chunks;
  private final JournalWriter writer;
  private final RecordEncoder encoder;
  private State state = State.RECOVERING;

  // These need the applier or the store's secret, so recover makes them.
  private RecordReads reads;
  private ChunkIndexes indexes;
  private PendingReleases releases;
  private Sealer sealer;
  private BackgroundJobs jobs;
  private Shredding shredding;
  private FormerCopies formerCopies;
  private Checkpoints checkpoints;
  private Backpressure backpressure;
  private GroupCommit commits;
  private LogScheduler scheduler;
  private Remnants remnants;
  private LossReport losses;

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
  @SuppressWarnings("NullAway.Init") // recover is the first call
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
    this.owner = owner;
    memory = resources.memory().scope();
    timers = new Timers(owner, workers, resources.clock());

    files =
        new StoreFiles(
            path, provider, resources.chunks(), settings.segmentSize(), settings.encryption());

    chunks = new Chunks(files.keys());
    encoder = new RecordEncoder(files.keys());
    writer = new JournalWriter(files, segments);
  }

  @Override
  public void recover(Applier applier) throws IOException {
    StoreRewrite.encrypt(files, settings, resources.heap(), applier.keptHeaders());
    Recovery recovery = new Recovery(files, segments, chunks);
    recovery.find();
    long secret = recovery.secret() == 0 ? StoreDirectory.newSecret() : recovery.secret();
    files.directory().keepSecret(secret);
    files.directory().keep(settings.encryption());
    writer.begin(secret, recovery.highest(), recovery.last());
    assemble(applier, secret);
    losses = new LossReport(files.directory().path());
    if (settings.encryption().isOn()) {
      losses.keepSecret();
    }
    try (var ahead = new SubjectsReadAhead(files, resources.readers(), resources.heap())) {
      new Replay(files, chunks, indexes, this::release, applier, shredding, recovery, ahead)
          .run(segments, !losses.damage().isEmpty());
    }
    recovery.damage().ifPresent(losses::add);
    if (recovery.needsCheckpoint() || !losses.damage().isEmpty()) {
      checkpoints.request();
    }
    writer.recovered(recovery.last());
    if (!chunks.adopted().isEmpty()) {
      writer.allowAdoptedSegments(); // in case the identity of the store was lost
    }
    if (files.keys().isRotated()) {
      LOG.info("The store has its new key; prev_key is not needed any more");
    }
    state = state.to(State.OPEN);
    recovery.erasures().forEach(jobs::erase);
    scheduler.begin(resources.budget());
  }

  @Override
  public Optional<LossReport> losses() {
    return Optional.of(losses);
  }

  @Override
  public void lastSequences(Supplier<Map<Long, Long>> source) {
    scheduler.lastSequences(source);
  }

  @Override
  public long reservedStreams() {
    // To delete a new stream with such a number would destroy the key of quarantined files.
    long highest = 0;
    for (DataKey key : files.keys().snapshot().values()) {
      highest = Math.max(highest, ShadowStream.owner(key.stream()));
    }
    for (long stream : losses.streams()) {
      highest = Math.max(highest, stream);
    }
    return highest;
  }

  private void assemble(Applier applier, long secret) {
    long segmentSize = settings.segmentSize();
    long heap = resources.heap();
    BlockCache cache = new BlockCache(resources.cacheSize(), memory, owner);
    Loads loads = new Loads(timers, resources.readers(), cache);
    SegmentReads segmentReads = new SegmentReads(files, segments, cache, loads, secret);
    reads = new RecordReads(files, segmentReads, chunks, cache, loads);
    indexes =
        new ChunkIndexes(
            files, chunks, cache, loads, applier.keptHeaders(), () -> checkpoints.request());

    Candidates candidates = new Candidates(files.keys(), applier, segmentSize, heap);
    SealPlanner planner =
        new SealPlanner(
            segments,
            chunks,
            candidates,
            files.reserve(),
            segmentSize,
            settings.keptSegments(),
            timers::now);
    Consumer<Chunk> onSealed = chunk -> applier.sealed(indexes.handle(chunk));
    releases = new PendingReleases(timers, () -> scheduler.reviewSoon());
    sealer =
        new Sealer(
            files,
            segments,
            chunks,
            planner,
            candidates,
            releases,
            applier,
            onSealed,
            segmentSize,
            heap);
    formerCopies = new FormerCopies(files, segments, chunks, sealer);
    jobs =
        new BackgroundJobs(
            files, segments, chunks, sealer, formerCopies, segmentReads, timers, secret);
    shredding = new Shredding(files.keys(), chunks, jobs, formerCopies);

    CheckpointPolicy policy = new CheckpointPolicy(segmentSize, heap / 1024);
    checkpoints =
        new Checkpoints(
            policy, segments, chunks, writer, sealer, releases, jobs, shredding, applier);
    backpressure =
        new Backpressure(
            settings, files, segments, chunks, writer, planner, jobs, shredding, checkpoints);

    BatchPool pool = BatchPool.forHeap(heap);
    commits =
        new GroupCommit(
            files,
            writer,
            new BatchGroup(pool, RecordFormat.key(secret)),
            new StoredBatches(applier, shredding::deleted, sealer.observer()),
            checkpoints,
            batch ->
                segmentReads.appended(batch.segment(), batch.offset(), batch.bytes(), batch.end()),
            timers,
            segmentSize,
            settings.syncMillis());
    Scrubber scrubber = new Scrubber(files, segments, chunks, applier, resources.seed());
    scheduler =
        new LogScheduler(
            settings,
            files,
            writer,
            pool,
            commits,
            checkpoints,
            backpressure,
            jobs,
            sealer,
            scrubber,
            timers);
    commits.listen(scheduler);
    remnants = new Remnants(segments, chunks, sealer, jobs, checkpoints, scheduler, timers);
  }

  /**
   * Goes on with another kind of journal, at the next moment at which nothing is written. The store
   * keeps its segments.
   *
   * @return completes when nothing uses the former kind any more
   */
  public CompletionStage<Void> use(JournalProvider provider) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Runnable whenChanged =
        () -> {
          jobs.resume();
          done.complete(null);
        };
    jobs.pause(() -> commits.changeJournal(provider, whenChanged));
    return done;
  }

  @Override
  public void add(Record record) {
    try {
      if (checkpoints.isCollecting()) {
        checkpoints.add(encoder.encode(record));
      } else {
        commits.add(record, encoder.encode(record));
      }
    } catch (RuntimeException | Error e) {
      throw timers.owner().stop("add a record", e);
    }
  }

  @Override
  public boolean isEmpty() {
    return commits.isEmpty();
  }

  @Override
  public long waiting() {
    return commits.waiting();
  }

  @Override
  public boolean isThrottled() {
    return backpressure.admission() == Admission.THROTTLED;
  }

  @Override
  public void commit() {
    commits.commit();
  }

  @Override
  public @Nullable DeferredFsync commitAndDefer() {
    return commits.commitAndDefer();
  }

  @Override
  public boolean isFull() {
    return writer.state() == JournalWriter.State.DISK_FULL
        || backpressure.admission() == Admission.REFUSED;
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
    try {
      if (Position.isInChunk(position)) {
        chunks.release(position);
      } else if (segments.release(position)) {
        checkpoints.filesChanged();
      }
    } catch (RuntimeException | Error e) {
      throw timers.owner().stop("release a message", e);
    }
  }

  @Override
  public void releaseInSteps(BooleanSupplier step) {
    if (state == State.OPEN) {
      releases.add(step);
    } else {
      RecordLog.releaseNow(step);
    }
  }

  @Override
  public void erase(long position) {
    release(position);
    try {
      if (Position.isInChunk(position)) {
        chunks.erase(position);
        scheduler.reviewSoon();
      } else {
        shredding.erase(
            new Erasure(segments.at(Position.slot(position)), Position.offset(position)));
      }
      sealer.erased(position);
    } catch (RuntimeException | Error e) {
      throw timers.owner().stop("erase a message", e);
    }
  }

  @Override
  public void eraseCopies(long stream, long sequence) {
    formerCopies.erase(stream, sequence);
    scheduler.reviewSoon();
  }

  @Override
  public void eraseRemnants(long stream, Runnable whenDone) {
    remnants.erase(stream, whenDone);
  }

  @Override
  public boolean keepsDamagedFiles() {
    return segments.order().stream().anyMatch(Segment::isDamaged)
        || chunks.files().values().stream().anyMatch(file -> file.isDamaged)
        || files.quarantine().mayHaveFiles();
  }

  @Override
  public Record copy(long position) throws IOException {
    return reads.copy(position);
  }

  @Override
  public Optional<SealedRun> sealedRun(long position) {
    return reads.sealedRun(position);
  }

  @Override
  public void whenDurable(Runnable task) {
    commits.whenDurable(task);
  }

  @Override
  public void whenCheckpointed(Runnable task) {
    checkpoints.afterNext(() -> timers.callBack(task));
    scheduler.scheduleAwaitedCheckpoint();
  }

  @Override
  public void abort() throws IOException {
    end(false);
  }

  @Override
  public void close() throws IOException {
    end(true);
  }

  private void end(boolean drains) throws IOException {
    if (state == State.CLOSED) {
      return;
    }
    boolean wasOpen = state == State.OPEN;
    state = state.to(State.CLOSED);
    boolean isInterrupted = Thread.interrupted(); // it would close the files
    try (files) {
      if (wasOpen) {
        scheduler.close();
        if (drains) {
          commits.drain();
          scheduler.noteDurable();
        }
      }
    } catch (InterruptedException | RejectedExecutionException e) {
      throw (IOException) new InterruptedIOException("The store was not closed").initCause(e);
    } finally {
      timers.close();
      memory.close();
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
