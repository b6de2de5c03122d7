package io.natrium.shared.log.wal;

import io.natrium.shared.log.ApplyError;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.files.Segment;
import io.natrium.shared.log.files.SegmentObserver;
import io.natrium.shared.log.format.BatchHeader;
import io.natrium.shared.log.format.CheckpointTypes;
import io.natrium.shared.log.format.Position;
import io.natrium.shared.log.format.RecordFormat;
import java.io.IOException;
import java.util.function.LongConsumer;

/** Gives the records of stored batches to the applier of a log. Owner: the thread of the log. */
public final class StoredBatches {

  private final RecordLog.Applier applier;
  private final LongConsumer onStreamDeleted;
  private final SegmentObserver observer;
  private final Record record = new Record();
  private final Record enveloped = new Record();

  /** Bytes that were added to the log and are not applied yet. */
  private long waiting;

  /** Whether the next record is a second copy, which only a recovery applies. */
  private boolean isBehindSpacer;

  public StoredBatches(
      RecordLog.Applier applier, LongConsumer onStreamDeleted, SegmentObserver observer) {
    this.observer = observer;
    this.applier = applier;
    this.onStreamDeleted = onStreamDeleted;
  }

  long waiting() {
    return waiting;
  }

  void added(long bytes) {
    waiting += bytes;
  }

  /** Nothing that was added will be applied. */
  void reject(IOException cause, boolean isLost) {
    waiting = 0;
    applier.rejected(cause, isLost);
  }

  /**
   * Applies a group that is as durable as the log promises.
   *
   * @throws ApplyError if the applier fails
   */
  void apply(BatchGroup group) {
    try {
      for (Batch batch : group.batches()) {
        apply(group, batch);
      }
      if (waiting < 0) {
        throw StoreError.violation("more was applied than added");
      }
      record.release(); // the pool may give the batch up
      enveloped.release();
      applier.applied();
    } catch (RuntimeException e) {
      throw new ApplyError("a batch of the journal", e);
    }
  }

  private void apply(BatchGroup group, Batch batch) {
    byte[] bytes = batch.bytes();
    Segment segment = batch.segment();
    observer.batch(segment, batch.number());
    int at = BatchHeader.LENGTH;
    while (at < batch.end()) {
      int length = RecordFormat.getInt(bytes, at);
      long position = Position.of(segment.slot, batch.offset() + at, length);
      if (isBehindSpacer || bytes[at + 8] == CheckpointTypes.SPACER) {
        isBehindSpacer = !isBehindSpacer;
        observer.record(record, record, position, length); // as more bytes of the first copy
        at += RecordFormat.padded(length);
        continue;
      }
      Record stored = record;
      if (RecordFormat.isEnveloped(bytes, at)) {
        stored = RecordFormat.read(bytes, at, length, enveloped);
        waiting -= group.nextPlain(record);
      } else {
        waiting -= length;
        RecordFormat.read(bytes, at, length, record);
      }
      if (RecordFormat.isMessage(bytes, at)) {
        segment.addMessage(position);
      } else if (record.type() == RecordType.STREAM_DELETED) {
        onStreamDeleted.accept(record.stream());
      }
      observer.record(record, stored, position, length);
      applier.apply(record, position);
      at += RecordFormat.padded(length);
    }
  }
}
