package io.natrium.shared.log.format;

import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.util.zip.CRC32C;

/**
 * Finds the batches of a segment. After damage it looks for the next header at every fourth byte;
 * the secret of the store and ascending numbers tell headers from payloads. Belongs to one thread.
 */
public final class BatchReader {

  private final SegmentInput input;
  private final CRC32C crc = new CRC32C();
  private final BatchHeader header = new BatchHeader();
  private long secret;
  private long offset;
  private long end;
  private boolean isForeign;

  /**
   * Begins at an offset.
   *
   * @param secret of the store, 0 if the first batch is to say it
   */
  public BatchReader(Journal journal, Journal.Segment segment, long from, long secret) {
    this.secret = secret;
    input = new SegmentInput(journal, segment.number(), segment.size());
    end = from;
  }

  /** Goes to the next batch; false if there is none. */
  public boolean next() throws IOException {
    long number = header.number;
    long at = end;
    while ((at = input.find(BatchHeader.MAGIC, at)) >= 0) {
      int index = input.at(at, BatchHeader.LENGTH);
      if (index < 0) {
        return false;
      }
      boolean isHeader = header.read(input.bytes(), index, crc);
      if (!isHeader && input.reread(at)) {
        continue;
      }
      isForeign |= isHeader && secret != 0 && header.secret != secret;
      if (isHeader && (header.secret == secret || secret == 0) && header.number > number) {
        secret = header.secret;
        offset = at;
        end = at + BatchHeader.LENGTH + header.length;
        input.onIntact();
        return true;
      }
      at += 4;
    }
    return false;
  }

  public BatchHeader header() {
    return header;
  }

  SegmentInput input() {
    return input;
  }

  /** Where the header is. */
  public long offset() {
    return offset;
  }

  /** Where the records of the batch end. */
  public long end() {
    return end;
  }

  /** True if there was the batch of another store. */
  public boolean isForeign() {
    return isForeign;
  }

  /** The secret of the store, 0 if it is not known yet. */
  public long secret() {
    return secret;
  }
}
