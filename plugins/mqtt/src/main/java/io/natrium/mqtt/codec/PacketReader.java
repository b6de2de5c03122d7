package io.natrium.mqtt.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Reads the fields of one packet after another. Owned by one thread. */
public final class PacketReader {

  private static final byte[] NONE = {};

  private byte[] bytes = NONE;
  private int at;
  private int end;
  private int textLength;

  /** Begins with the body of a packet. */
  public PacketReader on(byte[] packet, int offset, int length) {
    bytes = packet;
    at = offset;
    end = offset + length;
    return this;
  }

  /** Lets go of the last packet, which may be large. */
  public void clear() {
    on(NONE, 0, 0);
  }

  /** The array that is read. */
  public byte[] bytes() {
    return bytes;
  }

  /** Where the next field begins. */
  public int position() {
    return at;
  }

  /** How many bytes are left. */
  public int left() {
    return end - at;
  }

  /** Reads a byte. */
  public int readByte() throws PacketException {
    need(1);
    return bytes[at++] & 0xff;
  }

  /** Reads a number of two bytes. */
  public int readShort() throws PacketException {
    need(2);
    at += 2;
    return (bytes[at - 2] & 0xff) << 8 | (bytes[at - 1] & 0xff);
  }

  /** Reads a number of four bytes. */
  public long readInt() throws PacketException {
    return (long) readShort() << 16 | readShort();
  }

  /** Reads a number of one to four bytes. */
  public int readVariable() throws PacketException {
    int value = 0;
    for (int shift = 0; shift < 28; shift += 7) {
      int next = readByte();
      value |= (next & 0x7f) << shift;
      if (next < 0x80) {
        return value;
      }
    }
    throw PacketException.malformed("malformed variable int");
  }

  /** Reads a packet identifier, which is not 0. */
  public int readId() throws PacketException {
    int id = readShort();
    if (id == 0) {
      throw PacketException.violation("packet identifier cannot be 0");
    }
    return id;
  }

  /** Skips a text and gives where it begins; {@link #textLength} has its length. */
  public int readText() throws PacketException {
    int start = readBinary();
    if (!Utf8.isText(bytes, start, textLength)) {
      throw PacketException.malformed("a text is not valid UTF-8");
    }
    return start;
  }

  /** Skips binary data likewise. */
  public int readBinary() throws PacketException {
    int length = readShort();
    need(length);
    textLength = length;
    at += length;
    return at - length;
  }

  /** Length of the text or data that was read last. */
  public int textLength() {
    return textLength;
  }

  /** Reads a text. Allocates. */
  public String readString() throws PacketException {
    int start = readText();
    return new String(bytes, start, textLength, UTF_8);
  }

  /** Reads binary data. Allocates. */
  public byte[] readData() throws PacketException {
    int start = readBinary();
    byte[] data = new byte[textLength];
    System.arraycopy(bytes, start, data, 0, textLength);
    return data;
  }

  /** Skips bytes. */
  public void skip(int count) throws PacketException {
    need(count);
    at += count;
  }

  /** Fails if the packet has more than was read. */
  public void finish() throws PacketException {
    if (at != end) {
      throw PacketException.malformed("the packet is longer than its fields");
    }
  }

  private void need(int count) throws PacketException {
    if (count > end - at) {
      throw PacketException.malformed("the packet ends within a field");
    }
  }
}
