package io.natrium.shared.log.format;

import io.natrium.spi.store.Journal;
import java.io.IOException;

/**
 * Gives away the records of a segment. Where a record is damaged it goes on with the next intact
 * one, also where the header of a batch is lost. Belongs to one thread.
 */
public final class RecordScanner {

  /** Takes what is found. */
  public interface Receiver {

    /** Takes a record; its bytes are borrowed. */
    void record(long offset, byte[] bytes, int at, int length) throws IOException;

    /** Says that records before the next one are lost, once for each damaged place. */
    void lost();
  }

  /** Bytes between the records of two batches that belong to no record. */
  private static final int MOST_BETWEEN = BatchHeader.LENGTH + 16;

  private final BatchReader batches;
  private final SegmentInput input;
  private final Receiver receiver;
  private final int key;

  /**
   * Bytes whose checksum may still be computed to look for records: a payload could contain so many
   * beginnings of long records that it would never end.
   */
  private long patience;

  private boolean isInDamage;

  public RecordScanner(
      Journal journal, Journal.Segment segment, long from, long secret, Receiver receiver) {
    batches = new BatchReader(journal, segment, from, secret);
    input = batches.input();
    this.receiver = receiver;
    key = RecordFormat.key(secret);
    patience = 4 * segment.size() + (1 << 20);
  }

  /**
   * Goes through the segment.
   *
   * @param from where to begin, between two batches
   * @param before number of the batch before, -1 if it is not known; a checkpoint up to that batch
   *     is passed over
   * @param last number of the last batch, -1 if it is not known
   * @throws IOException if a read fails, which says nothing about the records
   */
  public void run(long from, long before, long last) throws IOException {
    long end = from;
    long number = before;
    while (batches.next()) {
      BatchHeader header = batches.header();
      if (header.number <= before && (header.flags & BatchHeader.CHECKPOINT) != 0) {
        end = Math.min(batches.end(), input.size());
        continue;
      }
      if (number >= 0 && header.previous > number) {
        salvage(end, batches.offset(), header.previous - number);
      }
      batch(batches.offset() + BatchHeader.LENGTH, Math.min(batches.end(), input.size()));
      number = header.number;
      end = batches.end();
    }
    if (end > input.size()) {
      lost(); // a cut between two records leaves none that is damaged
    } else if (last > number && number >= 0) {
      if (input.size() - end > MOST_BETWEEN) {
        salvage(end, input.size(), last - number);
      } else {
        lost(); // the segment ends before the first record of the missing batches
      }
    }
  }

  private void batch(long from, long end) throws IOException {
    long offset = from;
    while (offset < end) {
      int length = intactLength(offset, end);
      if (length < 0) {
        lost();
        offset = afterDamage(offset, end);
      } else {
        record(offset, length);
        offset += RecordFormat.padded(length);
      }
    }
  }

  /**
   * Goes through bytes where batches must have been whose headers are lost. A damaged record can be
   * as short as a header, so only as many gaps pass for headers as batches are missing.
   */
  private void salvage(long from, long to, long missingBatches) throws IOException {
    long gaps = 0;
    long offset = from;
    if (offset == to) {
      lost();
    }
    while (offset < to) {
      long next = nextIntact(offset, to);
      if (next - offset >= RecordFormat.HEADER && ++gaps > missingBatches
          || next - offset > MOST_BETWEEN) {
        lost();
      }
      if (next == to) {
        return;
      }
      int length = RecordFormat.getInt(input.bytes(), input.at(next, 4));
      record(next, length);
      offset = next + RecordFormat.padded(length);
    }
  }

  private void record(long offset, int length) throws IOException {
    isInDamage = false;
    receiver.record(offset, input.bytes(), input.at(offset, length), length);
  }

  private void lost() {
    if (!isInDamage) {
      isInDamage = true;
      receiver.lost();
    }
  }

  private long afterDamage(long offset, long end) throws IOException {
    if (offset + RecordFormat.HEADER > end) {
      return end;
    }
    int length = RecordFormat.getInt(input.bytes(), input.at(offset, 4));
    long next = offset + RecordFormat.padded(length);
    if (RecordFormat.isLength(length)
        && (next == end || next < end && intactLength(next, end) >= 0)) {
      return input.recordEnd(offset, length, end, key);
    }
    return nextIntact(offset + 4, end);
  }

  /** The next offset with an intact record; the end if there is none. */
  private long nextIntact(long from, long end) throws IOException {
    for (long offset = from; offset + RecordFormat.HEADER <= end && patience > 0; offset += 4) {
      if (intactLength(offset, end) >= 0) {
        return offset;
      }
    }
    return end;
  }

  private int intactLength(long offset, long end) throws IOException {
    int length = input.recordLength(offset, end, key);
    patience += Math.min(length, 0);
    return length;
  }
}
