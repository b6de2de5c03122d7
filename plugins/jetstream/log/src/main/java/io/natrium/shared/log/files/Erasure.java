package io.natrium.shared.log.files;

import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.format.SegmentInput;
import io.natrium.spi.store.Journal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A released message that is to be overwritten. It waits for a checkpoint: until then a recovery
 * applies the message again, and needs its subject and headers to come to the same state.
 */
public record Erasure(Segment segment, long offset) {

  /** Neighbours are overwritten together within so many bytes. */
  private static final int MAX_SPAN = 256 << 10;

  /** Whether a later erasure is so near that one job should do both. */
  public boolean isShortlyBefore(Erasure other) {
    return segment == other.segment && offset < other.offset && other.offset - offset < MAX_SPAN;
  }

  /** Overwrites messages of one segment. Adjacent ones share their fsyncs. Blocks. */
  public static void run(List<Erasure> all, StoreFiles files, long secret) throws IOException {
    Segment segment = all.get(0).segment;
    Journal journal = files.of(segment);
    int key = RecordFormat.key(secret);
    SegmentInput input = new SegmentInput(journal, segment.number, segment.size());
    for (int next = 0; next < all.size(); ) {
      long start = all.get(next).offset;
      ByteArrayOutputStream run = new ByteArrayOutputStream();
      while (next < all.size() && all.get(next).offset == start + RecordFormat.padded(run.size())) {
        long offset = all.get(next++).offset;
        int length = input.recordLength(offset, segment.size(), key);
        if (length < 0) {
          break; // damaged: its length may reach into other records
        }
        int at = input.at(offset, length);
        run.writeBytes(new byte[RecordFormat.padded(run.size()) - run.size()]);
        run.write(input.bytes(), at, length);
      }
      if (run.size() > 0) {
        overwrite(journal, Journal.position(segment.number, start), run.toByteArray(), key);
      }
    }
  }

  /** The headers go first, so that a crash leaves no record that looks damaged. */
  private static void overwrite(Journal journal, long position, byte[] records, int key)
      throws IOException {
    byte[] blank = new byte[records.length];
    CRC32C crc = new CRC32C();
    int headersEnd = 0;
    for (int at = 0;
        at < records.length;
        at += RecordFormat.padded(RecordFormat.getInt(records, at))) {
      RecordFormat.erase(records, at, key, crc);
      System.arraycopy(records, at, blank, at, RecordFormat.HEADER);
      headersEnd = at + RecordFormat.HEADER;
    }
    journal.overwrite(position, ByteBuffer.wrap(records, 0, headersEnd));
    journal.overwrite(
        position + RecordFormat.HEADER,
        ByteBuffer.wrap(blank, RecordFormat.HEADER, blank.length - RecordFormat.HEADER));
  }
}
