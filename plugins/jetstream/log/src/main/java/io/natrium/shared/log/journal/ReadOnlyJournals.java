package io.natrium.shared.log.journal;

import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Opens journals to look at them. What a recovery overwrites or deletes is gone for the reader, and
 * stays as it is on the disk.
 */
public final class ReadOnlyJournals implements JournalProvider {

  public static final String KIND = "read-only";

  @Override
  public String kind() {
    return KIND;
  }

  @Override
  public Journal open(Path directory, long segmentSize) throws IOException {
    return new ReadOnlyJournal(new SegmentFiles(directory));
  }

  private static final class ReadOnlyJournal implements Journal {

    /** Bytes that read as zeros. */
    private record Cleared(int segment, long from, long to) {}

    private final SegmentFiles files;
    private final Set<Integer> deleted = new HashSet<>();
    private final List<Cleared> cleared = new ArrayList<>();

    ReadOnlyJournal(SegmentFiles files) {
      this.files = files;
    }

    @Override
    public List<Segment> segments() {
      return files.all().stream().filter(one -> !deleted.contains(one.number())).toList();
    }

    @Override
    public long append(ByteBuffer batch) throws IOException {
      throw new IOException("The journal is open for reading only");
    }

    @Override
    public void roll() {}

    @Override
    public void force() {}

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
      int segment = Journal.segment(position);
      long from = Journal.offset(position);
      int start = into.position();
      int count = files.read(segment, from, into);
      for (Cleared one : cleared) {
        long begin = Math.max(from, one.from);
        long end = Math.min(from + count, one.to);
        if (one.segment == segment && begin < end) {
          int at = into.arrayOffset() + start + (int) (begin - from);
          Arrays.fill(into.array(), at, at + (int) (end - begin), (byte) 0);
        }
      }
      return count;
    }

    @Override
    public void overwrite(long position, ByteBuffer with) {
      long from = Journal.offset(position);
      cleared.add(new Cleared(Journal.segment(position), from, from + with.remaining()));
    }

    @Override
    public void delete(int segment) {
      deleted.add(segment);
    }

    @Override
    public void close() throws IOException {
      files.close();
    }
  }
}
