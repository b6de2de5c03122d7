package io.natrium.shared.log.files;

import io.natrium.shared.log.Record;

/** Follows what is stored in the segments, in order. Called on the log's thread. */
public interface SegmentObserver {
  /** Takes a batch of a checkpoint, given where its records are. */
  void checkpoint(Segment segment, long number, long offset, int length);

  /** Takes another batch. Its records follow. */
  void batch(Segment segment, long number);

  /**
   * Takes a record before it is applied.
   *
   * @param stored the record in its envelope, or else the record itself; both are borrowed
   * @param length as it is stored
   */
  void record(Record record, Record stored, long position, int length);
}
