package io.natrium.shared.log.wal;

import io.natrium.shared.log.format.BatchHeader;
import io.natrium.shared.log.format.BatchReader;

/** A batch whose header was found. */
final class FoundBatch {

  final int segment;
  final long offset;
  final long end;
  final int flags;
  final long number;
  final long previous;
  final long durable;

  FoundBatch(int segment, BatchReader batches) {
    BatchHeader header = batches.header();
    this.segment = segment;
    offset = batches.offset();
    end = batches.end();
    flags = header.flags;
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
