package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.index.DuplicateWindow;
import io.natrium.jetstream.index.DuplicateWindow.Seeds;
import io.natrium.jetstream.ingest.StorageUsage;
import io.natrium.jetstream.time.ShardTime;
import io.natrium.shared.log.CorruptRecordException;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.ShadowStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link DuplicateWindow} of a stream in this server's log. Applied ids are written in
 * runs, as messages of the {@link ShadowStream}, and a run is released when its ids have expired. A
 * checkpoint has only the ids since the last run. Owner: the shard.
 *
 * <p>A recovery uses only the runs of the checkpoint. It gets the later ids from the records that
 * it replays, so it releases the later runs and writes them again.
 */
public final class StoredIds {

  private static final Logger LOG = LoggerFactory.getLogger(StoredIds.class);

  /** So many new ids are worth a run. */
  private static final int MIN_RUN = 1024;

  private static final int MAX_RUN = 4096;

  /** More ids than these are in one checkpoint only; a run follows it. */
  private static final int MAX_CARRIED = 8;

  private static final int RUNS_AT_ONCE = 32;
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /** One record of ids. */
  private static final class Run {
    /** The ordinal behind its last id. */
    long end;

    long position;
    int bytes;
  }

  private final long shadow;
  private final RecordLog log;
  private final StorageUsage usage;
  private final boolean isFile;
  private final DuplicateWindow window;

  /** By the sequence of their records. */
  private final NavigableMap<Long, Run> stored = new TreeMap<>();

  private final NavigableMap<Long, Run> inFlight = new TreeMap<>();
  private long nextRun = 1;

  /** The ordinal behind the last run, stored or in flight. */
  private long written;

  /** The last run whose removal is in flight or applied. */
  private long removed;

  private boolean isRunWanted;
  private boolean isDamaged;

  /** Whether a recovery has missed records, which may have been messages of this stream. */
  private boolean isSuspect;

  /** Whether a recovery would have the same seeds. */
  private boolean areSeedsStored;

  StoredIds(long stream, Storage storage, RecordLog log, StorageUsage usage, ShardTime clock) {
    window = new DuplicateWindow(clock);
    shadow = ShadowStream.of(stream);
    isFile = storage == Storage.FILE;
    this.log = log;
    this.usage = usage;
  }

  /** The ids. */
  public DuplicateWindow window() {
    return window;
  }

  /** Whether damage has taken ids, which another replica may have. */
  public boolean isDamaged() {
    return isDamaged;
  }

  /** Whether a snapshot may add to the window, so that a replay of it comes to the same. */
  public boolean canContinue() {
    return areSeedsStored && !isDamaged && !isSuspect;
  }

  /** Notes that ids are missing. */
  public void damaged() {
    isDamaged = true;
  }

  /** Damage has taken records of unknown streams. The next snapshot replaces the window. */
  void suspect() {
    isSuspect = true;
  }

  /** Goes on without the ids that damage has taken. */
  public void acceptLoss() {
    isDamaged = false;
  }

  /** Whether {@link #maintain} has a run to write. */
  boolean isRunDue() {
    return isFile && unwritten() > (isRunWanted ? 0 : MIN_RUN);
  }

  private long unwritten() {
    return window.appliedEnd() - Math.max(written, window.start());
  }

  /**
   * Adds records of new runs and of expired ones.
   *
   * @param span for how many ns ids are kept
   * @return when to call it again
   */
  long maintain(long now, long span) {
    window.forgetBefore(now - span);
    removeExpired(now);
    for (int left = RUNS_AT_ONCE; isRunDue(); left--) {
      if (left == 0 || log.isFull()) { // a full disk would reject the run with its whole batch
        return now + (left == 0 ? MILLISECOND : SECOND);
      }
      log.add(nextRun(inFlight));
    }
    isRunWanted = false;
    Map.Entry<Long, Run> oldest = stored.higherEntry(removed);
    return oldest == null
        ? Stream.NEVER
        : Math.max(now + SECOND, window.time(oldest.getValue().end - 1) + span + 1);
  }

  private Record nextRun(NavigableMap<Long, Run> runs) {
    Run run = new Run();
    long from = Math.max(written, window.start());
    run.end = Math.min(window.appliedEnd(), from + MAX_RUN);
    written = run.end;
    Packed ids =
        new Packed(new byte[(int) (run.end - from + 2) * DuplicateWindow.WRITTEN_BYTES], 0, 0);
    window.write(ids, from, run.end);
    runs.put(nextRun, run);
    return record(RecordType.MESSAGE, nextRun++, window.time(run.end - 1), ids);
  }

  private Record record(RecordType type, long sequence, long time, Packed payload) {
    Record record = payload.asPayload(new Record().set(type, shadow, sequence, time));
    record.async(true); // nobody waits for it, and the next checkpoint has an fsync
    return record;
  }

  private void removeExpired(long now) {
    long before = removed;
    for (Map.Entry<Long, Run> run : stored.tailMap(removed, false).entrySet()) {
      if (run.getValue().end > window.start()) {
        break;
      }
      removed = run.getKey();
    }
    if (removed != before) {
      log.add(record(RecordType.REMOVED, removed, now, new Packed()));
    }
  }

  /** Takes a record of the shadow. */
  void apply(Record record, long position) {
    long number = record.sequence();
    if (record.type() == RecordType.REMOVED) {
      release(stored.headMap(number, true));
      return;
    }
    Run run = inFlight.remove(number);
    nextRun = Math.max(nextRun, number + 1);
    if (run == null) {
      log.release(position);
    } else {
      keep(run, record, position);
    }
  }

  private void keep(Run run, Record record, long position) {
    run.position = position;
    run.bytes = isFile ? record.message().payloadLength() : 0;
    usage.addUnbilledFileBytes(run.bytes);
    Run former = stored.put(record.sequence(), run);
    if (former != null) { // damage has revived a run of a deleted stream with this number
      release(former);
    }
  }

  private void release(Map<Long, Run> runs) {
    runs.values().forEach(this::release);
    runs.clear();
  }

  private void release(Run run) {
    log.release(run.position);
    usage.addUnbilledFileBytes(-run.bytes);
  }

  void moved(long number, long to) {
    Run run = stored.get(number);
    if (run != null) {
      run.position = to;
    }
  }

  /** Nothing that was added to the log and not applied is stored. */
  void rejected() {
    removed = 0;
    dropInFlight();
  }

  private void dropInFlight() {
    inFlight.clear();
    written = storedEnd();
  }

  private long storedEnd() {
    return Math.max(window.start(), stored.isEmpty() ? 0 : stored.lastEntry().getValue().end);
  }

  /** Forgets all ids and goes on with the given seeds. Only while a record is applied. */
  public void clear(Seeds seeds) {
    window.clear(seeds);
    release(stored);
    dropInFlight();
    isDamaged = false;
    isSuspect = false;
    areSeedsStored = true;
  }

  /** Forgets the ids behind the last sequence of the stream. Only while a record is applied. */
  public void truncate(long lastSequence) {
    if (window.lastApplied() > lastSequence) {
      window.forgetBehind(lastSequence);
      while (!stored.isEmpty() && stored.lastEntry().getValue().end > window.appliedEnd()) {
        release(stored.pollLastEntry().getValue());
      }
      dropInFlight();
    }
  }

  /** Passes all ids as runs, for a log in memory that another start of the plugin takes over. */
  void handOver(Consumer<Record> records) {
    while (unwritten() > 0) {
      records.accept(nextRun(stored));
    }
  }

  /** What a checkpoint has: the ids since the last stored run, and which runs there are. */
  byte[] checkpoint() {
    if (nextRun == 1 && window.appliedEnd() == window.start() && !isDamaged && !isSuspect) {
      return new byte[0];
    }
    areSeedsStored = true;
    isRunWanted |= unwritten() > MAX_CARRIED;
    Packed to = new Packed();
    window.write(to, storedEnd(), window.appliedEnd());
    to.put(nextRun);
    to.put(stored.size());
    to.putFlag(isDamaged);
    to.putFlag(isSuspect);
    return to.toArray();
  }

  /** Takes a run that was there at the last checkpoint. They may come in any order. */
  void restore(Record record, long position) {
    nextRun = Math.max(nextRun, record.sequence() + 1);
    keep(new Run(), record, position);
  }

  /**
   * Reads the restored runs, then the ids of the checkpoint itself.
   *
   * @throws UncheckedIOException if a read fails
   */
  void restored(StreamState state) {
    Packed from = new Packed(state.ids(), 0, state.ids().length);
    if (from.hasMore()) {
      window.clear(Seeds.read(from));
      areSeedsStored = true;
    }
    long bytes = stored.values().stream().mapToLong(run -> run.bytes).sum();
    window.reserve(bytes / DuplicateWindow.WRITTEN_BYTES);
    stored.values().removeIf(run -> !load(run));
    written = storedEnd();
    window.append(from);
    if (!from.hasMore()) { // of an older release, which also wrote the ids in flight
      truncate(state.last());
    }
    nextRun = Math.max(nextRun, from.get());
    long lost = from.get() - stored.size();
    isDamaged = from.getFlag() || lost > 0;
    isSuspect = from.getFlag(); // the checkpoint has the ids of damaged messages before it
    if (lost > 0) {
      LOG.error(
          "Damage has taken {} records of message ids of stream '{} > {}'",
          lost,
          state.account(),
          state.config().name());
    }
    if (!isFile) {
      release(stored);
      dropInFlight();
    }
  }

  /** Adds the ids of a run to the window; releases the run if it is of no use. */
  private boolean load(Run run) {
    Record record = new Record();
    try {
      log.read(run.position, record);
    } catch (CorruptRecordException damaged) {
      release(run); // the caller reports how many are missing
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Packed ids = Packed.payloadOf(record);
    if (!Seeds.read(ids).equals(window.seeds())) {
      release(run);
      return false;
    }
    window.append(ids);
    run.end = window.appliedEnd();
    return true;
  }
}
