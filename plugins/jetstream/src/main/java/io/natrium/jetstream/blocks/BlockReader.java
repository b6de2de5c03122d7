package io.natrium.jetstream.blocks;

import io.natrium.shared.log.Packed;
import io.natrium.shared.s2.S2InputStream;
import io.natrium.spi.session.Message;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Reads a block of messages, {@code msgs/N.blk}. Belongs to one thread. A record is little-endian:
 *
 * <pre>
 *  0  length, with the highest bit for headers       4  sequence
 * 12  time                                          20  length of the subject
 * 22  subject, length of the headers if there are any, headers, payload, checksum (8)
 * </pre>
 */
final class BlockReader {

  static final int HEAD = 22;
  static final int HAS_HEADERS = 1 << 31;

  /** In a sequence: the record stands for a message that is erased or was skipped. */
  static final long ERASED = 1L << 63;

  /** In a sequence: the record says that an earlier message is deleted. */
  private static final long TOMBSTONE = 1L << 62;

  private static final int COMPRESSED = 0x0170_6d63; // "cmp", 1

  private final ByteBuffer block;
  private final HighwayHash hash;
  private final Message message = new Message();
  private int at;
  private int end;

  BlockReader(String stream, long number, byte[] content, PartLimit limit) throws IOException {
    block = ByteBuffer.wrap(expand(content, limit)).order(ByteOrder.LITTLE_ENDIAN);
    hash = hash(stream, number);
  }

  static HighwayHash hash(String stream, long number) {
    return new HighwayHash(stream + '-' + number);
  }

  /** A compressed block has its plain length, a stream of S2, and its last checksum as it is. */
  private static byte[] expand(byte[] content, PartLimit limit) throws IOException {
    if (content.length < HEAD
        || ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN).getInt() != COMPRESSED) {
      return content;
    }
    int checksum = content.length - Long.BYTES;
    Packed head = new Packed(content, Integer.BYTES, checksum - Integer.BYTES);
    int length = limit.check(head.get());
    InputStream body =
        new ByteArrayInputStream(content, head.position(), checksum - head.position());
    try {
      return new SequenceInputStream(
              new S2InputStream(body), new ByteArrayInputStream(content, checksum, Long.BYTES))
          .readNBytes(length);
    } catch (IOException damaged) {
      return content; // holds no sound record, so the caller reports the block
    }
  }

  /** Goes to the next record. False at the end, and where no record can be told any more. */
  boolean next() {
    if (rest() < HEAD + Long.BYTES) {
      return false;
    }
    at = end;
    int length = block.getInt(at) & ~HAS_HEADERS;
    int subject = Short.toUnsignedInt(block.getShort(at + 20));
    int body = HEAD + subject + (block.getInt(at) < 0 ? Integer.BYTES : 0);
    if (length > rest() || length < body + Long.BYTES) {
      return false;
    }
    int headers = block.getInt(at) < 0 ? block.getInt(at + HEAD + subject) : 0;
    int payload = length - body - Long.BYTES - headers;
    if (headers < 0 || payload < 0) {
      return false;
    }
    end = at + length;
    message
        .wrap(block.array())
        .subject(at + HEAD, subject)
        .headers(at + body, headers)
        .payload(at + body + headers, payload);
    return true;
  }

  /** Bytes behind the last record. */
  int rest() {
    return block.capacity() - end;
  }

  /** Whether the checksum of the record is right. */
  boolean isSound() {
    int last = end - Long.BYTES;
    return block.getLong(last)
        == checksum(hash, block.array(), at, message.subjectLength(), message.headerOffset(), last);
  }

  /** The checksum of a record covers everything but the lengths. */
  static long checksum(HighwayHash hash, byte[] bytes, int at, int subject, int body, int end) {
    return hash.add(bytes, at + 4, at + 20)
        .add(bytes, at + HEAD, at + HEAD + subject)
        .add(bytes, body, end)
        .finish();
  }

  boolean isTombstone() {
    return (block.getLong(at + 4) & TOMBSTONE) != 0;
  }

  boolean isMessage() {
    return block.getLong(at + 4) == sequence();
  }

  long sequence() {
    return block.getLong(at + 4) & ~(ERASED | TOMBSTONE);
  }

  long time() {
    return block.getLong(at + 12);
  }

  /** The message, valid until the next record. */
  Message message() {
    return message;
  }
}
