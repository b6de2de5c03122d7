package io.natrium.shared.log.seal;

import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.StoreFiles;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.format.RecordScanner;
import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Reads a segment to find damage. Made by the owner of the log, run on a thread that may block, and
 * then read by the owner again.
 */
public final class Scrub implements RecordScanner.Receiver {

  private final Segment segment;
  private final long size;
  private final long last;

  /** Ranges of offsets without an intact record, from the first byte to behind the last. */
  private final NavigableMap<Long, Long> damaged = new TreeMap<>();

  private long reached;
  private boolean isInDamage;

  /** Prepares to read what a segment holds now. */
  public Scrub(Segment segment) {
    this.segment = segment;
    size = segment.size();
    last = segment.last();
  }

  public Scrub run(StoreFiles files, long secret) throws IOException {
    new RecordScanner(files.of(segment), new Journal.Segment(segment.number, size), 0, secret, this)
        .run(0, segment.before, last);
    return this;
  }

  @Override
  public void record(long offset, byte[] bytes, int at, int length) {
    if (isInDamage) {
      damaged.put(reached, offset);
      isInDamage = false;
    }
    reached = offset + length;
  }

  @Override
  public void lost() {
    damaged.put(reached, size);
    isInDamage = true;
  }

  Segment segment() {
    return segment;
  }

  /** Number of damaged places. */
  public int places() {
    return damaged.size();
  }

  /** Whether the record at a position is damaged. */
  public boolean hits(long position) {
    if (Position.isInChunk(position) || Position.slot(position) != segment.slot) {
      return false;
    }
    Map.Entry<Long, Long> range = damaged.floorEntry(Position.offset(position));
    return range != null && Position.offset(position) < range.getValue();
  }
}
