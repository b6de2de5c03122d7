package io.natrium.jetstream.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.blocks.PartLimit;
import io.natrium.shared.log.Packed;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * An entry of an archive: the state of a stream or a consumer, or a message.
 *
 * @param time when it was stored, in ns since 1970
 * @param sequence of the message, 0 for a document
 * @param message a message, or a document with its name as the subject; empty at the end
 */
record ArchiveEntry(long time, long sequence, Message message) {

  /** What every archive begins with. */
  static final String MAGIC = "NATSARC1";

  private static final int MOST_NAME = 0xffff;

  /** No server takes larger messages. */
  private static final int MOST_BYTES = 64 << 20;

  String name() {
    return message.subject();
  }

  boolean isEnd() {
    return sequence == 0 && message.subjectLength() == 0;
  }

  JsonObject json() throws IOException {
    try {
      return JsonObject.read(new String(message.payload(), UTF_8));
    } catch (JsonException invalid) {
      throw new IOException(name() + " is invalid: " + invalid.getMessage(), invalid);
    }
  }

  static void write(Packed out, long time, long sequence, Message message) {
    out.put(message.subjectLength());
    out.putSigned(time);
    out.put(sequence);
    out.put(message.headerLength());
    out.put(message.payloadLength());
    out.putRaw(message.buffer(), message.subjectOffset(), message.subjectLength());
    out.putRaw(message.buffer(), message.headerOffset(), message.headerLength());
    out.putRaw(message.buffer(), message.payloadOffset(), message.payloadLength());
  }

  /** Writes a document. */
  static void write(Packed out, String name, long time, byte[] document) {
    write(out, time, 0, Message.of(name, null, null, document));
  }

  /** Reads the next entry. */
  static ArchiveEntry read(InputStream in, PartLimit limit) throws IOException {
    int name = length(in, MOST_NAME);
    long time = number(in);
    long sequence = number(in);
    int headers = length(in, MOST_BYTES);
    int payload = length(in, MOST_BYTES - headers);
    Message message = new Message().wrap(bytes(in, limit.check((long) name + headers + payload)));
    message.subject(0, name).headers(name, headers).payload(name + headers, payload);
    return new ArchiveEntry(time >>> 1 ^ -(time & 1), sequence, message);
  }

  static byte[] bytes(InputStream in, int length) throws IOException {
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException("the backup ends too early");
    }
    return bytes;
  }

  private static int length(InputStream in, int most) throws IOException {
    long length = number(in);
    if (length < 0 || length > most) {
      throw new IOException("the backup has an entry that is too large");
    }
    return (int) length;
  }

  private static long number(InputStream in) throws IOException {
    long number = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException("the backup ends too early");
      }
      number |= (next & 0x7FL) << shift;
      if (next < 0x80) {
        return number;
      }
    }
    throw new IOException("the backup is damaged");
  }
}
