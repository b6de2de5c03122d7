package io.natrium.shared.log.read;

import io.natrium.shared.log.CorruptRecordException;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.files.BlockCache;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.Segments;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.format.RecordFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads records of the write-ahead log through the cache. A segment is cached in pages. A record is
 * read from the page in which it begins, so a page reaches into the next. Owner: the log's thread.
 */
public final class SegmentReads {

  static final int OVERLAP = 4 << 10;
  private static final int PAGE = (32 << 10) - OVERLAP;
  private static final int READ_AHEAD_PAGES = 8;

  /** More than a journal keeps between two batches, and less than a batch. */
  private static final int MAX_FRAMING = 32;

  /** Appended pages that are kept at least: enough for consumers that keep up. */
  private static final int MIN_TAIL_PAGES = 32;

  /** So many pages leave the tail for each one by which it shrinks again. */
  private static final int TAIL_DECAY = 32;

  /** The bytes of a segment from {@code begin} to {@code end}. */
  final class Page extends BlockCache.Entry {
    private final Segment segment;
    private final int number;
    private final byte[] bytes;
    private final long begin;
    private long end;
    private boolean wasRead;

    private Page(Segment segment, int number, byte[] bytes, long begin, long end) {
      this.segment = segment;
      this.number = number;
      this.bytes = bytes;
      this.begin = begin;
      this.end = end;
    }

    private int indexOf(long offset) {
      return (int) (offset - (long) number * PAGE);
    }

    /** Whether loading again would bring no more of a record. */
    private boolean has(long offset, int maxLength) {
      return offset >= begin
          && (offset + maxLength <= end
              || end == segment.size()
              || offset + RecordFormat.HEADER <= end
                  && offset + RecordFormat.getInt(bytes, indexOf(offset)) <= end);
    }

    @Override
    protected void evicted() {
      segment.pages[number] = null;
      tail.remove(this);
    }
  }

  private final StoreFiles files;
  private final Segments segments;
  private final BlockCache cache;
  private final Loads loads;
  private final CRC32C crc = new CRC32C();
  private final int key;

  /** Bytes of appends that still go into the cache. Without readers none do. */
  private long cachedAppends;

  /**
   * The pages that appends have filled, oldest first. Few are read twice, so they reuse each
   * other's arrays. Filling the cache with them would have each young collection copy megabytes.
   */
  private final Set<Page> tail = new LinkedHashSet<>();

  /** Grows while readers miss pages, up to the whole cache. */
  private long maxTail = MIN_TAIL_PAGES;

  private long retired;

  public SegmentReads(
      StoreFiles files, Segments segments, BlockCache cache, Loads loads, long secret) {
    this.files = files;
    this.segments = segments;
    this.cache = cache;
    this.loads = loads;
    key = RecordFormat.key(secret);
  }

  private static @Nullable Page page(Segment segment, int number) {
    return number >= 0 && number < segment.pages.length ? (Page) segment.pages[number] : null;
  }

  private static int pageNumber(long position) {
    return (int) (Position.offset(position) / PAGE);
  }

  private Segment segment(long position) {
    return segments.at(Position.slot(position));
  }

  private @Nullable Page cached(long position) {
    Page page = page(segment(position), pageNumber(position));
    return page != null && page.has(Position.offset(position), Position.size(position))
        ? page
        : null;
  }

  boolean isCached(long position) {
    return cached(position) != null;
  }

  /** See {@link RecordLog#load}. */
  boolean load(long position, Runnable whenLoaded) {
    cachedAppends = cache.capacity() / 2;
    Page page = cached(position);
    if (page == null) {
      int bytes = PAGE + Position.size(position);
      return loads.await(
          segment(position), pageNumber(position), bytes, readOf(position), whenLoaded);
    }
    if (!page.wasRead) {
      page.wasRead = true;
      readAhead(page, Position.size(position));
    }
    return true;
  }

  private void readAhead(Page page, int recordSize) {
    Segment segment = page.segment;
    Page former = page(segment, page.number - 1);
    if (former == null || !former.wasRead || recordSize > PAGE) {
      return;
    }
    long size = segment.size();
    int pages = (int) (size / PAGE); // the last one still grows
    int from = page.number + 1;
    while (page(segment, from) != null || loads.isLoading(segment, from)) {
      if (++from > page.number + READ_AHEAD_PAGES / 2) {
        return;
      }
    }
    int first = from;
    int end = Math.min(pages, first + READ_AHEAD_PAGES);
    int length = PAGE + Math.max(OVERLAP, recordSize);
    loads.readAhead(
        segment,
        first,
        end,
        (long) length * (end - first),
        () -> {
          List<Page> all = new ArrayList<>();
          for (int number = first; number < end; number++) {
            long begin = (long) number * PAGE;
            all.add(read(segment, number, begin, Math.min(size, begin + length)));
          }
          return () -> all.forEach(this::addLoaded);
        });
  }

  private Loads.Read readOf(long position) {
    Segment segment = segment(position);
    int number = pageNumber(position);
    long begin = (long) number * PAGE;
    long offset = Position.offset(position);
    long recordEnd = Math.min(segment.size(), offset + Position.size(position));
    long pageEnd = Math.max(recordEnd, Math.min(segment.size(), begin + PAGE + OVERLAP));
    return () -> {
      Page page;
      try {
        page = read(segment, number, begin, pageEnd);
      } catch (IOException e) {
        // The place that fails may lie beside the record.
        page = read(segment, number, offset, recordEnd);
      }
      Page found = page;
      return () -> addLoaded(found);
    };
  }

  /** Blocks. Thread: any. */
  private Page read(Segment segment, int number, long begin, long end) throws IOException {
    byte[] bytes = cache.arrays().take((int) Math.max(PAGE + OVERLAP, end - (long) number * PAGE));
    Page page = new Page(segment, number, bytes, begin, end);
    ByteBuffer into = ByteBuffer.wrap(bytes, page.indexOf(begin), (int) (end - begin));
    files.read(segment, begin, into);
    Arrays.fill(bytes, into.position(), into.limit(), (byte) 0); // if the file was cut
    return page;
  }

  private void addLoaded(Page page) {
    // A page of the tail is loaded again for a record that reaches beyond its overlap.
    boolean isInTail = tail.contains(page(page.segment, page.number));
    add(page);
    if (isInTail) {
      tail.add(page);
    } else {
      maxTail = Math.min(maxTail + 2, MIN_TAIL_PAGES + cache.capacity() / PAGE);
    }
  }

  private Page addToTail(Segment segment, int number, long from) {
    while (tail.size() >= maxTail) {
      cache.remove(tail.iterator().next());
      if (++retired % TAIL_DECAY == 0 && maxTail > MIN_TAIL_PAGES) {
        maxTail--;
      }
    }
    Page page = new Page(segment, number, cache.arrays().take(PAGE + OVERLAP), from, from);
    add(page);
    tail.add(page);
    return page;
  }

  private void add(Page page) {
    Segment segment = page.segment;
    Page former = page(segment, page.number);
    if (former != null) {
      page.wasRead = former.wasRead;
      cache.remove(former);
    }
    cache.add(page, page.bytes);
    if (page.number >= segment.pages.length) {
      segment.pages = Arrays.copyOf(segment.pages, 2 * page.number + 1);
    }
    segment.pages[page.number] = page;
  }

  /**
   * Reads a record as it is stored. Blocks unless it is cached.
   *
   * @throws CorruptRecordException if two reads have returned damaged bytes
   */
  void read(long position, Record into) throws IOException {
    cachedAppends = cache.capacity() / 2;
    Page page = cached(position);
    if (page == null) {
      loads.throwIfFailed(segment(position), pageNumber(position));
    }
    for (int reads = 0; page == null || !isIntact(page, position); reads++) {
      if (reads == 2) {
        throw new CorruptRecordException(
            "The record at %d of segment %s is damaged"
                .formatted(Position.offset(position), segment(position)));
      }
      readOf(position).run().run();
      page = page(segment(position), pageNumber(position));
    }
    cache.touch(page);
    int at = page.indexOf(Position.offset(position));
    RecordFormat.read(page.bytes, at, RecordFormat.getInt(page.bytes, at), into);
    cache.copyOut(into.message());
  }

  private boolean isIntact(Page page, long position) {
    long offset = Position.offset(position);
    if (offset + RecordFormat.HEADER > page.end) {
      return false;
    }
    int at = page.indexOf(offset);
    int length = RecordFormat.getInt(page.bytes, at);
    return RecordFormat.isLength(length)
        && offset + length <= page.end
        && RecordFormat.isIntact(page.bytes, at, length, key, crc);
  }

  /** Copies a batch that was written into the cache, for consumers that keep up. */
  public void appended(Segment segment, long offset, byte[] batch, int length) {
    if (cachedAppends <= 0) {
      return;
    }
    cachedAppends -= length;

    long end = offset + length;
    for (int number = (int) (Math.max(0, offset - OVERLAP) / PAGE);
        (long) number * PAGE < end;
        number++) {
      long start = (long) number * PAGE;
      long from = Math.max(offset, start);
      long to = Math.min(end, start + PAGE + OVERLAP);
      Page page = page(segment, number);
      if (page == null && from < start + PAGE) {
        page = addToTail(segment, number, from);
      }
      if (page != null && from < to && page.end <= from && from - page.end <= MAX_FRAMING) {
        Arrays.fill(page.bytes, page.indexOf(page.end), page.indexOf(from), (byte) 0);
        System.arraycopy(
            batch, (int) (from - offset), page.bytes, page.indexOf(from), (int) (to - from));
        page.end = to;
      }
    }
  }

  /** Forgets what was read of a segment, which is deleted or has an erased message. */
  public void forget(Segment segment) {
    for (BlockCache.Entry page : segment.pages) {
      if (page != null) {
        cache.remove(page);
      }
    }
  }
}
