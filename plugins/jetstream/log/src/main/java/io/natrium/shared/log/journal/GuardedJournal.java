package io.natrium.shared.log.journal;

import io.natrium.shared.log.encryption.KeyFiles;
import io.natrium.spi.store.FileIdentity;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A journal that asks its {@link StoreGuard} before it changes a file by name. Appends within a
 * segment make no further system call. Threads: as {@link Journal} says.
 */
final class GuardedJournal extends ForwardingJournal {
  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");

  /** The journal of a plugin may encode, rename or reuse its files. */
  private static final Set<String> KNOWN_KINDS = Set.of("file", "chronicle", "chunks");

  private static final List<String> EXTENSIONS = List.of("seg", "cq4", "chunk");
  private static final int NONE = -1;

  /** So many bytes at the start of a batch are never all zero. */
  private static final int HEAD = 16;

  private final StoreGuard guard;
  private final Path directory;
  private final boolean hasKnownFiles;
  private final boolean isWriteAheadLog;

  /** All segments of a write-ahead log. Other folders are unbounded, so only their newest. */
  private final Map<Integer, FileIdentity> segments = new ConcurrentHashMap<>();

  private final Map<String, FileIdentity> siblings = new ConcurrentHashMap<>();

  /** The last batch that is certain to be in its file. */
  private final AtomicLong lastBatch = new AtomicLong(NONE);

  /** The last batch that the journal may keep to itself until it is forced. */
  private final AtomicLong lastUnwritten = new AtomicLong(NONE);

  /** Counts the times that batches were overwritten; guarded by this. */
  private long overwrites;

  /** The last batch at the former inspection. */
  private final AtomicLong inspectedBatch = new AtomicLong(NONE);

  // owner
  private int current = NONE;
  private boolean isWriteBehindAllowed;

  private GuardedJournal(StoreGuard guard, Journal journal, String kind, Path directory) {
    super(journal);
    this.guard = guard;
    this.directory = directory;
    hasKnownFiles = KNOWN_KINDS.contains(kind);
    isWriteAheadLog = directory.endsWith("journal");
  }

  static GuardedJournal open(
      StoreGuard guard, JournalProvider provider, Path directory, long segmentSize)
      throws IOException {
    Journal journal = provider.open(directory, segmentSize);
    GuardedJournal guarded = new GuardedJournal(guard, journal, provider.kind(), directory);
    try {
      List<Journal.Segment> all = journal.segments();
      int first = guarded.isWriteAheadLog ? 0 : Math.max(0, all.size() - 1);
      for (Journal.Segment segment : all.subList(first, all.size())) {
        guarded.watch(segment.number());
      }
      guarded.checkFiles();
    } catch (IOException e) {
      try (journal) {
        throw e;
      }
    }
    return guarded;
  }

  /** False if the segment has no file under any of our names. */
  private boolean watch(int number) throws IOException {
    if (!hasKnownFiles) {
      return true;
    }
    if (!isWriteAheadLog) {
      segments.clear();
    }
    for (String extension : EXTENSIONS) {
      Path file = directory.resolve(SegmentFiles.name(number, extension));
      if (!Files.notExists(file)) {
        segments.put(number, FileIdentity.of(file));
        return true;
      }
    }
    return false;
  }

  @Override
  public long append(ByteBuffer batch) throws IOException {
    guard.refuseIfLost();
    if (current == NONE) {
      guard.checkDirectories();
      checkFiles();
    }
    long position = super.append(batch);
    if (Journal.segment(position) != current) {
      began(Journal.segment(position));
    }
    (isWriteBehindAllowed ? lastUnwritten : lastBatch).setRelease(position);
    return position;
  }

  @Override
  public void allowWriteBehind(boolean isAllowed) {
    isWriteBehindAllowed = isAllowed;
    super.allowWriteBehind(isAllowed);
  }

  /** A journal may also begin a segment unasked. The batch is written, so only a loss fails it. */
  private void began(int number) throws IOException {
    try {
      guard.checkDirectories();
      if (!watch(number)) {
        throw guard.lose(directory);
      }
      current = number;
    } catch (IOException e) {
      guard.refuseIfLost();
      LOG.debug("The next batch looks for segment {} again", number, e);
    }
  }

  private void checkFiles() throws IOException {
    for (Map.Entry<Integer, FileIdentity> segment : segments.entrySet()) {
      // The store's own deletion forgets the segment first.
      if (!segment.getValue().isInPlace() && segments.containsKey(segment.getKey())) {
        throw guard.lose(segment.getValue().path());
      }
    }
    if (isWriteAheadLog) {
      checkSibling("LOCK");
      for (String name : KeyFiles.NAMES) {
        checkSibling(name);
      }
    }
  }

  private void checkSibling(String name) throws IOException {
    Path file = directory.resolveSibling(name);
    FileIdentity known = siblings.get(name);
    if (known == null && Files.exists(file)) {
      siblings.put(name, FileIdentity.of(file));
    } else if (known != null && !known.isInPlace()) {
      throw guard.lose(file);
    }
  }

  /** Also finds an older copy that was written over the files, which keeps their identities. */
  void inspect() throws IOException {
    checkFiles();
    if (isWriteAheadLog) {
      checkBatch();
      if (inspectedBatch.get() != lastBatch.get()) {
        synchronized (this) {
          inspectedBatch.set(lastBatch.get());
        }
        checkBatch();
      }
    }
  }

  private void checkBatch() throws IOException {
    long position = inspectedBatch.get();
    FileIdentity segment = position == NONE ? null : segments.get(Journal.segment(position));
    if (segment == null) {
      return;
    }
    byte[] head = new byte[HEAD];
    try (RandomAccessFile file = new RandomAccessFile(segment.path().toFile(), "r")) {
      file.seek(Journal.offset(position));
      boolean isBlank = file.read(head) < 0 || Arrays.equals(head, new byte[HEAD]);
      if (isBlank && inspectedBatch.get() == position && segments.containsValue(segment)) {
        throw guard.lose(segment.path());
      }
    }
  }

  @Override
  public void roll() throws IOException {
    current = NONE;
    super.roll();
  }

  @Override
  public void force() throws IOException {
    long covered;
    long overwritesBefore;
    synchronized (this) {
      covered = lastUnwritten.getAndSet(NONE);
      overwritesBefore = overwrites;
    }
    super.force();
    if (covered != NONE) {
      synchronized (this) {
        if (overwrites == overwritesBefore) {
          lastBatch.accumulateAndGet(covered, Math::max);
        }
      }
    }
    guard.refuseIfLost();
  }

  @Override
  public void overwrite(long position, ByteBuffer with) throws IOException {
    guard.checkDirectories();
    synchronized (this) { // these zeros are the store's own
      overwrites++;
      lastUnwritten.set(NONE);
      lastBatch.set(NONE);
      inspectedBatch.set(NONE);
    }
    super.overwrite(position, with);
  }

  @Override
  public void delete(int segment) throws IOException {
    guard.checkDirectories();
    segments.remove(segment);
    super.delete(segment);
  }

  @Override
  public boolean adopt(String kind, Path folder, Journal.Segment segment) throws IOException {
    guard.checkDirectories();
    return super.adopt(kind, folder, segment);
  }

  @Override
  public boolean clear(int number, List<AdoptingJournal.Range> ranges) throws IOException {
    guard.checkDirectories();
    return super.clear(number, ranges);
  }

  @Override
  public void close() throws IOException {
    guard.inspect(); // the next journal would take what it finds for complete
    guard.forget(this);
    segments.clear();
    super.close();
  }
}
