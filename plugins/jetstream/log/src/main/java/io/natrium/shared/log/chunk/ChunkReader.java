package io.natrium.shared.log.chunk;

import io.natrium.shared.log.encryption.DataKey;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the parts of one chunk. A wrong checksum counts as damage only on a second read, and a
 * damaged footer is rebuilt from the blocks. Blocks; belongs to one thread.
 */
public final class ChunkReader {
  /** Where the bytes of a chunk are. */
  public interface Input {
    /** Reads to the beginning of an array, and returns how many of the bytes there are. */
    int read(int offset, byte[] into, int length) throws IOException;
  }

  private final ChunkDescriptor chunk;
  private final Input input;
  private final @Nullable DataKey key;
  private final Frames frames;
  private final @Nullable RecordBlocks records;
  private byte[] scratch = {};
  private boolean isFooterDamaged;

  /**
   * Makes a reader.
   *
   * @param key of an encrypted chunk; {@link #table} and {@link #damaged} do without it
   */
  public ChunkReader(ChunkDescriptor chunk, Input input, @Nullable DataKey key, Frames frames) {
    this(chunk, input, key, frames, null);
  }

  /** Makes a reader likewise; with {@code records}, one of an adopted chunk. */
  public ChunkReader(
      ChunkDescriptor chunk,
      Input input,
      @Nullable DataKey key,
      Frames frames,
      @Nullable RecordBlocks records) {
    this.records = records;
    this.chunk = chunk;
    this.input = input;
    this.key = key;
    this.frames = frames;
  }

  /** Whether a part of the footer that was read so far is damaged. */
  public boolean isFooterDamaged() {
    return isFooterDamaged;
  }

  private boolean readIntact(int offset, byte[] into, int length) throws IOException {
    for (int read = 0; read < 2; read++) {
      readPadded(offset, into, length);
      if (frames.isIntact(into, 0, length, chunk.id())) {
        return true;
      }
    }
    return false;
  }

  private void readPadded(int offset, byte[] into, int length) throws IOException {
    Arrays.fill(into, input.read(offset, into, length), length, (byte) 0);
  }

  /** An array of at least a length, which the next call hands out again. */
  public byte[] scratch(int length) {
    scratch = scratch.length >= length ? scratch : new byte[Math.max(length, 2 * scratch.length)];
    return scratch;
  }

  /** The body of a frame of the footer, null if it is damaged. */
  private @Nullable Bytes footer(int offset, int length) throws IOException {
    byte[] frame = new byte[length];
    if (!readIntact(chunk.blocksLength() + offset, frame, length)) {
      isFooterDamaged = true;
      return null;
    }
    if (Frames.isDecoded(frame)) {
      return new Bytes(frame, Frames.HEADER);
    }
    byte[] decoded = new byte[Frames.decodedLength(frame)];
    frames.decode(frame, key, chunk.id(), decoded);
    return new Bytes(decoded, Frames.HEADER);
  }

  /** Reads where the blocks are. */
  public BlockTable table() throws IOException {
    Bytes stored = footer(0, chunk.tableLength());
    if (stored != null) {
      return BlockTable.read(stored, records != null);
    }
    if (records != null) {
      return rebuildTable(records);
    }
    BlockTable table = findBlocks();
    return isWhole(table) ? table : findBlocks();
  }

  private static boolean isWhole(BlockTable table) {
    for (int block = 0; block < table.size(); block++) {
      if (table.length(block) == 0) {
        return false;
      }
    }
    return true;
  }

  private BlockTable findBlocks() throws IOException {
    byte[] all = new byte[chunk.blocksLength()];
    int end = input.read(0, all, all.length);
    BlockTable table = new BlockTable();
    long budget = 8L * end; // payloads may hold any number of false headers
    int at = 0;
    int intactEnd = 0;
    while (at + Frames.HEADER <= end && budget > 0) {
      int length = Bytes.intAt(all, at) == Frames.MAGIC ? Frames.length(all, at) : 0;
      length = length > 0 && length <= end - at ? length : 0;
      if (frames.isIntact(all, at, length, chunk.id())) {
        addDamaged(table, all, intactEnd, at, Frames.first(all, at));
        table.add(at, length, Frames.count(all, at));
        at += length;
        intactEnd = at;
      } else {
        budget -= length;
        at++;
      }
    }
    addDamaged(table, all, intactEnd, all.length, chunk.count());
    return table;
  }

  /**
   * Adds what lies between two intact blocks. A plain block that still has its header can be
   * salvaged.
   */
  private void addDamaged(BlockTable table, byte[] all, int from, int to, int until) {
    int first = table.first(table.size());
    if (chunk.isPlain() && to - from > FramedBlock.MESSAGES && Frames.first(all, from) == first) {
      int length = Frames.length(all, from);
      int count = Frames.count(all, from);
      if (count > 0
          && first + count <= until
          && length <= to - from
          && length > FramedBlock.MESSAGES + Character.BYTES * count) {
        table.add(from, length, count);
      }
    }
    addGap(table, until);
  }

  private BlockTable rebuildTable(RecordBlocks parser) throws IOException {
    byte[] all = new byte[chunk.blocksLength()];
    int[] offsets = readRecords(parser, 0, all, all.length, 0, chunk.count());
    BlockTable table = new BlockTable();
    for (int ordinal = 0; ordinal < offsets.length; ordinal++) {
      if (offsets[ordinal] != RecordBlocks.MISSING) {
        addGap(table, ordinal);
        table.addRecord(offsets[ordinal], parser.length(all, offsets[ordinal]));
      }
    }
    addGap(table, chunk.count());
    return table;
  }

  private int[] readRecords(
      RecordBlocks parser, int offset, byte[] into, int length, int first, int count)
      throws IOException {
    int[] offsets = parser.find(into, input.read(offset, into, length), first, count);
    for (int each : offsets) {
      if (each == RecordBlocks.MISSING) {
        return parser.find(into, input.read(offset, into, length), first, count);
      }
    }
    return offsets;
  }

  private static void addGap(BlockTable table, int until) {
    int missing = until - table.first(table.size());
    if (missing > 0) {
      table.add(0, 0, missing);
    }
  }

  /**
   * Reads and decodes a block. Its damaged messages, which may be all, cannot be read from it.
   *
   * @param arrays gives the array for the result, of at least a length
   */
  public MessageBlock block(BlockTable table, int block, IntFunction<byte[]> arrays)
      throws IOException {
    int length = table.length(block);
    int first = table.first(block);
    int count = table.count(block);
    if (records != null) {
      byte[] bytes = arrays.apply(length);
      return records.decode(
          bytes, first, readRecords(records, table.offset(block), bytes, length, first, count));
    }
    byte[] frame = chunk.isPlain() ? arrays.apply(length) : frames.stored(length);
    if (length == 0 || !readIntact(table.offset(block), frame, length)) {
      return length > 0 && chunk.isPlain()
          ? salvage(frame, length, first, count)
          : FramedBlock.lost(chunk.isPlain() ? frame : new byte[0], first, count);
    }
    if (chunk.isPlain()) {
      return new FramedBlock(frame, length, first, count, true, null);
    }
    int decodedLength = Frames.decodedLength(frame);
    byte[] decoded = arrays.apply(decodedLength);
    try {
      frames.decode(frame, key, chunk.id(), decoded);
    } catch (CorruptChunkException e) {
      return FramedBlock.lost(decoded, first, count); // its readers report the loss
    }
    return new FramedBlock(decoded, decodedLength, first, count, false, null);
  }

  private FramedBlock salvage(byte[] frame, int length, int first, int count) throws IOException {
    FramedBlock block = FramedBlock.salvage(frame, length, first, count, frames);
    ChunkIndex index = block.isAllLost() && count > 1 ? storedIndex(subjects()) : null;
    if (index != null) {
      for (ChunkIndex.Cursor at = index.cursor(); at.next() && at.ordinal() <= first; ) {
        if (at.ordinal() == first && block.mendHeader(at.sequence(), at.time(), frames)) {
          return FramedBlock.salvage(frame, length, first, count, frames);
        }
      }
    }
    return block;
  }

  private @Nullable ChunkIndex storedIndex(@Nullable ChunkSubjects subjects) throws IOException {
    Bytes messages = footer(chunk.tableLength() + chunk.subjectsLength(), chunk.messagesLength());
    return subjects == null || messages == null
        ? null
        : new ChunkIndex(subjects, messages.array(), chunk.count(), false);
  }

  /** Reads the subjects alone; null if they are damaged, and only {@link #index} has them. */
  public @Nullable ChunkSubjects subjects() throws IOException {
    Bytes stored = footer(chunk.tableLength(), chunk.subjectsLength());
    return stored == null ? null : ChunkSubjects.read(stored);
  }

  /**
   * Reads the index.
   *
   * @param keepsHeaders as for {@link ChunkWriter}, in case it has to be rebuilt
   */
  public ChunkIndex index(Predicate<Message> keepsHeaders) throws IOException {
    return index(subjects(), keepsHeaders);
  }

  /** Reads the index likewise, given the result of {@link #subjects}. */
  public ChunkIndex index(@Nullable ChunkSubjects subjects, Predicate<Message> keepsHeaders)
      throws IOException {
    ChunkIndex stored = storedIndex(subjects);
    if (stored != null) {
      return stored;
    }
    IndexBuilder builder = new IndexBuilder(keepsHeaders);
    ChunkMessage found = new ChunkMessage();
    BlockTable table = table();
    for (int number = 0; number < table.size(); number++) {
      MessageBlock block = block(table, number, this::scratch);
      for (int ordinal = block.first(); ordinal < block.limit(); ordinal++) {
        if (block.read(ordinal, found)) {
          builder.add(found.sequence(), found.time(), found.message());
        } else {
          builder.addLost();
        }
      }
    }
    return builder.build();
  }

  /** Checks all of the chunk, and returns the ordinals of the messages that are damaged. */
  public BitSet damaged() throws IOException {
    BitSet damaged = new BitSet();
    ChunkMessage found = new ChunkMessage();
    BlockTable table = table();
    for (int number = 0; number < table.size(); number++) {
      int length = table.length(number);
      if (records != null) {
        int first = table.first(number);
        int[] offsets =
            readRecords(
                records, table.offset(number), scratch(length), length, first, table.count(number));
        for (int index = 0; index < offsets.length; index++) {
          damaged.set(first + index, offsets[index] == RecordBlocks.MISSING);
        }
      } else if (chunk.isPlain()) {
        MessageBlock block = block(table, number, this::scratch);
        for (int ordinal = block.first(); ordinal < block.limit(); ordinal++) {
          damaged.set(ordinal, !block.read(ordinal, found));
        }
      } else if (length == 0 || !readIntact(table.offset(number), scratch(length), length)) {
        damaged.set(table.first(number), table.first(number + 1));
      }
    }
    int offset = chunk.blocksLength() + chunk.tableLength();
    for (int length : new int[] {chunk.subjectsLength(), chunk.messagesLength()}) {
      isFooterDamaged |= !readIntact(offset, scratch(length), length);
      offset += length;
    }
    return damaged;
  }
}
