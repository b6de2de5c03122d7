package io.natrium.shared.log.files;

import io.natrium.shared.log.format.RecordFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The messages of a segment without their payloads, in a file beside the journal, so that a start
 * need not read everything. Formats 1 and 2 wrote it; it serves until its segment is sealed.
 *
 * <p>A head with the segment's size and the store's secret is followed by blocks: length, CRC32C,
 * and records as in the segment, which have their offset instead of a checksum. A block of length 0
 * ends the file.
 */
public final class SegmentIndex {

  /** Takes the messages of an index. */
  public interface Receiver {

    /** Takes a message. Its length is right, but the payload is not there. */
    void message(long offset, byte[] bytes, int at, int length);
  }

  private static final int MAGIC = 0x0149_524e; // "NRI", 1
  private static final int HEAD = 32;
  private static final int BLOCK = 256 << 10;

  private SegmentIndex() {}

  private static byte[] head(Segment segment, long secret) {
    byte[] head = new byte[HEAD];
    RecordFormat.putInt(head, 0, MAGIC);
    RecordFormat.putInt(head, 4, segment.number);
    RecordFormat.putLong(head, 8, segment.size());
    RecordFormat.putLong(head, 16, secret);
    RecordFormat.putLong(head, 24, segment.last());
    return head;
  }

  /**
   * Reads the index of a segment.
   *
   * @return where the messages end that were given away: the size of the segment, or less if the
   *     index is damaged from there on; -1 if there is no index for the segment as it is
   */
  public static long read(Path file, Segment segment, long secret, Receiver receiver)
      throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      byte[] head = new byte[HEAD];
      if (!fill(channel, head, HEAD) || !Arrays.equals(head, head(segment, secret))) {
        return -1;
      }
      CRC32C crc = new CRC32C();
      byte[] block = new byte[BLOCK];
      byte[] start = new byte[8];
      long reached = 0;
      while (fill(channel, start, 8)) {
        int length = RecordFormat.getInt(start, 0);
        if (length < 0 || length > RecordFormat.MAX_LENGTH) {
          return reached;
        }
        if (block.length < length) {
          block = new byte[length];
        }
        if (!fill(channel, block, length)) {
          return reached;
        }
        crc.reset();
        crc.update(block, 0, length);
        if ((int) crc.getValue() != RecordFormat.getInt(start, 4)) {
          return reached;
        }
        if (length == 0) {
          return segment.size();
        }
        for (int at = 0; at < length; ) {
          long offset = (RecordFormat.getInt(block, at + 4) & 0xffffffffL) << 2;
          int recordLength = RecordFormat.getInt(block, at);
          receiver.message(offset, block, at, recordLength);
          reached = offset + recordLength;
          at += RecordFormat.padded(RecordFormat.payloadAt(block, at));
        }
      }
      return reached;
    } catch (NoSuchFileException e) {
      return -1;
    }
  }

  /** Overwrites and deletes an index, because a message in it is erased. */
  static void erase(Path file) throws IOException {
    if (Files.notExists(file)) {
      return;
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      ByteBuffer zeros = ByteBuffer.allocate(BLOCK);
      for (long left = channel.size(); left > 0; left -= zeros.position()) {
        zeros.clear().limit((int) Math.min(left, BLOCK));
        channel.write(zeros);
      }
      channel.force(false);
    }
    Files.delete(file);
  }

  private static boolean fill(FileChannel channel, byte[] bytes, int length) throws IOException {
    ByteBuffer into = ByteBuffer.wrap(bytes, 0, length);
    while (into.hasRemaining()) {
      if (channel.read(into) < 0) {
        return false;
      }
    }
    return true;
  }
}
