package io.natrium.shared.log;

import io.natrium.shared.log.encryption.Encryption;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in a journal. While a thread forces a batch, the next one gathers; so the busier the disk
 * is, the larger are the batches.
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
   */
  public record Settings(
      long segmentSize, long syncMillis, long scrubMillis, Encryption encryption) {

    /** Without scrub and encryption. */
    public Settings(long segmentSize, long syncMillis) {
      this(segmentSize, syncMillis, 0, Encryption.NONE);
    }

    /** Stable storage before anything takes effect. */
    public static Settings durable() {
      return new Settings(64 << 20, 0);
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  private static final long IDLE_MILLIS = 100;

  /** When records are forced that took effect before, where the settings do not say. */
  private static final long ASYNC_MILLIS = 100;

  /**
   * For so long erasures gather before they get a checkpoint; longer where checkpoints are large.
   */
  private static final long SHRED_MILLIS = 500;

  private final Settings settings;
  private final Executor owner;
  private final ScheduledExecutorService workers;
  private final StoreFiles files;
  private final Segments segments = new Segments();
  private final JournalWriter writer;
  private final BatchPool pool = new BatchPool();

  private final RecordEncoder encoder;
  private final RecordDecoder decoder;

  /** Results of forcing, empty for success. */
  private final BlockingQueue<Optional<IOException>> forces = new LinkedBlockingQueue<>();

  private Applier applier;
  private Housekeeping housekeeping;
  private Checkpoints checkpoints;
  private Shredding shredding;
  private RecordReader reader;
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
  private boolean isForcing;
  private long forcing;
  private boolean isForceWanted;
  private boolean isForceScheduled;
  private boolean isIdleScheduled;
  private long noted;

  /** The kind of journal to go on with, null for the present one. */
  private JournalProvider successor;

  private CompletableFuture<Void> succeeded;
  private boolean isShredScheduled;
  private boolean isRecovered;
  private boolean isFull;
  private boolean isClosed;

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
    this.settings = settings;
    this.owner = owner;
    this.workers = workers;
    files = new StoreFiles(path, provider, settings.segmentSize(), settings.encryption());
    encoder = new RecordEncoder(files.keys());
    decoder = new RecordDecoder(files.keys());
    writer = new JournalWriter(files, segments);
  }

  @Override
  public void recover(Applier receiver) throws IOException {
    applier = receiver;
    long segmentSize = settings.segmentSize();
    housekeeping = new Housekeeping(files, segments, applier, segmentSize, owner, workers);
    shredding = new Shredding(files.keys(), housekeeping);
    stored = new StoredBatches(applier, shredding);
    checkpoints = new Checkpoints(segments, writer, housekeeping, shredding, applier, segmentSize);
    StoreRewrite.encrypt(files, settings.encryption());
    Recovery recovery = new Recovery(files, segments);
    recovery.find();
    long secret = recovery.secret() == 0 ? StoreDirectory.newSecret() : recovery.secret();
    files.directory().keepSecret(secret);
    files.directory().keep(settings.encryption());
    open = new BatchGroup(pool, RecordFormat.key(secret));
    reader = new RecordReader(files, segments, secret);
    writer.begin(secret, recovery.highest(), recovery.last());
    new Replay(files, this, applier, shredding).run(recovery, segments);
    if (files.keys().isRotated()) {
      LOG.info("The store has its new key; prev_key is not needed any more");
    }
    isRecovered = true;
    checkpoints.begin();
    recovery.erasures().forEach(housekeeping::erase);
    housekeeping.begin(reader, secret);
    shredLater();
    scrubLater();
    if (!files.reserve().hasRoom()) {
      noteFull();
    }
  }

  /** Spreads the segments evenly over the time of a scrub. */
  private void scrubLater() {
    if (settings.scrubMillis() > 0) {
      long pause = settings.scrubMillis() / (segments.order().size() + 1);
      later(
          Math.max(1, pause),
          () -> {
            housekeeping.scrub(this::checkpointSoon);
            scrubLater();
          });
    }
  }

  private void shredLater() {
    if (!isShredScheduled && shredding.wantsCheckpoint()) {
      isShredScheduled = true;
      later(
          SHRED_MILLIS + (checkpoints.size() >> 10),
          () -> {
            isShredScheduled = false;
            if (shredding.wantsCheckpoint()) {
              checkpointSoon();
              shredLater();
            }
          });
    }
  }

  private void checkpointSoon() {
    checkpoints.ask();
    if (flight == null && !isApplying) {
      proceed();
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
    housekeeping.pause(
        () -> {
          successor = provider;
          succeeded = done;
          if (flight == null && !isApplying) {
            proceed();
          }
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
    housekeeping.resume();
    succeeded.complete(null);
    return true;
  }

  @Override
  public void add(Record record) {
    if (checkpoints.state() != null) {
      checkpoints.state().add(encoder.encode(record));
    } else {
      stored.added(open.add(record, encoder.encode(record)));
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
  public void commit() {
    isWanted = open.count() > 0;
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
    return written;
  }

  private void writeCheckpoint() {
    checkpoints.write(open);
    if (!isWanted || settings.syncMillis() != 0) {
      force();
    }
  }

  private void fly(BatchGroup written) {
    flight = written;
    flightEnd = writer.last();
    force();
  }

  /** Forces what is written, after the force that runs. */
  private void force() {
    isForceWanted = isForcing;
    if (isForcing) {
      return;
    }
    isForcing = true;
    forcing = writer.last();
    workers.execute(
        () -> {
          Optional<IOException> result = Optional.empty();
          try {
            files.journal().force();
          } catch (IOException e) {
            result = Optional.of(e);
          }
          forces.add(result);
          owner.execute(this::forced);
        });
  }

  private void forceLater() {
    if (!isForceScheduled) {
      isForceScheduled = true;
      later(
          settings.syncMillis() > 0 ? settings.syncMillis() : ASYNC_MILLIS,
          () -> {
            isForceScheduled = false;
            force();
          });
    }
  }

  /** Runs a task of the owner after a time, unless the log is closed by then. */
  private void later(long millis, Runnable task) {
    if (workers.isShutdown()) {
      return; // the server ends, and close does the rest
    }
    Runnable unlessClosed =
        () -> {
          if (!isClosed) {
            task.run();
          }
        };
    workers.schedule(() -> owner.execute(unlessClosed), millis, TimeUnit.MILLISECONDS);
  }

  private void forced() {
    Optional<IOException> result = forces.poll();
    if (result != null) { // or close has seen to it
      forced(result);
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
    checkpoints.forced();
    if (flight != null && forcing >= flightEnd) {
      land();
    }
    if (isForceWanted && !isForcing) {
      force();
    }
    proceed();
    idleLater();
  }

  private void idleLater() {
    if (!isIdleScheduled) {
      isIdleScheduled = true;
      later(IDLE_MILLIS, this::idle);
    }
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
    shredLater();
  }

  /** Drops all that was added and not applied. */
  private void reject() {
    IOException cause = rejection;
    rejection = null;
    open.clear();
    files.keys().forgetUnsaved();
    stored.rejected();
    isWanted = false;
    noteFull();
    applier.rejected(cause, writer.failure() != null);
  }

  @Override
  public boolean isFull() {
    return isFull;
  }

  @Override
  public boolean isLowOnSpace() {
    return isFull || files.reserve().isLowOnSpace();
  }

  private void noteFull() {
    if (!isFull && writer.failure() == null) {
      isFull = true;
      later(IDLE_MILLIS, this::seekRoom);
    }
  }

  /** Frees what can be freed, until the disk has room again. */
  private void seekRoom() {
    checkpoints.retry();
    isFull = !files.reserve().hasRoom();
    if (isFull) {
      if (checkpoints.freesSpace()) {
        checkpointSoon();
      }
      housekeeping.idle();
      later(IDLE_MILLIS, this::seekRoom);
    }
  }

  /** Uses a quiet moment. */
  private void idle() {
    isIdleScheduled = false;
    checkpoints.retry();
    if (flight != null || isWanted || writer.failure() != null) {
      return;
    }
    if (!pool.trim()) {
      idleLater();
    }
    if (checkpoints.isWorthwhile()) {
      writeCheckpoint();
    }
    note();
    housekeeping.idle();
  }

  private void note() {
    if (noted != writer.durable()) {
      noted = writer.durable();
      try {
        files.directory().note(noted);
      } catch (IOException e) {
        LOG.debug("Cannot note the last batch of {}", files.directory().path(), e);
      }
    }
  }

  @Override
  public void read(long position, Record into) throws IOException {
    reader.read(position, into);
    decoder.decode(into, true);
  }

  @Override
  public boolean isCached(long position) {
    return reader.isCached(position);
  }

  @Override
  public void release(long position) {
    Segment segment = segments.at(Position.slot(position));
    if (segment.dead.add(Position.offset(position))) {
      segment.live -= Position.size(position);
      if (segment.live == 0) {
        checkpoints.garbageChanged();
      }
    }
  }

  @Override
  public void erase(long position) {
    release(position);
    Erasure erasure = new Erasure(segments.at(Position.slot(position)), Position.offset(position));
    shredding.erase(erasure);
    housekeeping.eraseCopy(erasure);
  }

  @Override
  public void abort() throws IOException {
    if (isRecovered) {
      isRecovered = false;
      housekeeping.close();
    }
    close();
  }

  @Override
  public void close() throws IOException {
    if (isClosed) {
      return;
    }
    boolean isInterrupted = Thread.interrupted(); // it would close the files
    try (files) {
      if (isRecovered) { // else a checkpoint would keep half of the state
        commit();
        while (isForcing || writer.durable() != writer.last() && writer.failure() == null) {
          if (!isForcing) {
            force();
          }
          forced(forces.take());
        }
        note();
        housekeeping.close();
      }
    } catch (InterruptedException | RejectedExecutionException e) {
      throw (IOException) new InterruptedIOException("The store was not closed").initCause(e);
    } finally {
      isClosed = true;
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
