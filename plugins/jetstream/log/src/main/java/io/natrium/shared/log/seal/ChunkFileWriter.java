package io.natrium.shared.log.seal;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.chunk.Bytes;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.chunk.ChunkWriter;
import io.natrium.shared.log.chunk.Codec;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.shared.log.files.Adoption;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.OffsetSet;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.spi.session.Message;
import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sorts messages by stream into new chunk files. One large stream is written as it comes. The
 * others wait in memory, and the small ones among them share a file. Blocks; belongs to one thread
 * at a time, and keeps its buffers from one sealing to the next.
 */
public final class ChunkFileWriter {

  /** How the messages of a stream are stored. */
  public record Encoding(Codec codec, @Nullable DataKey key) {}

  /** A file that was written. */
  public static final class NewFile {
    public final List<NewChunk> chunks = new ArrayList<>();
    public int number;
    public long size;

    /** Null unless it is the file of a segment. */
    @Nullable Adoption adoption;
  }

  /** A chunk that is written, and where its messages came from. */
  public static final class NewChunk {

    /** For each message: its sequence and former position as differences, and its length. */
    final Bytes moves = new Bytes();

    public ChunkDescriptor descriptor;
    public long offset;
    public long footerOffset;
    public long weight;

    /** Whether it had to end although its stream went on. */
    boolean wasCut;

    private long sequence;
    private long from;

    /**
     * Notes a message and its former position. Returns the bytes of its subject, headers and
     * payload.
     */
    int add(Record record, long position) {
      Message message = record.message();
      int length = message.subjectLength() + message.headerLength() + message.payloadLength();
      moves.put(record.sequence() - sequence).putSigned(position - from).put(length);
      sequence = record.sequence();
      from = position;
      weight += Position.size(Position.inChunk(0, 0, length));
      return length;
    }

    /** The sum of {@link Position#size} over the messages that came from some offsets. */
    long weightOf(OffsetSet offsets) {
      long sum = 0;
      long position = 0;
      for (Bytes at = new Bytes(moves.array(), 0); at.position() < moves.position(); ) {
        at.get(); // the sequence
        position += at.getSigned();
        at.get(); // the length
        sum += offsets.contains(Position.offset(position)) ? Position.size(position) : 0;
      }
      return sum;
    }
  }

  private static final int PAGE = 256 << 10;

  /** An fsync of the log may wait behind all that a sealing has not fsynced yet. */
  private static final int MAX_UNSYNCED = 1 << 20;

  private final StoreFiles files;
  private final Predicate<Message> keepsHeaders;

  /** A stream with this many bytes gets a file of its own, which its deletion can delete. */
  private final long largeStream;

  private final long maxFileSize;
  private final long maxWaiting;
  private final long maxSpareBytes;
  private final Map<Long, StreamOutput> outputs = new LinkedHashMap<>();
  private final List<NewFile> written = new ArrayList<>();

  /** The frames that wait, of all streams, in the order in which they came. */
  private final List<byte[]> pages = new ArrayList<>();

  private int pagesUsed;
  private Frames frames;
  private byte[] staging = {};
  private int staged;
  private long unsynced;
  private NewFile file = new NewFile();

  /** The stream that is written as it comes, and the one that got the last message. */
  private @Nullable StreamOutput direct;

  private @Nullable StreamOutput recent;
  private long waiting;
  private boolean hasLargeBuffers;

  /** Files with a higher number belong to the sealing that runs, or that has failed. */
  private int lastKept;

  private boolean hasLeftovers;

  public ChunkFileWriter(
      StoreFiles files, long segmentSize, long heap, Predicate<Message> keepsHeaders) {
    this.files = files;
    this.keepsHeaders = keepsHeaders;
    largeStream = segmentSize / 16;
    maxFileSize = segmentSize + segmentSize / 2;
    maxWaiting = Math.min(maxFileSize, heap / 32);
    maxSpareBytes = Math.min(16 << 20, heap / 16);
    frames = new Frames(maxSpareBytes);
  }

  /** Begins a sealing. */
  void begin() throws IOException {
    discard();
    List<Journal.Segment> kept = files.chunks().segments();
    lastKept = kept.isEmpty() ? 0 : kept.get(kept.size() - 1).number();
    hasLeftovers = true;
    staging = staging.length > 0 ? staging : new byte[(int) Math.min(PAGE, maxFileSize)];
  }

  /** Makes the file of a segment the next file; false if that is not possible. */
  boolean adopt(Candidate candidate, int checksumKey) throws IOException {
    flush();
    if (!files.adopt(candidate.segment)) {
      return false;
    }
    file.size = candidate.segment.size();
    candidate.finish(file, checksumKey, frames, (bytes, length) -> write(bytes, 0, length));
    endFile();
    return true;
  }

  /** Adds a message. One that does not ascend begins another chunk. */
  void add(Record message, Encoding encoding, long from) throws IOException {
    StreamOutput to = recent;
    if (to == null || to.stream != message.stream()) {
      to = outputs.computeIfAbsent(message.stream(), StreamOutput::new);
      recent = to;
    }
    if (message.message().payloadLength() >= maxWaiting / 2) {
      to.goDirect(); // at once, or the pages would grow to hold it
    }
    int length = to.add(message, encoding, from);
    hasLargeBuffers |= length > 4 * PAGE;
    to.added += length;
    if (to.added >= maxWaiting / 2) {
      // Cut off by a flush, its chunk could stay so small that it is merged and cut without end.
      to.goDirect();
    }
    waiting += to == direct ? 0 : length;
    if (waiting >= maxWaiting || file.size >= maxFileSize) {
      flush();
    }
  }

  /** Lets the next message of a stream begin another chunk. */
  void endChunk(long stream) throws IOException {
    StreamOutput output = outputs.get(stream);
    if (output != null) {
      output.endChunk();
    }
  }

  /** Puts all on stable storage. */
  List<NewFile> finish() throws IOException {
    flush();
    fsync();
    List<NewFile> all = List.copyOf(written);
    hasLeftovers = false;
    discard();
    return all;
  }

  /** Deletes what an unfinished sealing has written. */
  void discard() throws IOException {
    clear();
    written.clear();
    file = new NewFile();
    staged = 0;
    if (hasLargeBuffers) {
      trim();
    }
    if (hasLeftovers) {
      Journal journal = files.chunks();
      journal.roll();
      for (Journal.Segment segment : journal.segments()) {
        if (segment.number() > lastKept) {
          journal.delete(segment.number());
        }
      }
      journal.force(); // closes the files, which frees their space
      hasLeftovers = false;
    }
  }

  /** Frees the buffers, between two sealings. */
  void trim() {
    pages.clear();
    staging = new byte[0];
    frames = new Frames(maxSpareBytes);
    hasLargeBuffers = false;
  }

  private void clear() {
    outputs.clear();
    direct = null;
    recent = null;
    waiting = 0;
    pagesUsed = 0;
  }

  private void flush() throws IOException {
    for (StreamOutput output : outputs.values()) {
      output.endChunk();
    }
    if (direct != null) {
      outputs.remove(direct.stream).place(0);
      endFile();
    }
    for (StreamOutput output : outputs.values()) {
      if (output.size >= largeStream) {
        output.writeWaiting();
        output.place(0);
        endFile();
      }
    }
    for (StreamOutput output : outputs.values()) {
      if (output.size < largeStream) {
        output.place(file.size);
        output.writeWaiting();
      }
    }
    endFile();
    clear();
  }

  private void write(byte[] bytes, int offset, int length) throws IOException {
    if (staged + length > staging.length || length >= staging.length / 4) {
      append(staging, 0, staged);
      staged = 0;
    }
    if (length >= staging.length / 4) {
      append(bytes, offset, length);
    } else {
      System.arraycopy(bytes, offset, staging, staged, length);
      staged += length;
    }
    file.size += length;
  }

  private void append(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; done += MAX_UNSYNCED) {
      if (unsynced >= MAX_UNSYNCED) {
        fsync();
      }
      int piece = Math.min(length - done, MAX_UNSYNCED);
      file.number =
          Journal.segment(files.chunks().append(ByteBuffer.wrap(bytes, offset + done, piece)));
      unsynced += piece;
    }
  }

  private void fsync() throws IOException {
    unsynced = 0;
    files.chunks().force();
  }

  private void endFile() throws IOException {
    append(staging, 0, staged);
    staged = 0;
    if (file.size > 0) {
      files.chunks().roll();
      written.add(file);
      file = new NewFile();
    }
  }

  /** The chunks of one stream, one behind the other. */
  private final class StreamOutput implements ChunkWriter.Output {
    private final long stream;
    private final List<NewChunk> chunks = new ArrayList<>(1);

    /** Offset in the pages and length of each piece that waits. */
    private final Bytes pieces = new Bytes();

    private @Nullable ChunkWriter writer;
    private NewChunk chunk;
    private long size;

    /** Bytes of its messages before compression. */
    private long added;

    StreamOutput(long stream) {
      this.stream = stream;
    }

    int add(Record record, Encoding encoding, long from) throws IOException {
      if (writer == null || !writer.takes(record.sequence(), encoding.key())) {
        if (writer != null) {
          chunk.wasCut = true;
        }
        endChunk();
        writer =
            new ChunkWriter(stream, encoding.codec(), encoding.key(), keepsHeaders, frames, this);
        chunk = new NewChunk();
        chunk.offset = size;
        chunks.add(chunk);
      }
      writer.add(record.sequence(), record.time(), record.message());
      return RecordFormat.HEADER + chunk.add(record, from);
    }

    void endChunk() throws IOException {
      if (writer != null) {
        chunk.descriptor = writer.finish();
        writer = null;
      }
    }

    @Override
    public void write(byte[] bytes, int length) throws IOException {
      size += length;
      if (size >= largeStream) {
        goDirect();
      }
      if (direct == this) {
        ChunkFileWriter.this.write(bytes, 0, length);
        return;
      }
      for (int done = 0; done < length; ) {
        if (pagesUsed / PAGE == pages.size()) {
          pages.add(new byte[PAGE]);
        }
        int piece = Math.min(length - done, PAGE - pagesUsed % PAGE);
        System.arraycopy(bytes, done, pages.get(pagesUsed / PAGE), pagesUsed % PAGE, piece);
        pieces.put(pagesUsed).put(piece);
        pagesUsed += piece;
        done += piece;
      }
    }

    /** Is written as it comes from now on, unless another stream is. */
    void goDirect() throws IOException {
      if (direct == null) {
        direct = this;
        writeWaiting();
      }
    }

    void writeWaiting() throws IOException {
      int end = pieces.position();
      for (pieces.position(0); pieces.position() < end; ) {
        int at = pieces.getInt();
        ChunkFileWriter.this.write(pages.get(at / PAGE), at % PAGE, pieces.getInt());
      }
    }

    /** Notes that its bytes begin at an offset of the current file. */
    void place(long offset) {
      for (NewChunk each : chunks) {
        each.offset += offset;
        each.footerOffset = each.offset + each.descriptor.blocksLength();
      }
      file.chunks.addAll(chunks);
    }
  }
}
