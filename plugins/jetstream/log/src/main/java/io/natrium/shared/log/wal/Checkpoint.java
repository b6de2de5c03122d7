package io.natrium.shared.log.wal;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.chunk.Bytes;
import io.natrium.shared.log.files.ChunkFile;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.Erasure;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.format.BatchHeader;
import io.natrium.shared.log.format.CheckpointTypes;
import io.natrium.shared.log.format.OffsetSet;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.format.RecordScanner;
import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a log writes at the beginning of a segment, so that a start need not apply everything from
 * the first day on: which segments and chunks there are and which of their messages are released,
 * then the states of streams and consumers. All of it stands there twice, a disk block apart, so
 * that one bad block costs nothing.
 */
public final class Checkpoint {

  private static final int SEGMENT_HEAD = 24;

  private Checkpoint() {}

  /** Writes what a start has to know of a segment. */
  public static void add(BatchGroup to, Segment segment, int place) {
    byte[] payload = new byte[SEGMENT_HEAD + segment.dead().length()];
    RecordFormat.putInt(payload, 0, segment.isCompacted ? 1 : 0);
    RecordFormat.putInt(payload, 4, segment.isDamaged() ? 1 : 0);
    RecordFormat.putLong(payload, 8, segment.before);
    RecordFormat.putLong(payload, 16, segment.last());
    segment.dead().write(payload, SEGMENT_HEAD);
    Record record = new Record().set(RecordType.STREAM, segment.number, place, segment.size());
    record.message().wrap(payload).payload(0, payload.length);
    to.add(record, CheckpointTypes.SEGMENT);
  }

  /** Writes the chunk files that are needed, and returns the others. */
  public static List<ChunkFile> addChunkFiles(BatchGroup to, Chunks chunks) {
    return chunks.describe((file, state) -> addChunkFile(to, file, state));
  }

  private static void addChunkFile(BatchGroup to, ChunkFile file, Bytes state) {
    Record record = new Record().set(RecordType.STREAM, file.number, 0, file.size);
    record.message().wrap(state.array()).payload(0, state.position());
    to.add(record, CheckpointTypes.CHUNK_FILE);
  }

  /** Writes an erasure that a start has to make up for. */
  public static void add(BatchGroup to, Erasure erasure) {
    Segment in = erasure.segment();
    to.add(
        new Record().set(RecordType.STREAM, in.number, erasure.offset(), in.isCompacted ? 1 : 0),
        CheckpointTypes.ERASURE);
  }

  /** Writes the end. */
  public static void end(BatchGroup to) {
    to.add(new Record().set(RecordType.STREAM, 0, to.count(), 0), CheckpointTypes.END);
  }

  /** Takes the parts of a checkpoint. */
  public interface Output {
    void append(BatchGroup group, int flags) throws IOException;
  }

  /** Writes both copies. To a reader, the spacer between them is another end. */
  public static void write(BatchGroup records, Output output) throws IOException {
    BatchGroup spacer = records.another();
    spacer.addSpacer(CheckpointTypes.END, records.count() - 1);
    output.append(records, BatchHeader.CHECKPOINT);
    output.append(spacer, BatchHeader.CHECKPOINT | BatchHeader.SPACER);
    output.append(records, BatchHeader.CHECKPOINT);
    spacer.clear();
  }

  /** A checkpoint that was read. */
  static final class Found {

    /** Number of the batch before it. */
    long before;

    /** What was on stable storage before it. */
    long durable;

    /** Number of its last batch. */
    long last;

    /** Where it ends in its segment, or where the segment ends if that is cut. */
    long end;

    /** Where its records end; later than {@link #end} if the second copy has lost its header. */
    long recordsEnd;

    private final Map<Key, byte[]> records = new HashMap<>();
    private final List<byte[]> ordered = new ArrayList<>();
    private long count = -1;

    /** Intact records of both copies. */
    private long intact;

    /** Intact ends, of which each copy and the spacer have one. */
    private int ends;

    private boolean isCut;

    /** The last batch of the second copy, as the spacer implies; 0 without a spacer. */
    private long plannedLast;

    /** The same record in both copies has the same key. */
    private record Key(int type, int stream, long sequence, int length, int checksum) {}

    /** True if nothing of it is missing. */
    boolean isWhole() {
      return records.size() == count;
    }

    /** Whether it has both copies and the spacer, without damage. */
    boolean isIntact() {
      return plannedLast != 0 && intact == 2 * count && ends == 3 && !isCut;
    }

    /**
     * Keeps batches of the second copy that have lost their headers from passing for lost records.
     */
    void includeLostCopy(List<FoundBatch> batches, long lastDurable) {
      // After a crash between the copies, other batches have got their numbers.
      if (last < plannedLast
          && plannedLast <= lastDurable
          && batches.stream()
              .noneMatch(batch -> batch.number > last && batch.previous < plannedLast)) {
        last = plannedLast;
      }
    }

    /** The segments with their released messages, in order. Sizes and numbers are as they were. */
    List<Segment> segments(Segments table) {
      List<Segment> found = new ArrayList<>();
      ordered.stream()
          .filter(record -> record[8] == CheckpointTypes.SEGMENT)
          .sorted((a, b) -> Long.compare(RecordFormat.getLong(a, 16), RecordFormat.getLong(b, 16)))
          .forEach(record -> found.add(segment(record, table)));
      return found;
    }

    private static Segment segment(byte[] record, Segments table) {
      int at = RecordFormat.HEADER;
      Segment segment =
          table.create(
              RecordFormat.getInt(record, at) != 0,
              RecordFormat.getInt(record, 12),
              RecordFormat.getLong(record, at + 8));
      if (RecordFormat.getInt(record, at + 4) != 0) {
        segment.markDamaged();
      }
      segment.endAt(RecordFormat.getLong(record, 24), RecordFormat.getLong(record, at + 16));
      int length = RecordFormat.getInt(record, 0);
      segment.restoreDead(OffsetSet.read(record, at + SEGMENT_HEAD, length - at - SEGMENT_HEAD));
      return segment;
    }

    /** Adds the chunk files to a table. */
    void chunkFiles(Chunks table) {
      for (byte[] record : ordered) {
        if (record[8] == CheckpointTypes.CHUNK_FILE) {
          Bytes state = new Bytes(record, RecordFormat.HEADER);
          table.restore(RecordFormat.getInt(record, 12), RecordFormat.getLong(record, 24), state);
        }
      }
    }

    /** The erasures in some segments. */
    List<Erasure> erasures(List<Segment> segments) {
      List<Erasure> found = new ArrayList<>();
      for (byte[] record : ordered) {
        if (record[8] == CheckpointTypes.ERASURE) {
          segments.stream()
              .filter(one -> one.number == RecordFormat.getInt(record, 12))
              .filter(one -> one.isCompacted == (RecordFormat.getLong(record, 24) == 1))
              .forEach(one -> found.add(new Erasure(one, RecordFormat.getLong(record, 16))));
        }
      }
      return found;
    }

    /** The states of a type, as they were added. */
    List<byte[]> states(RecordType type) {
      return ordered.stream().filter(record -> record[8] == type.ordinal()).toList();
    }

    private void add(byte[] bytes, int at, int length) {
      if (bytes[at + 8] == CheckpointTypes.END) {
        count = RecordFormat.getLong(bytes, at + 16);
        ends++;
        return;
      }
      intact++;
      Key key =
          new Key(
              bytes[at + 8],
              RecordFormat.getInt(bytes, at + 12),
              RecordFormat.getLong(bytes, at + 16),
              length,
              RecordFormat.getInt(bytes, at + 4));
      if (!records.containsKey(key)) {
        byte[] record = new byte[RecordFormat.padded(length)];
        System.arraycopy(bytes, at, record, 0, length);
        records.put(key, record);
        ordered.add(record);
      }
    }
  }

  /** Reads the checkpoint at the beginning of a segment, whose first batches are given. */
  static @Nullable Found read(
      Journal journal, Journal.Segment segment, long secret, List<FoundBatch> batches)
      throws IOException {
    Found found = new Found();
    long nextBatch = segment.size();
    for (FoundBatch batch : batches) {
      if (!batch.isCheckpoint()) {
        nextBatch = batch.offset;
        break;
      }
      if (found.last == 0) {
        found.before = batch.previous;
        found.durable = batch.durable;
      }
      if ((batch.flags & BatchHeader.SPACER) != 0) {
        found.plannedLast = batch.number + batch.previous - found.before;
      }
      found.last = batch.number;
      found.end = batch.end;
    }
    if (found.last == 0) {
      return null;
    }
    found.recordsEnd =
        lastEnd(journal, new Journal.Segment(segment.number(), nextBatch), secret, found);
    new RecordScanner(
            journal,
            new Journal.Segment(segment.number(), found.recordsEnd),
            0,
            secret,
            new RecordScanner.Receiver() {
              @Override
              public void record(long offset, byte[] bytes, int at, int length) {
                found.add(bytes, at, length);
              }

              @Override
              public void lost() {
                // the other copy may have it; isWhole tells
              }
            })
        .run(0, 0, Long.MAX_VALUE);
    found.isCut = found.end > segment.size();
    found.end = Math.min(found.end, segment.size());
    return found;
  }

  /** Looks for the end of a copy among the records whose batch has no header any more. */
  private static long lastEnd(Journal journal, Journal.Segment upTo, long secret, Found found)
      throws IOException {
    long[] end = {found.end};
    new RecordScanner(
            journal,
            upTo,
            found.end,
            secret,
            new RecordScanner.Receiver() {
              @Override
              public void record(long offset, byte[] bytes, int at, int length) {
                if (bytes[at + 8] == CheckpointTypes.END) {
                  end[0] = offset + RecordFormat.padded(length);
                }
              }

              @Override
              public void lost() {
                // the recovery reports it
              }
            })
        .run(found.end, found.last, Long.MAX_VALUE);
    return end[0];
  }
}
