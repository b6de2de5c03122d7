package io.natrium.shared.s2;

import java.util.zip.CRC32C;

/** What frames look like: a type, three bytes of length, little-endian, and the content. */
final class Frames {
  static final int HEADER = 4;
  static final int CHECKSUM = 4;

  static final int COMPRESSED = 0x00;
  static final int PLAIN = 0x01;

  /** From here on, a reader skips frames that it does not know. */
  static final int SKIPPABLE = 0x80;

  static final int STREAM = 0xff;

  /** What a frame holds in a Snappy stream, decoded. */
  static final int SNAPPY_BLOCK = 1 << 16;

  /** What a frame holds in an S2 stream, decoded. */
  static final int S2_BLOCK = 4 << 20;

  static final int IDENTIFIER = 6;

  private Frames() {}

  /**
   * The checksum as frames have it: turned and shifted, so that one over data with checksums stays
   * good.
   */
  static int checksum(CRC32C crc, byte[] bytes, int from, int length) {
    crc.reset();
    crc.update(bytes, from, length);
    return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
  }
}
