package io.natrium.shared.log.engine;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.RecordEncoder;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.wal.BatchGroup;
import io.natrium.shared.log.wal.SegmentWriter;
import io.natrium.spi.store.PrivateFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The records that a {@link StoreRewrite} adds to a store. Blocks; belongs to one thread. */
public final class Insertions implements AutoCloseable {

  /** Says what to add. */
  public interface Source {
    void addTo(Insertions insertions) throws IOException;
  }

  /** The messages of a stream that a start has to replay between those that it has. */
  private static final class Merge {
    /** Where each is in the spool, by sequence. */
    final NavigableMap<Long, Long> waiting = new TreeMap<>();

    final ArrayDeque<Long> present = new ArrayDeque<>();
    boolean exists;
  }

  private final long segmentSize = JournalLog.Settings.durable().segmentSize();
  private final StoreFiles files;
  private final BatchGroup checkpoint;
  private final RecordEncoder encoder;
  private final List<Segment> segments = new ArrayList<>();
  private final Map<Long, Merge> merges = new TreeMap<>();
  private final Record spooled = new Record();
  private @Nullable SegmentWriter segment;
  private @Nullable RandomAccessFile spool;
  private long written;

  Insertions(StoreFiles files, BatchGroup checkpoint) {
    this.files = files;
    this.checkpoint = checkpoint;
    encoder = new RecordEncoder(files.keys());
  }

  /** Adds the state of a stream to the checkpoint. */
  public void addStream(Record state) {
    checkpoint.add(encoder.encode(state));
    found(state, false);
  }

  /**
   * Adds a message whose sequence is not above the last one that the checkpoint has for its stream.
   */
  public void addEarlier(Record message) throws IOException {
    if (segment == null) {
      segment = new SegmentWriter(files.compacted(), files.directory().secret(), 0);
    }
    written += RecordFormat.length(message);
    segment.add(encoder.encode(message));
    if (written >= segmentSize) {
      finishSegments();
    }
  }

  /** Adds any other message. */
  public void addLater(Record message) throws IOException {
    if (spool == null) {
      PrivateFiles.open(spoolPath(), StandardOpenOption.CREATE, StandardOpenOption.WRITE).close();
      spool = new RandomAccessFile(spoolPath().toFile(), "rw");
    }
    merge(message).waiting.put(message.sequence(), spool.getFilePointer());
    Record stored = encoder.encode(message);
    int length = RecordFormat.length(stored);
    byte[] bytes = new byte[RecordFormat.padded(length)];
    RecordFormat.write(stored, length, bytes, 0);
    spool.write(bytes);
  }

  private Path spoolPath() {
    return files.directory().path().resolve("SPOOL");
  }

  private Merge merge(Record record) {
    return merges.computeIfAbsent(record.stream(), any -> new Merge());
  }

  /** Learns of a state of the checkpoint, or of a record behind it. */
  void found(Record stored, boolean isRecent) {
    if (isRecent && stored.type() == RecordType.MESSAGE) {
      merge(stored).present.add(stored.sequence());
    } else if (!isRecent && stored.type() == RecordType.STREAM) {
      merge(stored).exists = true;
    }
  }

  /** The segments with the earlier messages. */
  List<Segment> finishSegments() throws IOException {
    if (segment != null) {
      segment.finish().ifPresent(segments::add);
      segment = null;
      written = 0;
    }
    return segments;
  }

  void behindCheckpoint(SegmentWriter target) throws IOException {
    for (Merge merge : merges.values()) {
      writeDue(merge, target);
    }
  }

  void behind(Record recent, SegmentWriter target) throws IOException {
    Merge merge = merge(recent);
    merge.exists |= recent.type() == RecordType.STREAM;
    if (recent.type() == RecordType.MESSAGE) {
      merge.present.remove();
    }
    writeDue(merge, target);
  }

  /**
   * Writes each message as early as its sequence allows, so that all later removals apply to it.
   */
  private void writeDue(Merge merge, SegmentWriter target) throws IOException {
    long next = merge.present.isEmpty() ? Long.MAX_VALUE : merge.present.element();
    while (spool != null && merge.exists && merge.waiting.lowerKey(next) != null) {
      spool.seek(merge.waiting.pollFirstEntry().getValue());
      byte[] bytes = new byte[Integer.reverseBytes(spool.readInt())];
      spool.readFully(bytes, Integer.BYTES, bytes.length - Integer.BYTES);
      target.add(RecordFormat.read(bytes, 0, bytes.length, spooled));
    }
  }

  @Override
  public void close() throws IOException {
    if (spool != null) {
      spool.close();
      Files.delete(spoolPath());
    }
  }
}
