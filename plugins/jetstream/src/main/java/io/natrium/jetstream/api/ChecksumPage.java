package io.natrium.jetstream.api;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.Preparation;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/** Reads the checksums of the next messages for one request. Owner: the shard. */
@NullMarked
final class ChecksumPage implements Preparation {
  private static final int MAX_MESSAGES = 2048;
  private static final int MAX_BYTES = 4 << 20;
  private static final int ENTRY = 2 * Long.BYTES + Integer.BYTES;

  /** A direct get does not show whether a message has an empty header block or none. */
  private static final int EMPTY_HEADERS = "NATS/1.0\r\n\r\n".length();

  private final ByteBuffer entries = ByteBuffer.allocate(MAX_MESSAGES * ENTRY);
  private final Record record = new Record();
  private final Cursor cursor;
  private long bytes;

  ChecksumPage(long from) {
    cursor = new Cursor().at(Math.max(1, from));
  }

  @Override
  public Lookup advance(StoredMessages messages, Waiter waiter) {
    StoredMessages.Filter all = messages.filter(List.of());
    Lookup next = Lookup.FOUND;
    while (next == Lookup.FOUND && entries.hasRemaining() && bytes < MAX_BYTES) {
      long sequence = cursor.sequence;
      next = messages.read(sequence, record, waiter).orFail(sequence);
      if (next == Lookup.FOUND) {
        entries.putLong(sequence).putLong(record.time()).putInt(checksum(record.message()));
        cursor.sequence++;
      } else if (next == Lookup.ABSENT) {
        next = messages.seek(cursor.at(sequence + 1), all, ReadQueue.SLICE_STEPS, waiter);
      }
    }
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(messages.awaitsRepair());
    return next;
  }

  private int checksum(Message message) {
    int headers = message.headerLength() == EMPTY_HEADERS ? 0 : message.headerLength();
    bytes += (long) message.subjectLength() + headers + message.payloadLength();
    CRC32C crc = new CRC32C();
    crc.update(message.buffer(), message.subjectOffset(), message.subjectLength());
    crc.update(' ');
    crc.update(message.buffer(), message.headerOffset(), headers);
    crc.update(' ');
    crc.update(message.buffer(), message.payloadOffset(), message.payloadLength());
    return (int) crc.getValue();
  }

  /** The sequence, time and checksum of each message. */
  byte[] entries() {
    return Arrays.copyOf(entries.array(), entries.position());
  }
}
