package io.natrium.shared.log.wal;

import io.natrium.shared.log.format.BatchHeader;
import io.natrium.shared.log.format.BatchReader;
import io.natrium.spi.store.Journal;

/** A batch whose header was found. */
final class FoundBatch {

  final int segment;
  final long offset;
  final long end;
  final int flags;
  final long number;
  final long previous;
  final long durable;
  final boolean hasSpacedCopies;

  /** Whether its segment ends before it does. */
  final boolean isCut;

  FoundBatch(Journal.Segment segment, BatchReader batches) {
    BatchHeader header = batches.header();
    this.segment = segment.number();
    offset = batches.offset();
    end = batches.end();
    isCut = end > segment.size();
    flags = header.flags;
    hasSpacedCopies = header.hasSpacedCopies;
    number = header.number;
    previous = header.previous;
    durable = header.durable;
  }

  boolean isCheckpoint() {
    return (flags & BatchHeader.CHECKPOINT) != 0;
  }

  /** True if the next batch belongs to it. */
  boolean isPart() {
    return (flags & BatchHeader.PART) != 0;
  }
}
