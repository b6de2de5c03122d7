package io.natrium.jetstream.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.spi.session.Message;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * The messages that an origin has in a range of sequences. The layout is in {@code migration.md}.
 *
 * @param origin the value of the stream's standby key
 * @param after the sequence before the range
 * @param last the end of the range
 */
@NullMarked
record StandbyBatch(String origin, long after, long last, List<Entry> entries) {
  private static final int MAX_MESSAGES = 4096;
  private static final long MAX_NUMBER = 1L << 62;

  /** The message points into the bytes of the batch. */
  record Entry(long sequence, long time, Message message) {}

  /** Reads and checks a whole batch, so that nothing of an invalid one is stored. */
  static StandbyBatch read(ByteBuffer in, int checksum) {
    CRC32C crc = new CRC32C();
    crc.update(in.duplicate());
    refuse((int) crc.getValue() != checksum, "its checksum is wrong");
    try {
      byte[] origin = new byte[Byte.toUnsignedInt(in.get())];
      in.get(origin);
      long after = in.getLong();
      long last = in.getLong();
      refuse(after < 0 || last < after || last > MAX_NUMBER, "its range is invalid");
      List<Entry> entries = new ArrayList<>();
      long previous = after;
      while (in.hasRemaining()) {
        refuse(entries.size() == MAX_MESSAGES, "it has over " + MAX_MESSAGES + " messages");
        Entry entry = new Entry(in.getLong(), in.getLong(), message(in));
        refuse(entry.sequence <= previous || entry.sequence > last, "a message is out of order");
        refuse(entry.time < 0 || entry.time > MAX_NUMBER, "a time is invalid");
        entries.add(entry);
        previous = entry.sequence;
      }
      return new StandbyBatch(new String(origin, UTF_8), after, last, entries);
    } catch (BufferUnderflowException cutOff) {
      throw invalid("it is cut off");
    }
  }

  private static Message message(ByteBuffer in) {
    int subject = in.getInt();
    int headers = in.getInt();
    int payload = in.getInt();
    refuse(
        (subject | headers | payload) < 0 || (long) subject + headers + payload > in.remaining(),
        "it is cut off");
    int at = in.arrayOffset() + in.position();
    Message message = new Message().wrap(in.array()).subject(at, subject);
    message.headers(at + subject, headers).payload(at + subject + headers, payload);
    refuse(!CopyingStream.hasSubject(message), "a subject is invalid");
    in.position(in.position() + subject + headers + payload);
    return message;
  }

  static void refuse(boolean isWrong, String reason) {
    if (isWrong) {
      throw invalid(reason);
    }
  }

  private static ApiException invalid(String reason) {
    return ErrorCode.STREAM_FAILED.exception("invalid batch: " + reason);
  }
}
