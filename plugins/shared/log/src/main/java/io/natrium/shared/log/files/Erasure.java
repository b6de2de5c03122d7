package io.natrium.shared.log.files;

import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.format.SegmentInput;
import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A released message that is to be overwritten. It waits for a checkpoint: until then a recovery
 * applies the message again, and needs its subject and headers to come to the same state.
 */
public record Erasure(Segment segment, long offset) {

  /** Overwrites the message, and the index that has its subject and headers. Blocks. */
  public void run(StoreFiles files, long secret) throws IOException {
    SegmentIndex.erase(files.index(segment));
    Journal journal = files.of(segment);
    long position = Journal.position(segment.number, offset);
    int key = RecordFormat.key(secret);
    SegmentInput input = new SegmentInput(journal, segment.number, segment.size());
    int length = input.recordLength(offset, segment.size(), key);
    if (length < 0) {
      return; // damaged: its length may reach into other records
    }
    int at = input.at(offset, length);
    RecordFormat.erase(input.bytes(), at, key, new CRC32C());
    journal.overwrite(position, ByteBuffer.wrap(input.bytes(), at, RecordFormat.HEADER));
    journal.overwrite(
        position + RecordFormat.HEADER, ByteBuffer.allocate(length - RecordFormat.HEADER));
  }
}
