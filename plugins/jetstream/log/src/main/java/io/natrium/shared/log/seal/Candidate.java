package io.natrium.shared.log.seal;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.chunk.ChunkWriter;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.chunk.RecordChunkWriter;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.shared.log.files.Adoption;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.format.OffsetSet;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.journal.AdoptingJournal.Range;
import io.natrium.shared.log.seal.ChunkFileWriter.NewChunk;
import io.natrium.shared.log.seal.ChunkFileWriter.NewFile;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A segment that may become the chunk file of one stream. Its footers are built while its records
 * are applied, so that its messages are neither read back nor written again. Owner: the log's
 * thread, and then that of a sealing.
 */
final class Candidate {
  /** The share of a file that must be live messages of its stream. */
  static final double MIN_SHARE = 0.9;

  /** Each gap in the sequences begins a chunk, and each chunk stands in every checkpoint. */
  private static final int MAX_CHUNKS = 16;

  /** Each stands in a checkpoint until it is overwritten. */
  private static final int MAX_FOREIGN_RANGES = 8192;

  /** To overwrite a range writes at least a page, so with more the adoption saves little. */
  private static final int MAX_FOREIGN_PAGES = 1024;

  private static final int PAGE = 4096;

  /** Zeros before the footers, at which a reader of Chronicle Queue stops. */
  private static final int END_MARK = 64;

  /** About so many bytes of a record's header are saved in a copied chunk. */
  private static final int HEADER_SAVING = 20;

  private record Part(RecordChunkWriter writer, NewChunk chunk) {}

  final Segment segment;
  private final Predicate<Message> keepsHeaders;
  private final List<Part> parts = new ArrayList<>();
  private final List<Range> foreign = new ArrayList<>();

  private long[] others = new long[8];
  private int otherCount;
  private @Nullable Part part;
  private long stream = -1;
  private long sequence = -1;
  private long batch;

  /** Where the last record ends. */
  private long end;

  /** Where the foreign records begin that reach to {@link #end}, if there are any. */
  private long foreignFrom;

  private long lastForeignPage;
  private int foreignPages;

  /** Bytes of the stream's messages as they are stored. */
  private long bytes;

  /** The sum of {@link Position#size} over the messages of all streams. */
  private long weight;

  Candidate(Segment segment, Predicate<Message> keepsHeaders) {
    this.segment = segment;
    this.keepsHeaders = keepsHeaders;
    batch = segment.before;
  }

  /** The stream, -1 until it is chosen. */
  long stream() {
    return stream;
  }

  void choose(long chosen) {
    stream = chosen;
  }

  /** Counts a batch; false if one was skipped, whose failed write may have left anything. */
  boolean addBatch(long number) {
    return number == ++batch;
  }

  /** Adds a message of the stream; false if it does not fit the chunks so far. */
  boolean addMessage(Record message, @Nullable DataKey key, long position, int length) {
    long offset = Position.offset(position);
    if (part == null || !part.writer().takes(message.sequence(), key)) {
      if (message.sequence() <= sequence || parts.size() == MAX_CHUNKS) {
        return false;
      }
      part =
          new Part(
              new RecordChunkWriter(stream, message.sequence(), key, keepsHeaders), new NewChunk());
      part.chunk().offset = parts.isEmpty() ? 0 : offset;
      parts.add(part);
    }
    part.writer()
        .add((int) (offset - part.chunk().offset), length, message.time(), message.message());
    part.chunk().add(message, position);
    sequence = message.sequence();
    bytes += RecordFormat.padded(length);
    weight += Position.size(position);
    skipTo(offset + RecordFormat.padded(length));
    return true;
  }

  void addOtherMessage(long position, int length) {
    if (otherCount == others.length) {
      others = Arrays.copyOf(others, 2 * otherCount);
    }
    others[otherCount++] = position;
    weight += Position.size(position);
    addForeign(Position.offset(position), length);
  }

  /** Adds bytes that have to be overwritten after the adoption. */
  void addForeign(long offset, int length) {
    if (offset != end) {
      skipTo(offset);
    }
    end += RecordFormat.padded(length);
  }

  private void skipTo(long offset) {
    if (foreignFrom < end) {
      foreignPages += foreignFrom / PAGE == lastForeignPage ? 0 : 1;
      lastForeignPage = end / PAGE;
      foreign.add(new Range(foreignFrom, (int) (end - foreignFrom)));
    }
    foreignFrom = offset;
    end = offset;
  }

  /** Whether a segment of some size can still be adopted. An estimate, on the log's thread. */
  boolean isPromising(long size) {
    long released = weight - segment.live();
    return Math.max(end - bytes, released) <= (1 - MIN_SHARE) * Math.max(size, end)
        && foreign.size() <= MAX_FOREIGN_RANGES
        && foreignPages <= MAX_FOREIGN_PAGES;
  }

  long heapBytes() {
    long sum = (long) Long.BYTES * others.length;
    for (int i = 0; i < parts.size(); i++) {
      sum += parts.get(i).writer().heapBytes() + parts.get(i).chunk().moves.array().length;
    }
    return sum;
  }

  /** Whether it knows all of its segment, and the stream's messages that are not dead fill that. */
  boolean isAdoptable(OffsetSet dead) {
    long live = bytes;
    for (int i = 0; i < parts.size() && dead.size() > 0; i++) {
      live -= parts.get(i).chunk().weightOf(dead);
    }
    return batch == segment.last() && end == segment.size() && live >= MIN_SHARE * end;
  }

  /** The positions of the other streams' messages. */
  long[] others() {
    return Arrays.copyOf(others, otherCount);
  }

  /** Appends the footers to the adopted file, and describes it. The last call. */
  void finish(NewFile file, int checksumKey, Frames frames, ChunkWriter.Output output)
      throws IOException {
    skipTo(end);
    output.write(new byte[END_MARK], END_MARK);
    long overhead = end - bytes;
    for (int i = 0; i < parts.size(); i++) {
      NewChunk chunk = parts.get(i).chunk();
      chunk.wasCut = i + 1 < parts.size();
      long until = chunk.wasCut ? parts.get(i + 1).chunk().offset : end + END_MARK;
      chunk.footerOffset = file.size;
      chunk.descriptor = parts.get(i).writer().finish((int) (until - chunk.offset), frames, output);
      overhead += (long) HEADER_SAVING * chunk.descriptor.count();
      file.chunks.add(chunk);
    }
    file.adoption = new Adoption(checksumKey, overhead, List.copyOf(foreign));
  }
}
