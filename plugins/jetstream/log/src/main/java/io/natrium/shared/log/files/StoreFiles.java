package io.natrium.shared.log.files;

import io.natrium.shared.log.chunk.ChunkReader;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.chunk.RecordBlocks;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.encryption.KeyRing;
import io.natrium.shared.log.format.AdoptedRecords;
import io.natrium.shared.log.journal.AdoptingJournal;
import io.natrium.shared.log.journal.ReadOnlyJournals;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/**
 * The directory of a store with its journals: the write-ahead log, the chunk files, and the
 * segments that a rewrite or an older release has compacted. The last two are opened once they have
 * something. Reads may come from any thread.
 */
public final class StoreFiles implements AutoCloseable {

  public static final String CHUNKS = "chunks";

  private static final String COMPACTED = "compacted";

  private final StoreDirectory directory;
  private JournalProvider provider;
  private final JournalProvider chunkProvider;
  private final long segmentSize;
  private final Path indexes;
  private final Reserve reserve;
  private final Quarantine quarantine;
  private final KeyRing keys;
  private volatile Journal journal;
  private volatile Journal compacted;
  private volatile Journal chunks;

  /** Shared by reads, so that no journal is closed under one. Also guards {@link #isClosed}. */
  private final ReadWriteLock use = new ReentrantReadWriteLock();

  private boolean isClosed;

  public StoreFiles(Path path, JournalProvider provider, long segmentSize, Encryption encryption)
      throws IOException {
    this(path, provider, provider, segmentSize, encryption);
  }

  public StoreFiles(
      Path path,
      JournalProvider provider,
      JournalProvider chunkProvider,
      long segmentSize,
      Encryption encryption)
      throws IOException {
    this.provider = provider;
    this.chunkProvider = chunkProvider;
    this.segmentSize = segmentSize;
    directory = new StoreDirectory(path);
    quarantine = new Quarantine(directory, isReadOnly());
    Journal opened = null;
    try {
      keys = new KeyRing(directory.path(), encryption);
      indexes = directory.path().resolve("index");
      reserve = new Reserve(directory.path().resolve("RESERVE"), segmentSize / 2);
      opened = provider.open(directory.directory("journal"), segmentSize);
      if (!Files.notExists(directory.path().resolve(COMPACTED))) { // "cannot tell" is not "absent"
        compacted();
      }
      if (!Files.notExists(directory.path().resolve(CHUNKS))) {
        chunks();
      }
    } catch (IOException | RuntimeException e) {
      try (directory;
          Journal half = opened;
          Journal second = compacted) {
        throw e;
      }
    }
    journal = opened;
  }

  /**
   * Goes on with another kind of journal, which reads what there is. Everything is fsynced, and
   * nobody else writes the files.
   */
  public void use(JournalProvider other) throws IOException {
    use.writeLock().lock();
    try {
      journal.close();
      if (compacted != null) {
        compacted.close();
      }
      provider = other;
      journal = provider.open(directory.directory("journal"), segmentSize);
      if (compacted != null) {
        compacted = provider.open(directory.directory(COMPACTED), segmentSize);
      }
    } finally {
      use.writeLock().unlock();
    }
  }

  /** Opens the journals again, so that they find the segments that were put beside theirs. */
  public void reopen() throws IOException {
    use(provider);
  }

  public KeyRing keys() {
    return keys;
  }

  /** Tells the operator that an encrypted record cannot be read. */
  public IOException missingKey() {
    String advice =
        keys.isOn()
            ? " lacks the key of a stream: bring the file KEYS back from a backup"
            : " is encrypted: set key in the block jetstream";
    return new IOException("The store " + directory.path() + advice);
  }

  public StoreDirectory directory() {
    return directory;
  }

  /** Space for a full disk. */
  public Reserve reserve() {
    return reserve;
  }

  /** Where records are added. */
  public Journal journal() {
    return journal;
  }

  /** True if compaction has moved anything since the store was made. */
  public boolean hasCompacted() {
    return compacted != null;
  }

  /** Where compaction puts what it moves. */
  public Journal compacted() throws IOException {
    if (compacted == null) {
      compacted = provider.open(directory.directory(COMPACTED), segmentSize);
    }
    return compacted;
  }

  public boolean hasChunks() {
    return chunks != null;
  }

  /** Where chunk files are. Only one thread at a time may be the first to ask. */
  public Journal chunks() throws IOException {
    if (chunks == null) {
      chunks = chunkProvider.open(directory.directory(CHUNKS), segmentSize);
    }
    return chunks;
  }

  /** Makes a reader of a chunk. A file that is missing reads as damaged. */
  public ChunkReader reader(Chunk chunk, Frames frames) {
    ChunkReader.Input input =
        (offset, into, length) -> {
          long position = Journal.position(chunk.file.number, chunk.inFile(offset));
          return chunks == null
              ? 0
              : Math.max(0, read(() -> chunks, position, ByteBuffer.wrap(into, 0, length)));
        };
    Adoption adoption = chunk.file.adoption;
    RecordBlocks records =
        adoption == null
            ? null
            : new AdoptedRecords(chunk.descriptor, adoption.checksumKey(), chunk.key);
    return new ChunkReader(chunk.descriptor, input, chunk.key, frames, records);
  }

  /** See {@link AdoptingJournal#adopt}. */
  public boolean adopt(Segment segment) throws IOException {
    Path folder = directory.path().resolve(folder(segment.isCompacted));
    return chunks() instanceof AdoptingJournal adopting
        && adopting.adopt(
            provider.kind(), folder, new Journal.Segment(segment.number, segment.size()));
  }

  /** Overwrites the foreign records of an adopted file; false if they have to stay. */
  public boolean clear(ChunkFile file) throws IOException {
    return chunks() instanceof AdoptingJournal adopting
        && adopting.clear(file.number, Objects.requireNonNull(file.adoption).foreign());
  }

  /** Overwrites a chunk file with zeros, if it is there. */
  public void wipe(ChunkFile file) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate((int) Math.min(file.size, 4 << 20));
    boolean isThere = chunks().segments().stream().anyMatch(each -> each.number() == file.number);
    for (long at = 0; isThere && at < file.size; at += zeros.capacity()) {
      zeros.clear().limit((int) Math.min(file.size - at, zeros.capacity()));
      chunks.overwrite(Journal.position(file.number, at), zeros);
    }
  }

  /** The journal of a segment. */
  public Journal of(Segment segment) {
    return segment.isCompacted ? compacted : journal;
  }

  /** The file of a segment's index, which only formats 1 and 2 have written. */
  public Path index(Segment segment) {
    return index(segment.isCompacted, segment.number);
  }

  private Path index(boolean isCompacted, int number) {
    return indexes.resolve(SegmentFiles.name(number, folder(isCompacted)));
  }

  private static String folder(boolean isCompacted) {
    return isCompacted ? COMPACTED : "journal";
  }

  public Quarantine quarantine() {
    return quarantine;
  }

  /** Keeps the file of a segment in a folder that no server touches, and returns that folder. */
  public Path quarantine(Segment segment) throws IOException {
    return quarantine.keep(folder(segment.isCompacted), segment.number, segment.size());
  }

  /** Keeps a segment likewise that no table has. */
  public Path quarantine(boolean isCompacted, int number, long size) throws IOException {
    return quarantine.keep(folder(isCompacted), number, size);
  }

  /** Keeps a chunk file likewise. */
  public Path quarantine(int number, long size) throws IOException {
    return quarantine.keep(CHUNKS, number, size);
  }

  /** Keeps a file that may be deleted, where the file system has links; else returns it. */
  public static Path pin(Path file, Path link) throws IOException {
    try {
      return Files.createLink(link, file);
    } catch (NoSuchFileException gone) {
      throw gone;
    } catch (IOException | UnsupportedOperationException noLinks) {
      return file;
    }
  }

  public int read(Segment segment, long offset, ByteBuffer into) throws IOException {
    return read(() -> of(segment), Journal.position(segment.number, offset), into);
  }

  private int read(Supplier<Journal> from, long position, ByteBuffer into) throws IOException {
    use.readLock().lock();
    try {
      if (isClosed) {
        throw new ClosedChannelException();
      }
      return from.get().read(position, into);
    } finally {
      use.readLock().unlock();
    }
  }

  /** Whether the files are only looked at. */
  public boolean isReadOnly() {
    return provider.kind().equals(ReadOnlyJournals.KIND);
  }

  /** Deletes a segment and its index. */
  public void delete(Segment segment) throws IOException {
    delete(segment.isCompacted, segment.number);
  }

  public void delete(boolean isCompacted, int number) throws IOException {
    if (!isReadOnly()) {
      Files.deleteIfExists(index(isCompacted, number));
    }
    (isCompacted ? compacted : journal).delete(number);
  }

  @Override
  public void close() throws IOException {
    use.writeLock().lock();
    try (directory;
        Journal first = journal;
        Journal second = compacted;
        Journal third = chunks) {
      isClosed = true; // they are closed from the last to the first
    } finally {
      use.writeLock().unlock();
    }
  }
}
