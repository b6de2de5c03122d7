package io.natrium.jetstream.blocks;

import io.natrium.shared.log.Packed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The messages that are still in blocks although they are deleted. Tombstones name some. Those that
 * limits have removed stand only in {@code msgs/index.db}. Belongs to one thread.
 */
final class Deletions {

  private static final int INDEX_MAGIC = 11;
  private static final int NEWEST_INDEX = 4;
  private static final int SET_MAGIC = 0x0216; // 22, version 2
  private static final int WORDS = 32;
  private static final int PAGE = WORDS * Long.SIZE;

  /** Bytes of heap that a page takes, roughly. */
  private static final int PAGE_BYTES = 375;

  private final long maxPages;

  private final Map<Long, BitSet> pages = new HashMap<>();

  /** From the first sequence to the last of each block, as the index knows them. */
  private final NavigableMap<Long, Long> blocks = new TreeMap<>();

  /** The index may be older than the blocks, and says nothing behind this sequence. */
  private long last;

  private long first;
  private long messages;

  Deletions(PartLimit limit) {
    maxPages = limit.maxBytes() / PAGE_BYTES;
  }

  void add(long sequence) throws IOException {
    page(sequence).set((int) (sequence % PAGE));
  }

  private BitSet page(long sequence) throws IOException {
    requireRoom();
    return pages.computeIfAbsent(sequence / PAGE, any -> new BitSet(PAGE));
  }

  private void requireRoom() throws IOException {
    if (pages.size() + blocks.size() > maxPages) {
      throw new IOException("the heap has no room for the deletions of the stream");
    }
  }

  boolean contains(long sequence) {
    if (sequence <= last) {
      Map.Entry<Long, Long> block = blocks.floorEntry(sequence);
      if (sequence < first || block == null || sequence > block.getValue()) {
        return true;
      }
    }
    BitSet page = pages.get(sequence / PAGE);
    return page != null && page.get((int) (sequence % PAGE));
  }

  /** The first sequence of the stream, 0 without an index. */
  long first() {
    return first;
  }

  /** The number of messages in the stream, 0 without an index. */
  long messages() {
    return messages;
  }

  /** Takes the index of a stream; false if it is damaged. */
  boolean readIndex(String stream, byte[] content) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
    int end = content.length - Long.BYTES;
    if (end < 2 || new HighwayHash(stream).add(content, 0, end).finish() != bytes.getLong(end)) {
      return false;
    }
    int version = content[1];
    if (content[0] != INDEX_MAGIC || version < 1 || version > NEWEST_INDEX) {
      throw new IOException("index.db is of an unknown version of nats-server");
    }
    Packed in = new Packed(content, 2, end - 2);
    messages = in.get();
    skip(in, 1); // bytes
    first = in.get();
    skip(in, 1); // time
    last = in.get();
    skip(in, 1); // time
    for (long subjects = in.get(); subjects > 0 && in.hasMore(); subjects--) {
      if (in.getBlock().length > 0) {
        skip(in, in.get() > 1 || version >= 4 ? 2 : 1); // its first and last block
      }
    }
    for (long left = in.get(); left > 0 && in.hasMore(); left--) {
      if (readBlock(in, version) > 0) {
        readSet(bytes.position(in.position()));
        in = new Packed(content, bytes.position(), end - bytes.position());
      }
    }
    return true;
  }

  /** Returns how many messages within the block are deleted. */
  private long readBlock(Packed in, int version) throws IOException {
    requireRoom();
    skip(in, 2); // number, bytes
    long from = in.get();
    skip(in, 1); // time
    long to = in.get();
    skip(in, 1); // time
    long deleted = in.get();
    skip(in, Math.min(2, version - 1)); // counts of messages with a TTL and with a schedule
    if (to >= from) {
      blocks.merge(from, to, Math::max);
    }
    return deleted;
  }

  private static void skip(Packed in, int numbers) {
    for (int i = 0; i < numbers; i++) {
      in.get();
    }
  }

  private void readSet(ByteBuffer in) throws IOException {
    if (in.getShort() != SET_MAGIC) {
      throw new IOException("index.db has deletions in an unknown format");
    }
    int nodes = in.getInt();
    in.getInt(); // number of sequences
    for (int i = 0; i < nodes; i++) {
      BitSet page = page(in.getLong());
      byte[] bits = new byte[WORDS * Long.BYTES];
      in.get(bits).getShort(); // and the height of the node
      page.or(BitSet.valueOf(bits));
    }
  }
}
