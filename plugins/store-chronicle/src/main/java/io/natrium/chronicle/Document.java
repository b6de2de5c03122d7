package io.natrium.chronicle;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.zip.CRC32C;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.wire.Wire;
import net.openhft.chronicle.wire.WireType;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the queue of a stream holds. Users' programs read these fields by name. */
@NullMarked
sealed interface Document {
  void write(Wire to);

  /** The cursor behind this document. */
  Cursor advance(Cursor before);

  /**
   * Returns the bytes, which end with a checksum: a power loss may keep any part of a mapped file.
   */
  default byte[] encode(Wire scratch) {
    scratch.clear();
    write(scratch);
    scratch.write("checksum").fixedInt32(0);
    byte[] bytes = scratch.bytes().toByteArray();
    ByteBuffer.wrap(bytes)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(bytes.length - Integer.BYTES, checksum(bytes));
    return bytes;
  }

  /** Returns null for bytes that are damaged, or not ours. */
  static @Nullable Document decode(byte[] bytes) {
    if (bytes.length <= Integer.BYTES
        || ByteBuffer.wrap(bytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .getInt(bytes.length - Integer.BYTES)
            != checksum(bytes)) {
      return null;
    }
    Wire from = WireType.BINARY_LIGHT.apply(Bytes.wrapForRead(bytes));
    String type = text(from, "type");
    return switch (type) {
      case "message" ->
          new Stored(
              number(from, "sequence"),
              number(from, "time"),
              text(from, "subject"),
              bytes(from, "headers"),
              bytes(from, "payload"));
      case "too_large" -> new TooLarge(number(from, "sequence"));
      case "dropped" -> new Dropped(number(from, "first"), number(from, "last"));
      case "reset" -> new Reset(number(from, "created"));
      case "origin" ->
          new Origin(
              text(from, "stream"),
              (int) number(from, "cycle"),
              number(from, "offset"),
              new Cursor(
                  number(from, "created"),
                  number(from, "sequence"),
                  number(from, "last_message"),
                  number(from, "last_time")));
      default ->
          throw new IllegalStateException(
              "a later release has written documents of the type " + type);
    };
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, bytes.length - Integer.BYTES);
    return (int) crc.getValue();
  }

  private static long number(Wire from, String name) {
    return from.read(name).int64();
  }

  private static String text(Wire from, String name) {
    return Objects.requireNonNull(from.read(name).text());
  }

  private static byte[] bytes(Wire from, String name) {
    return Objects.requireNonNull(from.read(name).bytes());
  }

  /** A message of the stream. */
  record Stored(long sequence, long time, String subject, byte[] headers, byte[] payload)
      implements Document {
    @Override
    public void write(Wire to) {
      to.write("type").text("message");
      to.write("sequence").int64(sequence);
      to.write("time").int64(time);
      to.write("subject").text(subject);
      to.write("headers").bytes(headers);
      to.write("payload").bytes(payload);
    }

    @Override
    public Cursor advance(Cursor before) {
      return new Cursor(before.created(), sequence, sequence, time);
    }
  }

  /** A message that fits no document. */
  record TooLarge(long sequence) implements Document {
    @Override
    public void write(Wire to) {
      to.write("type").text("too_large");
      to.write("sequence").int64(sequence);
    }

    @Override
    public Cursor advance(Cursor before) {
      return new Cursor(before.created(), sequence, before.lastMessage(), before.lastTime());
    }
  }

  /** Sequences that the stream no longer had. */
  record Dropped(long first, long last) implements Document {
    @Override
    public void write(Wire to) {
      to.write("type").text("dropped");
      to.write("first").int64(first);
      to.write("last").int64(last);
    }

    @Override
    public Cursor advance(Cursor before) {
      return new Cursor(before.created(), last, before.lastMessage(), before.lastTime());
    }
  }

  /** The stream has another history now, which follows from its start. */
  record Reset(long created) implements Document {
    @Override
    public void write(Wire to) {
      to.write("type").text("reset");
      to.write("created").int64(created);
    }

    @Override
    public Cursor advance(Cursor before) {
      return new Cursor(created, 0, 0, 0);
    }
  }

  /**
   * Metadata, which tailers skip. Each file begins with it, which proves whose file it is.
   *
   * @param cycle the number of the file
   * @param offset bytes of all earlier files, including the deleted ones
   */
  record Origin(String stream, int cycle, long offset, Cursor cursor) implements Document {
    @Override
    public void write(Wire to) {
      to.write("type").text("origin");
      to.write("stream").text(stream);
      to.write("cycle").int64(cycle);
      to.write("offset").int64(offset);
      to.write("created").int64(cursor.created());
      to.write("sequence").int64(cursor.sequence());
      to.write("last_message").int64(cursor.lastMessage());
      to.write("last_time").int64(cursor.lastTime());
    }

    @Override
    public Cursor advance(Cursor before) {
      return cursor;
    }
  }
}
