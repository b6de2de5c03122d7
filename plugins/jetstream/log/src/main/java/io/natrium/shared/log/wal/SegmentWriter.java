package io.natrium.shared.log.wal;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.format.BatchHeader;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.util.Optional;

/**
 * Writes one segment that counts only when it is complete and on stable storage. Blocks; belongs to
 * one thread.
 */
public final class SegmentWriter {

  private static final int BATCH = 1 << 20;

  private final Journal journal;
  private final BatchHeader header = new BatchHeader();
  private final BatchGroup open;
  private long gathered;
  private long end = -1;

  /**
   * Begins a segment.
   *
   * @param before number of the batch before its first one
   */
  public SegmentWriter(Journal journal, long secret, long before) {
    this.journal = journal;
    header.secret = secret;
    header.number = before;
    open = new BatchGroup(new BatchPool(), RecordFormat.key(secret));
  }

  /** Adds a record as it is stored. */
  public void add(Record stored) throws IOException {
    gathered += open.add(stored);
    if (gathered >= BATCH) {
      flush();
    }
  }

  private void flush() throws IOException {
    append(open, 0);
    open.clear();
    gathered = 0;
  }

  public void append(BatchGroup group, int flags) throws IOException {
    for (Batch batch : group.batches()) {
      header.flags = flags;
      header.previous = header.number++;
      header.durable = header.number;
      batch.seal(header);
      end = journal.append(batch.buffer()) + batch.end();
    }
  }

  /** Fsyncs the segment, and describes it as a compacted one. Empty if it has no record. */
  public Optional<Segment> finish() throws IOException {
    flush();
    journal.force();
    journal.roll();
    if (end < 0) {
      return Optional.empty();
    }
    Segment written = new Segment(-1, true, Journal.segment(end), 0);
    written.endAt(Journal.offset(end), header.number);
    return Optional.of(written);
  }
}
