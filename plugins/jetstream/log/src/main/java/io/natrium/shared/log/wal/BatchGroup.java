package io.natrium.shared.log.wal;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.format.BatchHeader;
import io.natrium.shared.log.format.CheckpointTypes;
import io.natrium.shared.log.format.RecordFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Records that count all or not at all: one batch, or more if they are long. Owner: the thread of
 * the log.
 */
public final class BatchGroup {

  /**
   * Max bytes of a batch with several records. Arrays of this size are used again and again, and
   * four of them fit into a region of G1 with their headers.
   */
  static final int LARGE = (512 << 10) - 64;

  /** The bytes that a disk usually loses at once. Never written to. */
  private static final byte[] DISK_BLOCK = new byte[4096];

  private final BatchPool pool;
  private final int key;
  private final List<Batch> batches = new ArrayList<>(1);

  /** The records that are stored in envelopes, as they were added; null if there are none. */
  private @Nullable Batch plain;

  private int nextPlain;
  private int count;
  private boolean hasMessages;
  private boolean hasRemovals;
  private boolean hasArchives;
  private boolean hasLedgers;
  private boolean isAsync = true;

  /**
   * Makes an empty group.
   *
   * @param key what checksums are mixed with
   */
  public BatchGroup(BatchPool pool, int key) {
    this.pool = pool;
    this.key = key;
  }

  /** An empty group of the same log. */
  public BatchGroup another() {
    return new BatchGroup(pool, key);
  }

  /**
   * Copies a record and returns its length as it was added.
   *
   * @param stored the record itself, or what the encoder has made of it
   */
  public int add(Record record, Record stored) {
    switch (record.type()) {
      case MESSAGE -> hasMessages = true;
      case REMOVED, PURGED, STREAM_DELETED -> hasRemovals = true;
      case ARCHIVE -> hasArchives = true;
      case ARCHIVE_LEDGER -> hasLedgers = true;
      default -> {}
    }
    isAsync &= record.isAsync();
    if (record.isStoredTwice()) {
      add(stored);
      addSpacer(CheckpointTypes.SPACER, 0);
    }
    if (stored == record) {
      return add(record);
    }
    int length = RecordFormat.length(record);
    add(stored);
    if (plain == null) {
      plain = pool.take();
      nextPlain = BatchHeader.LENGTH;
    }
    plain.add(record, length);
    return length;
  }

  /** Copies a record as it is stored, and returns its length. */
  public int add(Record stored) {
    return add(stored, stored.type().ordinal());
  }

  void addSpacer(int type, long sequence) {
    Record spacer = new Record().set(RecordType.STREAM, 0, sequence, 0);
    spacer.message().wrap(DISK_BLOCK).payload(0, DISK_BLOCK.length);
    add(spacer, type);
  }

  /** Copies a record of a type that only logs know. */
  int add(Record record, int type) {
    int length = RecordFormat.length(record);
    Batch batch = batches.isEmpty() ? null : batches.get(batches.size() - 1);
    if (batch == null || batch.end() + length > LARGE) {
      batch = pool.take();
      batches.add(batch);
    }
    batch.add(record, type, length, key);
    count++;
    return length;
  }

  /**
   * Reads the next record that is stored in an envelope, which saves decoding it. Returns its
   * length as it was added.
   */
  public int nextPlain(Record into) {
    byte[] bytes = Objects.requireNonNull(plain).bytes();
    int length = RecordFormat.getInt(bytes, nextPlain);
    RecordFormat.read(bytes, nextPlain, length, into);
    nextPlain += RecordFormat.padded(length);
    return length;
  }

  /** Passes the number of the stream of each record. */
  public void streams(LongConsumer each) {
    for (Batch batch : batches) {
      byte[] bytes = batch.bytes();
      int at = BatchHeader.LENGTH;
      while (at < batch.end()) {
        if (!CheckpointTypes.contains(bytes[at + 8])) {
          each.accept(Integer.toUnsignedLong(RecordFormat.getInt(bytes, at + 12)));
        }
        at += RecordFormat.padded(RecordFormat.getInt(bytes, at));
      }
    }
  }

  public List<Batch> batches() {
    return batches;
  }

  /** Bytes that it takes in the journal. */
  long bytes() {
    long bytes = 0;
    for (int i = 0; i < batches.size(); i++) {
      bytes += batches.get(i).end();
    }
    return bytes;
  }

  /** Number of records. */
  public int count() {
    return count;
  }

  boolean hasArchives() {
    return hasArchives || hasLedgers;
  }

  boolean hasLedgers() {
    return hasLedgers;
  }

  boolean hasRemovals() {
    return hasRemovals;
  }

  public boolean hasMessages() {
    return hasMessages;
  }

  /** Whether all of it may take effect before it is on stable storage. */
  public boolean isAsync() {
    return isAsync;
  }

  /** Empties the group. */
  public void clear() {
    for (int i = 0; i < batches.size(); i++) {
      pool.give(batches.get(i));
    }
    batches.clear();
    if (plain != null) {
      pool.give(plain);
      plain = null;
    }
    count = 0;
    hasMessages = false;
    hasRemovals = false;
    hasArchives = false;
    hasLedgers = false;
    isAsync = true;
  }
}
