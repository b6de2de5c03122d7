package io.natrium.shared.log;

import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Copies the messages of neighbouring segments that are not released into one new segment. They
 * keep their order. Made by the owner of the log, run on a thread that may block, and then read by
 * the owner again.
 */
final class Compaction {

  private static final int BATCH = 1 << 20;

  private final StoreFiles files;
  private final long secret;
  private final List<Segment> sources;
  private final OffsetSet[] dead;
  private final Batch batch = new Batch();
  private final BatchHeader header = new BatchHeader();

  private final CopiedMessages copied = new CopiedMessages();

  /** For each source, how many messages were copied up to its end. */
  private final int[] ends;

  private int inBatch;
  private int number = -1;
  private long size;
  private boolean isDamaged;

  Compaction(StoreFiles files, long secret, List<Segment> sources) {
    this.files = files;
    this.secret = secret;
    this.sources = List.copyOf(sources);
    dead = sources.stream().map(segment -> segment.dead.copy()).toArray(OffsetSet[]::new);
    ends = new int[dead.length];
    header.secret = secret;
  }

  List<Segment> sources() {
    return sources;
  }

  /** Number of messages that were copied. */
  int count() {
    return copied.count();
  }

  /** Number of the new segment, -1 if there was nothing to copy. */
  int number() {
    return number;
  }

  long size() {
    return size;
  }

  long last() {
    return header.number;
  }

  /** True if a source is damaged; nothing is copied then. */
  boolean isDamaged() {
    return isDamaged;
  }

  Segment source(int message) {
    int low = 0;
    int high = ends.length - 1;
    while (low < high) {
      int middle = low + high >>> 1;
      if (ends[middle] <= message) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return sources.get(low);
  }

  int length(int message) {
    return copied.length(message);
  }

  long from(int message) {
    return copied.from(message);
  }

  long to(int message) {
    return copied.to(message);
  }

  long stream(int message) {
    return copied.stream(message);
  }

  long sequence(int message) {
    return copied.sequence(message);
  }

  /** Copies and forces. */
  void run() throws IOException {
    if (!files.reserve().hasRoom()) {
      files.reserve().release(Reserve.Claim.COMPACTION);
    }
    Journal target = files.compacted();
    target.roll();
    try {
      for (int i = 0; i < dead.length && !isDamaged; i++) {
        copy(i);
        ends[i] = copied.count();
      }
      if (!isDamaged) {
        flush();
        target.force();
        target.roll();
        return;
      }

    } catch (IOException e) {
      undo(target, e);
      throw e;
    }
    undo(target, null);
  }

  private void undo(Journal target, IOException cause) throws IOException {
    try {
      target.roll();
      if (number >= 0) {
        target.delete(number);
      }
    } catch (IOException e) {
      if (cause == null) {
        throw e;
      }
      cause.addSuppressed(e);
    }
  }

  private void copy(int source) throws IOException {
    Segment segment = sources.get(source);
    new RecordScanner(
            files.of(segment),
            new Journal.Segment(segment.number, segment.size),
            0,
            secret,
            new RecordScanner.Receiver() {
              @Override
              public void record(long offset, byte[] bytes, int at, int length) throws IOException {
                if (RecordFormat.isMessage(bytes, at) && !dead[source].contains(offset)) {
                  add(offset, bytes, at, length);
                }
              }

              @Override
              public void lost() {
                isDamaged = true;
              }
            })
        .run(0, segment.before, segment.last);
  }

  private void add(long offset, byte[] bytes, int at, int length) throws IOException {
    if (batch.end() + length > BATCH && batch.count() > 0) {
      flush();
    }
    long stream = Integer.toUnsignedLong(RecordFormat.getInt(bytes, at + 12));
    copied.add(stream, RecordFormat.getLong(bytes, at + 16), length, offset, batch.end());
    batch.add(bytes, at, length);
  }

  private void flush() throws IOException {
    if (batch.count() == 0) {
      return;
    }
    header.previous = header.number;
    header.number++;
    batch.seal(header);
    long position = files.compacted().append(ByteBuffer.wrap(batch.bytes(), 0, batch.end()));
    number = Journal.segment(position);
    long offset = Journal.offset(position);
    size = offset + batch.end();
    for (; inBatch < copied.count(); inBatch++) {
      copied.shift(inBatch, offset);
    }
    batch.clear();
  }
}
