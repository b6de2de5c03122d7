package io.natrium.shared.log.read;

import io.natrium.shared.log.CorruptRecordException;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.chunk.BlockTable;
import io.natrium.shared.log.chunk.ChunkMessage;
import io.natrium.shared.log.chunk.ChunkReader;
import io.natrium.shared.log.chunk.Codec;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.chunk.MessageBlock;
import io.natrium.shared.log.files.BlockCache;
import io.natrium.shared.log.files.Chunk;
import io.natrium.shared.log.files.Chunks;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** Reads the messages of chunks through the cache. Owner: the log's thread. */
final class ChunkReads {

  /** Stands for the table of blocks among the parts of a chunk. */
  private static final int TABLE = -1;

  private static final int READ_AHEAD_BYTES = 256 << 10;

  /** Large messages were written past the page cache, so their readers wait for the disk. */
  private static final int MAX_READ_AHEAD_BYTES = 2 << 20;

  /** A guess at a block once it is decoded, which only limits how many are read at once. */
  private static final int BLOCK_BYTES = 64 << 10;

  /** A reader thread does not keep the buffers of a larger block. */
  private static final int MAX_KEPT_BYTES = 1 << 20;

  /**
   * Max bytes of large messages that stay in the cache after they were read in order. The download
   * of an object would otherwise evict everything else.
   */
  private static final int MAX_SCANNED_BYTES = 8 << 20;

  /** The table of a chunk and its cached blocks. It is touched after them, so it outlasts them. */
  static final class Cached extends BlockCache.Entry {
    private final Chunk chunk;
    private final BlockTable table;
    private final Block[] blocks;

    /** The block that was read last. */
    private int recent;

    private Cached(Chunk chunk, BlockTable table) {
      this.chunk = chunk;
      this.table = table;
      blocks = new Block[table.size()];
    }

    private int blockOf(int ordinal) {
      if (ordinal < table.first(recent) || ordinal >= table.first(recent + 1)) {
        recent = table.blockOf(ordinal);
      }
      return recent;
    }

    @Override
    protected void evicted() {
      chunk.cached = null;
    }
  }

  private final class Block extends BlockCache.Entry {
    private final Cached of;
    private final int number;
    private final MessageBlock messages;
    private boolean wasRead;

    /** Whether the block before it was read first. */
    private boolean isInOrder;

    private Block(Cached of, int number, MessageBlock messages) {
      this.of = of;
      this.number = number;
      this.messages = messages;
    }

    @Override
    protected void evicted() {
      of.blocks[number] = null;
      scannedBytes -= scanned.remove(this) ? messages.bytes().length : 0;
    }
  }

  private final StoreFiles files;
  private final Chunks chunks;
  private final BlockCache cache;
  private final Loads loads;
  private final Set<Block> scanned = new LinkedHashSet<>();
  private final ChunkMessage found = new ChunkMessage();
  private final Queue<Frames> spareFrames = new ConcurrentLinkedQueue<>();

  private long scannedBytes;

  ChunkReads(StoreFiles files, Chunks chunks, BlockCache cache, Loads loads) {
    this.files = files;
    this.chunks = chunks;
    this.cache = cache;
    this.loads = loads;
  }

  private static @Nullable Block cached(Chunk chunk, int ordinal) {
    Cached cached = (Cached) chunk.cached;
    return cached == null ? null : cached.blocks[cached.blockOf(ordinal)];
  }

  private static int part(Chunk chunk, int ordinal) {
    return chunk.cached instanceof Cached cached ? cached.blockOf(ordinal) : TABLE;
  }

  boolean isCached(long position) {
    return cached(chunks.at(position), Position.ordinal(position)) != null;
  }

  /** See {@link RecordLog#load}. */
  boolean load(long position, Runnable whenLoaded) {
    Chunk chunk = chunks.at(position);
    int ordinal = Position.ordinal(position);
    Block block = cached(chunk, ordinal);
    if (block == null) {
      long bytes = Math.max(BLOCK_BYTES, Position.size(position));
      boolean hasLength = position != chunk.position(ordinal, 0);
      if (!hasLength && chunk.cached instanceof Cached cached) {
        bytes = Math.max(bytes, guessBytes(chunk, cached.table, cached.blockOf(ordinal)));
      }
      Loads.Read read = readOf(chunk, ordinal, hasLength ? Long.MAX_VALUE : bytes);
      return loads.await(chunk, part(chunk, ordinal), bytes, read, whenLoaded);
    }
    if (!block.wasRead) {
      block.wasRead = true;
      readAhead(block.of, block.number);
    }
    return true;
  }

  private void readAhead(Cached cached, int current) {
    Block former = current == 0 ? null : cached.blocks[current - 1];
    if (former == null || !former.wasRead) {
      return;
    }
    cached.blocks[current].isInOrder = true;
    BlockTable table = cached.table;
    long window =
        table.length(current) < BLOCK_BYTES
            ? READ_AHEAD_BYTES
            : Math.clamp(cache.capacity() / 32, READ_AHEAD_BYTES, MAX_READ_AHEAD_BYTES);
    int first = current + 1;
    for (long ahead = 0; first < table.size() && isComing(cached, first); first++) {
      ahead += table.length(first);
      if (ahead > window / 2) {
        return;
      }
    }
    int end = first;
    long bytes = 0;
    long blockBytes = former.messages.bytes().length;
    while (end < table.size() && bytes < window && !isComing(cached, end)) {
      bytes += Math.max(blockBytes, table.length(end++));
    }
    int from = first;
    int to = end;
    loads.readAhead(cached.chunk, from, to, bytes, () -> readBlocks(cached.chunk, table, from, to));
  }

  private boolean isComing(Cached cached, int block) {
    return cached.blocks[block] != null || loads.isLoading(cached.chunk, block);
  }

  /** The size of a decoded block by the table. A large message has a block to itself. */
  private static int guessBytes(Chunk chunk, BlockTable table, int block) {
    boolean mayExpand = chunk.descriptor.codec() != Codec.NONE && table.count(block) == 1;
    return Math.max(table.length(block), mayExpand ? MAX_KEPT_BYTES : 0);
  }

  /** Of a block above a size it reads only the table, so that the next load counts that size. */
  private Loads.Read readOf(Chunk chunk, int ordinal, long maxBytes) {
    BlockTable known = chunk.cached instanceof Cached cached ? cached.table : null;
    return () -> {
      BlockTable table = known == null ? files.reader(chunk, new Frames()).table() : known;
      int block = table.blockOf(ordinal);
      if (guessBytes(chunk, table, block) > maxBytes) {
        return () -> {
          cache.makeRoom(tableBytes(table));
          addTable(takeTable(chunk, table));
        };
      }
      return readBlocks(chunk, table, block, block + 1);
    };
  }

  /** Blocks. Thread: any. */
  private Runnable readBlocks(Chunk chunk, BlockTable table, int from, int to) throws IOException {
    Frames frames = Objects.requireNonNullElseGet(spareFrames.poll(), Frames::new);
    ChunkReader reader = files.reader(chunk, frames);
    List<MessageBlock> all = new ArrayList<>();
    for (int block = from; block < to; block++) {
      all.add(reader.block(table, block, cache.arrays()::take));
    }
    if (all.stream().allMatch(block -> block.bytes().length <= MAX_KEPT_BYTES)) {
      spareFrames.add(frames);
    }
    return () -> {
      for (int block = from; block < to; block++) {
        add(chunk, table, block, all.get(block - from));
      }
    };
  }

  private void add(Chunk chunk, BlockTable table, int number, MessageBlock messages) {
    Cached cached = takeTable(chunk, table); // so that making room does not take it
    if (cached.blocks[number] == null) {
      Block block = new Block(cached, number, messages);
      cache.add(block, messages.bytes());
      cached.blocks[number] = block;
    }
    addTable(cached);
  }

  /**
   * Takes the entry of a table out of the cache, or makes it. Damage may have changed the table.
   */
  private Cached takeTable(Chunk chunk, BlockTable table) {
    Cached cached = (Cached) chunk.cached;
    if (cached != null) {
      cache.remove(cached);
    }
    return cached != null && cached.table.isLike(table) ? cached : new Cached(chunk, table);
  }

  private void addTable(Cached cached) {
    cache.addBeside(cached, tableBytes(cached.table));
    cached.chunk.cached = cached;
  }

  private static long tableBytes(BlockTable table) {
    return 32L * table.size();
  }

  /**
   * Reads a message. Blocks unless it is cached.
   *
   * @throws CorruptRecordException if two reads have returned damaged bytes
   */
  void read(long position, Record into) throws IOException {
    Chunk chunk = chunks.at(position);
    int ordinal = Position.ordinal(position);
    if (cached(chunk, ordinal) == null) {
      loads.throwIfFailed(chunk, part(chunk, ordinal));
      readOf(chunk, ordinal, Long.MAX_VALUE).run().run();
    }
    Block block = cached(chunk, ordinal);
    cache.touch(block, block.of);
    if (!block.messages.read(ordinal, found)) {
      throw new CorruptRecordException("A block of the file " + chunk.file + " is damaged");
    }
    cache.copyOut(into.of(chunk.stream(), found).message());
    if (found.message().payloadLength() >= BLOCK_BYTES) {
      found.release();
      if (block.isInOrder) {
        dropBehind(block);
      }
    }
  }

  private void dropBehind(Block block) {
    scannedBytes += scanned.add(block) ? block.messages.bytes().length : 0;
    while (scannedBytes > MAX_SCANNED_BYTES && scanned.size() > 2) {
      cache.remove(scanned.iterator().next());
    }
  }
}
