package io.natrium.chronicle;

import io.natrium.chronicle.Document.Origin;
import io.natrium.chronicle.DocumentScan.Ending;
import io.natrium.spi.store.FileIdentity;
import io.natrium.spi.store.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.RollCycles;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueStore;
import net.openhft.chronicle.queue.impl.single.TableStoreWriteLock;
import net.openhft.chronicle.threads.Pauser;
import net.openhft.chronicle.wire.Wire;
import net.openhft.chronicle.wire.WireType;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends to the queue of a stream. Its documents are its only cursor, so a crash can neither skip
 * nor repeat one. After a failure, close it and open it again. Belongs to one thread.
 */
@NullMarked
final class StreamQueue implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(StreamQueue.class);

  /** The size limit is kept by deleting whole files, of which there are at least so many. */
  private static final int MIN_FILES = 8;

  /** A start reads the last file. It also has too few documents to need a second index. */
  private static final long MAX_FILE = 128 << 20;

  private static final int INDEX_SPACING = 1024;

  /** Bytes that cover the library's header and indexes, or the zeros behind the last document. */
  private static final int MARGIN = 256 << 10;

  private static final int PIECE = 64 << 10;

  private final QueueOptions options;
  private final long fileSize;
  private final SingleChronicleQueueBuilder builder;
  private final Wire scratch;
  private final QueueDirectory directory;
  private @Nullable SingleChronicleQueue queue;
  private @Nullable ExcerptAppender appender;
  private @Nullable OpenFile file;
  private Cursor cursor = Cursor.START;
  private int cycle;

  /** See {@link Origin#offset}. */
  private long offset;

  private long end;

  private record OpenFile(FileChannel channel, ZerosAhead zeros, FileIdentity identity) {}

  StreamQueue(QueueOptions options) throws IOException {
    this.options = options;
    if (Files.isRegularFile(options.directory())) {
      throw new IOException("dir names a file");
    }
    fileSize = Math.min(MAX_FILE, options.maxSize() / MIN_FILES);
    builder =
        Library.queue(options.directory())
            .rollCycle(RollCycles.FAST_DAILY)
            .indexSpacing(INDEX_SPACING)
            .timeProvider(() -> TimeUnit.DAYS.toMillis(cycle));
    scratch = WireType.BINARY_LIGHT.apply(Bytes.allocateElasticOnHeap());
    directory = new QueueDirectory(options);
    try {
      directory.requireSpace();
      recover();
    } catch (IOException | RuntimeException | InternalError e) {
      try (this) {
        throw e;
      }
    }
  }

  private void recover() throws IOException {
    NavigableSet<Integer> cycles = directory.cycles();
    if (Files.exists(directory.torn())) {
      rewrite();
      return;
    }
    if (!cycles.isEmpty() && directory.origin(directory.file(cycles.last())) == null) {
      // A crash has interrupted a roll. Tailers may already wait in a file that has its header.
      Path begun = directory.file(cycles.pollLast());
      if (!begun.equals(directory.file(cycles.isEmpty() ? 1 : cycles.last() + 1))) {
        throw QueueDirectory.foreign(begun);
      } else if (QueueDirectory.headerEnd(begun) == 0) {
        Files.delete(begun);
      }
    }
    Ending ending = cycles.isEmpty() ? Ending.ROLLED : scan(cycles.last());
    openQueue();
    if (ending == Ending.UNKNOWN || ending == Ending.OPEN && lastPublished() >= end) {
      LOG.warn(
          "The queue of {} is damaged behind sequence {}, as after a power loss, and is written again from there. Restart its tailers",
          options.title(),
          cursor.sequence());
      closeQueue();
      Files.move(directory.file(cycle), directory.torn());
      directory.fsync();
      rewrite();
      return;
    }
    appender = Objects.requireNonNull(queue).createAppender();
    if (ending == Ending.ROLLED || Files.exists(directory.file(cycle + 1))) {
      roll();
    } else {
      openFile();
      trim();
    }
  }

  /** Finds the cursor and the end of a file. */
  private Ending scan(int last) throws IOException {
    cycle = last;
    offset = directory.requireOrigin(directory.file(cycle)).offset();
    try (DocumentScan scan = new DocumentScan(directory.file(cycle))) {
      for (Document next = scan.next(); next != null; next = scan.next()) {
        cursor = next.advance(cursor);
      }
      end = scan.end();
      return scan.ending();
    }
  }

  /**
   * Where the last document begins according to the file's header, which the library never moves
   * back.
   */
  private long lastPublished() {
    try (SingleChronicleQueueStore store =
        Objects.requireNonNull(queue).storeForCycle(cycle, 0, false, null)) {
      return Objects.requireNonNull(store).writePosition();
    }
  }

  /** Copies the intact documents of the torn file to a new one, where they keep their indexes. */
  private void rewrite() throws IOException {
    Origin origin = directory.requireOrigin(directory.torn());
    cycle = origin.cycle();
    offset = origin.offset();
    cursor = origin.cursor();
    Files.deleteIfExists(directory.file(cycle));
    appender = openQueue().createAppender();
    begin();
    try (DocumentScan scan = new DocumentScan(directory.torn())) {
      for (Document next = scan.next(); next != null; next = scan.next()) {
        write(next, next.encode(scratch));
      }
    }
    fsync();
    Files.delete(directory.torn());
    directory.fsync();
  }

  private SingleChronicleQueue openQueue() throws IOException {
    if (Files.exists(directory.metadata()) && QueueDirectory.headerEnd(directory.metadata()) == 0) {
      Files.delete(directory.metadata());
    }
    Library.reserveMetadata(options.directory(), true);
    SingleChronicleQueue opened = builder.clone().build();
    queue = opened;
    if (opened.rollCycle() != RollCycles.FAST_DAILY || opened.metaStore().readOnly()) {
      throw QueueDirectory.foreign(directory.metadata());
    }
    try (TableStoreWriteLock lock =
        new TableStoreWriteLock(opened.metaStore(), Pauser::balanced, 0L)) {
      lock.forceUnlock(); // a killed server may have held it, with a PID that is in use again
    }
    return opened;
  }

  private OpenFile openFile() throws IOException {
    if (file != null) {
      file.channel().close();
    }
    Path path = directory.file(cycle);
    FileIdentity identity =
        FileIdentity.of(Files.exists(path) ? path : PrivateFiles.createGroupFile(path));
    FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE);
    OpenFile opened =
        new OpenFile(
            channel, new ZerosAhead(channel::write, end, directory::usableSpace), identity);
    file = opened;
    return opened;
  }

  private void roll() throws IOException {
    fsync();
    offset += end + MARGIN;
    Path full = directory.file(cycle++);
    begin();
    if (Files.exists(full)) {
      try (FileChannel channel = FileChannel.open(full, StandardOpenOption.WRITE)) {
        channel.force(false); // the library has marked its end
      }
    }
    trim();
  }

  private void begin() throws IOException {
    end = Files.exists(directory.file(cycle)) ? QueueDirectory.headerEnd(directory.file(cycle)) : 0;
    openFile().zeros().fill(MARGIN, 0);
    Origin origin = origin(cursor);
    write(origin, origin.encode(scratch));
    fsync();
    directory.fsync();
  }

  /** Makes room for the current file to become full. */
  private void trim() throws IOException {
    directory.deleteBefore(offset + fileSize + MARGIN - options.maxSize(), cycle);
    Objects.requireNonNull(queue).refreshDirectoryListing();
  }

  private Origin origin(Cursor at) {
    return new Origin(options.title(), cycle, offset, at);
  }

  Cursor cursor() {
    return cursor;
  }

  /** Appends documents, and goes on with the stream that was created at a time. */
  void append(List<Document> documents, long created) throws IOException {
    Objects.requireNonNull(file).identity().require();
    if (!documents.isEmpty()) {
      directory.requireSpace();
    }
    if (created != cursor.created()
        && documents.stream().noneMatch(Document.Reset.class::isInstance)) {
      Origin origin =
          origin(new Cursor(created, cursor.sequence(), cursor.lastMessage(), cursor.lastTime()));
      write(origin, origin.encode(scratch));
    }
    for (Document document : documents) {
      append(document);
    }
  }

  private void append(Document document) throws IOException {
    byte[] bytes = document.encode(scratch);
    if (bytes.length > Math.min(DocumentScan.MAX_DOCUMENT, fileSize - 2 * MARGIN)) {
      long sequence = document.advance(cursor).sequence();
      LOG.warn(
          "Message {} of {} is too large for its queue, which only marks it",
          sequence,
          options.title());
      append(new Document.TooLarge(sequence));
      return;
    }
    if (end + bytes.length + MARGIN > fileSize) {
      roll();
    }
    write(document, bytes);
  }

  private void write(Document document, byte[] bytes) throws IOException {
    Objects.requireNonNull(file).zeros().fill(end + bytes.length + PIECE, PIECE);
    end =
        Library.append(
                Objects.requireNonNull(appender),
                document instanceof Origin,
                bytes,
                0,
                bytes.length)
            + bytes.length;
    cursor = document.advance(cursor);
  }

  void fsync() throws IOException {
    if (file != null) {
      file.channel().force(false);
    }
  }

  private void closeQueue() {
    if (queue != null) {
      queue.close(); // and its appender
    }
  }

  @Override
  public void close() throws IOException {
    try (directory;
        FileChannel channel = file == null ? null : file.channel()) {
      closeQueue();
      if (channel != null) {
        channel.force(false);
      }
    }
  }
}
