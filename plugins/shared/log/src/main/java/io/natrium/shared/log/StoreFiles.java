package io.natrium.shared.log;

import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.encryption.KeyRing;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The directory of a store with its two journals: one for what is added, and one for what
 * compaction has moved, opened when there is something in it.
 */
final class StoreFiles implements AutoCloseable {

  private static final String COMPACTED = "compacted";

  private final StoreDirectory directory;
  private JournalProvider provider;
  private final long segmentSize;
  private final Path indexes;
  private final Reserve reserve;
  private final KeyRing keys;
  private volatile Journal journal;
  private volatile Journal compacted;

  StoreFiles(Path path, JournalProvider provider, long segmentSize, Encryption encryption)
      throws IOException {
    this.provider = provider;
    this.segmentSize = segmentSize;
    directory = new StoreDirectory(path);
    Journal opened = null;
    try {
      keys = new KeyRing(directory.path(), encryption);
      indexes = directory.directory("index");
      reserve = new Reserve(directory.path().resolve("RESERVE"), segmentSize / 8);
      opened = provider.open(directory.directory("journal"), segmentSize);
      if (!Files.notExists(directory.path().resolve(COMPACTED))) { // "cannot tell" is not "absent"
        compacted();
      }
    } catch (IOException | RuntimeException e) {
      try (directory;
          Journal half = opened) {
        throw e;
      }
    }
    journal = opened;
  }

  /**
   * Goes on with another kind of journal, which reads what there is. Everything is forced, and
   * nobody else uses the files.
   */
  void use(JournalProvider other) throws IOException {
    journal.close();
    if (compacted != null) {
      compacted.close();
    }
    provider = other;
    journal = provider.open(directory.directory("journal"), segmentSize);
    if (compacted != null) {
      compacted = provider.open(directory.directory(COMPACTED), segmentSize);
    }
  }

  /** Opens the journals again, so that they find the segments that were put beside theirs. */
  void reopen() throws IOException {
    use(provider);
  }

  KeyRing keys() {
    return keys;
  }

  /** Tells the operator that an encrypted record cannot be read. */
  IOException missingKey() {
    String advice =
        keys.isOn()
            ? " lacks the key of a stream: bring the file KEYS back from a backup"
            : " is encrypted: set key in the block jetstream";
    return new IOException("The store " + directory.path() + advice);
  }

  StoreDirectory directory() {
    return directory;
  }

  /** Space for a full disk. */
  Reserve reserve() {
    return reserve;
  }

  /** Where records are added. */
  Journal journal() {
    return journal;
  }

  /** True if compaction has moved anything since the store was made. */
  boolean hasCompacted() {
    return compacted != null;
  }

  /** Where compaction puts what it moves. */
  Journal compacted() throws IOException {
    if (compacted == null) {
      compacted = provider.open(directory.directory(COMPACTED), segmentSize);
    }
    return compacted;
  }

  /** The journal of a segment. */
  Journal of(Segment segment) {
    return segment.isCompacted ? compacted : journal;
  }

  /** The file of a segment's index. */
  Path index(Segment segment) {
    return index(segment.isCompacted, segment.number);
  }

  private Path index(boolean isCompacted, int number) {
    return indexes.resolve(SegmentFiles.name(number, folder(isCompacted)));
  }

  private static String folder(boolean isCompacted) {
    return isCompacted ? COMPACTED : "journal";
  }

  /** Keeps the file of a segment in a folder that no server touches, and returns that folder. */
  Path quarantine(Segment segment) throws IOException {
    Path quarantine = directory.directory("quarantine");
    String folder = folder(segment.isCompacted);
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(
            directory.path().resolve(folder), SegmentFiles.name(segment.number, "*"))) {
      for (Path file : found) {
        Path kept = quarantine.resolve(folder + '-' + segment.size + '-' + file.getFileName());
        if (!Files.exists(kept) && StoreBackup.pin(file, kept).equals(file)) {
          Files.copy(file, kept);
        }
      }
    }
    SegmentFiles.forceDirectory(quarantine);
    return quarantine;
  }

  int read(Segment segment, long offset, ByteBuffer into) throws IOException {
    return of(segment).read(Journal.position(segment.number, offset), into);
  }

  /** Deletes a segment and its index. */
  void delete(Segment segment) throws IOException {
    delete(segment.isCompacted, segment.number);
  }

  void delete(boolean isCompacted, int number) throws IOException {
    if (!provider.kind().equals(ReadOnlyJournals.KIND)) {
      Files.deleteIfExists(index(isCompacted, number));
    }
    (isCompacted ? compacted : journal).delete(number);
  }

  @Override
  public void close() throws IOException {
    try (directory;
        Journal first = journal;
        Journal other = compacted) {
      // in this order, from the last to the first
    }
  }
}
