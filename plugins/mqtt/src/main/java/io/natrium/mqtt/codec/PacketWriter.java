package io.natrium.mqtt.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/**
 * Writes one packet after another into an array of its own. The header is written last, in front of
 * the body, so lengths need not be known before. Owned by one thread or guarded by a lock.
 */
public final class PacketWriter {

  /** Room for a header of the greatest length. */
  private static final int HEADER = 5;

  private static final int SMALL = 64 * 1024;

  private byte[] bytes;
  private int start = HEADER;
  private int end = HEADER;

  /** Makes a writer with room for a first packet. */
  public PacketWriter(int room) {
    bytes = new byte[HEADER + room];
  }

  /** Begins a packet. */
  public PacketWriter begin() {
    if (bytes.length > SMALL) {
      bytes = new byte[SMALL];
    }
    start = HEADER;
    end = HEADER;
    return this;
  }

  /** Writes a byte. */
  public PacketWriter writeByte(int value) {
    need(1);
    bytes[end++] = (byte) value;
    return this;
  }

  /** Writes a number of two bytes. */
  public PacketWriter writeShort(int value) {
    need(2);
    bytes[end++] = (byte) (value >> 8);
    bytes[end++] = (byte) value;
    return this;
  }

  /** Writes a number of four bytes. */
  public PacketWriter writeInt(long value) {
    return writeShort((int) (value >> 16)).writeShort((int) value);
  }

  /** Writes a number with seven bits in each byte. */
  public PacketWriter writeVariable(long value) {
    long rest = value;
    while (rest > 0x7f) {
      writeByte((int) rest | 0x80);
      rest >>>= 7;
    }
    return writeByte((int) rest);
  }

  /** Writes what another writer has, behind its length. */
  public PacketWriter writeProperties(PacketWriter properties) {
    return writeVariable(properties.length())
        .write(properties.bytes, properties.start, properties.length());
  }

  /** Writes bytes as they are. */
  public PacketWriter write(byte[] from, int offset, int length) {
    need(length);
    System.arraycopy(from, offset, bytes, end, length);
    end += length;
    return this;
  }

  /** Writes a text or binary data behind its length. */
  public PacketWriter writeData(byte[] from, int offset, int length) {
    return writeShort(length).write(from, offset, length);
  }

  /** Writes a text behind its length. */
  public PacketWriter writeText(String text) {
    byte[] encoded = text.getBytes(UTF_8);
    return writeData(encoded, 0, encoded.length);
  }

  /** Ends the packet: its bytes are {@link #length} ones from {@link #offset} on. */
  public PacketWriter end(int first) {
    int body = end - HEADER;
    int digits = body < 1 << 7 ? 1 : body < 1 << 14 ? 2 : body < 1 << 21 ? 3 : 4;
    start = HEADER - 1 - digits;
    bytes[start] = (byte) first;
    int rest = body;
    for (int i = 1; i <= digits; i++) {
      bytes[start + i] = (byte) (i == digits ? rest : rest | 0x80);
      rest >>>= 7;
    }
    return this;
  }

  /** The array with the packet. */
  public byte[] bytes() {
    return bytes;
  }

  /** A copy of what was written. */
  public byte[] copy() {
    return Arrays.copyOfRange(bytes, start, end);
  }

  /** Where the packet begins. */
  public int offset() {
    return start;
  }

  /** Length of the packet. */
  public int length() {
    return end - start;
  }

  /** Where the next field will be written. */
  public int position() {
    return end;
  }

  private void need(int count) {
    if (count > bytes.length - end) {
      bytes = Arrays.copyOf(bytes, Math.max(end + count, bytes.length * 2));
    }
  }
}
