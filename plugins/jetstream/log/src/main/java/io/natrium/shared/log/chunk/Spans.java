package io.natrium.shared.log.chunk;

import io.natrium.shared.log.encryption.DataKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Divides the blocks of a chunk into runs that are each worth one request to a remote store. Much
 * smaller than the {@link BlockTable}, so it can stay in memory. Immutable.
 */
public final class Spans {
  /** About so many bytes of a span once it is decoded, unless one message has more. */
  public static final int BYTES = 512 << 10;

  /** The first ordinal and the offset of each span, and those behind the last one. */
  private final int[] firsts;

  private final int[] offsets;

  /** Divides a chunk. */
  public Spans(ChunkDescriptor chunk, BlockTable table) {
    int[] begins = new int[table.size() + 1];
    int count = 0;
    long bytes = BYTES;
    for (int block = 0; block < table.size(); block++) {
      if (bytes >= BYTES) {
        begins[count++] = block;
        bytes = 0;
      }
      bytes += Math.max(table.length(block), chunk.codec().blockSize);
    }
    firsts = new int[count + 1];
    offsets = new int[count + 1];
    for (int span = 0; span < count; span++) {
      firsts[span] = table.first(begins[span]);
      offsets[span] = table.offset(begins[span]);
    }
    firsts[count] = chunk.count();
    offsets[count] = chunk.blocksLength();
  }

  /** Number of spans. */
  public int size() {
    return firsts.length - 1;
  }

  /** The span with the message of an ordinal. */
  public int of(int ordinal) {
    int found = Arrays.binarySearch(firsts, ordinal);
    return found >= 0 ? found : -found - 2;
  }

  /** Ordinal of the first message of a span; the number of messages for {@link #size}. */
  public int first(int span) {
    return firsts[span];
  }

  /** Where a span begins in the chunk. */
  public int offset(int span) {
    return offsets[span];
  }

  /** Bytes that a span has stored. */
  public int length(int span) {
    return offsets[span + 1] - offsets[span];
  }

  /**
   * Checks and decodes the bytes of a span.
   *
   * @param stored has the span from {@code from} on
   * @param arrays gives the array for a block, of at least a length
   * @throws CorruptChunkException if any of them is damaged, or belongs elsewhere
   */
  public List<MessageBlock> decode(
      int span,
      byte[] stored,
      int from,
      ChunkDescriptor chunk,
      @Nullable DataKey key,
      IntFunction<byte[]> arrays)
      throws IOException {
    Frames frames = new Frames();
    List<MessageBlock> blocks = new ArrayList<>();
    int ordinal = firsts[span];
    int end = from + length(span);
    for (int at = from; ordinal < firsts[span + 1]; ) {
      int length = end - at < Frames.HEADER ? 0 : Frames.length(stored, at);
      if (length > end - at
          || !frames.isIntact(stored, at, length, chunk.id())
          || Frames.first(stored, at) != ordinal) {
        throw new CorruptChunkException("A block is damaged");
      }
      byte[] frame = chunk.isPlain() ? arrays.apply(length) : frames.stored(length);
      System.arraycopy(stored, at, frame, 0, length);
      if (key != null && !Frames.isEncrypted(frame)) {
        throw new CorruptChunkException("A block is not authentic");
      }
      byte[] decoded = frame;
      int decodedLength = length;
      if (!chunk.isPlain()) {
        decodedLength = Frames.decodedLength(frame);
        decoded = arrays.apply(decodedLength);
        frames.decode(frame, key, chunk.id(), decoded);
      }
      int count = Frames.count(frame, 0);
      blocks.add(new FramedBlock(decoded, decodedLength, ordinal, count, chunk.isPlain(), null));
      ordinal += count;
      at += length;
    }
    return blocks;
  }
}
