package io.natrium.shared.log.files;

import io.natrium.shared.log.chunk.ChunkReader;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.chunk.RecordBlocks;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.encryption.KeyRing;
import io.natrium.shared.log.format.AdoptedRecords;
import io.natrium.shared.log.journal.AdoptingJournal;
import io.natrium.shared.log.journal.HardLinks;
import io.natrium.shared.log.journal.ReadOnlyJournals;
import io.natrium.shared.log.loss.MissingFiles;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import io.natrium.spi.store.PrivateFiles;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of a store with its journals: the write-ahead log, the chunk files, and the
 * segments that a rewrite or an older release has compacted. The last two are opened once they have
 * something. Reads may come from any thread.
 */
public final class StoreFiles implements AutoCloseable {

  public static final String CHUNKS = "chunks";

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");
  private static final String COMPACTED = "compacted";

  private final StoreDirectory directory;
  private JournalProvider provider;
  private final JournalProvider chunkProvider;
  private final long segmentSize;
  private final Reserve reserve;
  private final Quarantine quarantine;
  private final MissingFiles missing;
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
      missing = new MissingFiles(directory.path());
      keys = new KeyRing(directory.path(), encryption);
      reserve = new Reserve(directory.path().resolve("RESERVE"), segmentSize / 2);
      opened = open(provider, "journal");
      if (!Files.notExists(directory.path().resolve(COMPACTED))) { // "cannot tell" is not "absent"
        compacted();
      }
      if (!Files.notExists(directory.path().resolve(CHUNKS))) {
        chunks();
      }
      if (!isReadOnly()) {
        reserve.dropSurplus();
        eraseIndexes(directory.path().resolve("index"));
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

  /** Formats 1 and 2 kept copies of subjects and headers there, which an erasure would miss. */
  private static void eraseIndexes(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return;
    }
    ByteBuffer zeros = ByteBuffer.allocate(256 << 10);
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
          for (long left = channel.size(); left > 0; ) {
            left -= channel.write(zeros.clear().limit((int) Math.min(left, zeros.capacity())));
          }
          channel.force(false);
        }
        Files.delete(file);
      }
    }
    Files.delete(folder);
  }

  /**
   * Opens a folder. A journal numbers its files from the highest that it finds, so an empty one
   * makes it pass over the numbers of the missing files.
   */
  private Journal open(JournalProvider kind, String name) throws IOException {
    Path folder = directory.directory(name);
    int reserved = isReadOnly() ? 0 : missing.reserved(name);
    Journal opened = kind.open(folder, segmentSize);
    if (reserved == 0 || opened.segments().stream().anyMatch(each -> each.number() >= reserved)) {
      return opened;
    }
    opened.close();
    Path empty =
        PrivateFiles.write(folder.resolve(SegmentFiles.name(reserved, "seg")), new byte[0]);
    Journal skipping = kind.open(folder, segmentSize);
    try {
      skipping.delete(reserved);
      Files.deleteIfExists(empty); // the journal of a plugin may not know it
    } catch (IOException e) {
      try (skipping) {
        throw e;
      }
    }
    return skipping;
  }

  /**
   * Gives new files numbers above those that {@link #missing} has now. No file is being written.
   */
  public void skipReservedNumbers() throws IOException {
    use.writeLock().lock();
    try {
      reopen();
      if (chunks != null) {
        chunks.close();
        chunks = open(chunkProvider, CHUNKS);
      }
    } finally {
      use.writeLock().unlock();
    }
  }

  public MissingFiles missing() {
    return missing;
  }

  /** The files of one of the {@link MissingFiles#FOLDERS}, in ascending order. */
  public List<Journal.Segment> list(String folder) {
    Journal found = folder.equals(CHUNKS) ? chunks : folder.equals(COMPACTED) ? compacted : journal;
    return found == null ? List.of() : found.segments();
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
      journal = open(provider, "journal");
      if (compacted != null) {
        compacted = open(provider, COMPACTED);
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
      compacted = open(provider, COMPACTED);
    }
    return compacted;
  }

  public boolean hasChunks() {
    return chunks != null;
  }

  /** Where chunk files are. Only one thread at a time may be the first to ask. */
  public Journal chunks() throws IOException {
    if (chunks == null) {
      chunks = open(chunkProvider, CHUNKS);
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

  /**
   * Overwrites a chunk file with zeros, if it is there. If the quarantine or a copy of the store
   * shares the file, it stays as it is, because they need its other messages.
   */
  public void wipe(ChunkFile file) throws IOException {
    if (isShared(file)) {
      LOG.warn(
          "An erased message stays in a hard link to {} of {}, as in quarantine or in a copy of the store",
          file,
          directory.path());
      return;
    }
    ByteBuffer zeros = ByteBuffer.allocate((int) Math.min(file.size, 4 << 20));
    boolean isThere = chunks().segments().stream().anyMatch(each -> each.number() == file.number);
    for (long at = 0; isThere && at < file.size; at += zeros.capacity()) {
      zeros.clear().limit((int) Math.min(file.size - at, zeros.capacity()));
      chunks.overwrite(Journal.position(file.number, at), zeros);
    }
  }

  /** An adopted file may still have its name as a segment, which does not count. */
  private boolean isShared(ChunkFile file) throws IOException {
    List<Path> logs = new ArrayList<>(List.of(directory.path().resolve(folder(false))));
    if (hasCompacted()) {
      logs.add(directory.path().resolve(COMPACTED));
    }
    for (String extension : List.of("chunk", "seg", "cq4")) {
      Path path =
          directory.path().resolve(CHUNKS).resolve(SegmentFiles.name(file.number, extension));
      if (Files.exists(path) && HardLinks.hasNameOutside(path, logs)) {
        return true;
      }
    }
    return false;
  }

  /** The journal of a segment. */
  public Journal of(Segment segment) {
    return segment.isCompacted ? compacted : journal;
  }

  /** The name of the folder of a segment. */
  public static String folder(boolean isCompacted) {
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

  /** Deletes a segment. */
  public void delete(Segment segment) throws IOException {
    delete(segment.isCompacted, segment.number);
  }

  public void delete(boolean isCompacted, int number) throws IOException {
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
