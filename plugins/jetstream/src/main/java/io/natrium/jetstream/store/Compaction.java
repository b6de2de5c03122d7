package io.natrium.jetstream.store;

import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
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

  // of each message that was copied
  private int[] lengths = new int[1024];

  private int[] origins = new int[1024];
  private long[] from = new long[1024];
  private long[] to = new long[1024];
  private long[] streams = new long[1024];
  private long[] sequences = new long[1024];
  private int count;
  private int inBatch;
  private int number = -1;
  private long size;
  private boolean isDamaged;

  Compaction(StoreFiles files, long secret, List<Segment> sources) {
    this.files = files;
    this.secret = secret;
    this.sources = List.copyOf(sources);
    dead = sources.stream().map(segment -> segment.dead.copy()).toArray(OffsetSet[]::new);
    header.secret = secret;
  }

  List<Segment> sources() {
    return sources;
  }

  /** Number of messages that were copied. */
  int count() {
    return count;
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
    return sources.get(origins[message]);
  }

  int length(int message) {
    return lengths[message];
  }

  long from(int message) {
    return from[message];
  }

  long to(int message) {
    return to[message];
  }

  long stream(int message) {
    return streams[message];
  }

  long sequence(int message) {
    return sequences[message];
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
                  add(source, offset, bytes, at, length);
                }
              }

              @Override
              public void lost() {
                isDamaged = true;
              }
            })
        .run(0, segment.before, segment.last);
  }

  private void add(int source, long offset, byte[] bytes, int at, int length) throws IOException {
    if (batch.end() + length > BATCH && batch.count() > 0) {
      flush();
    }
    if (count == from.length) {
      grow();
    }
    origins[count] = source;
    lengths[count] = length;
    from[count] = offset;
    to[count] = batch.end();
    streams[count] = RecordFormat.getInt(bytes, at + 12) & 0xffffffffL;
    sequences[count] = RecordFormat.getLong(bytes, at + 16);
    count++;
    batch.add(bytes, at, length);
  }

  private void grow() {
    int length = count * 2;
    origins = Arrays.copyOf(origins, length);
    lengths = Arrays.copyOf(lengths, length);
    from = Arrays.copyOf(from, length);
    to = Arrays.copyOf(to, length);
    streams = Arrays.copyOf(streams, length);
    sequences = Arrays.copyOf(sequences, length);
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
    for (; inBatch < count; inBatch++) {
      to[inBatch] += offset;
    }
    batch.clear();
  }
}
