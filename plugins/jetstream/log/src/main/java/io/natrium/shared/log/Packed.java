package io.natrium.shared.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.Message;
import java.util.Arrays;

/**
 * Numbers as few bytes, seven bits in each, to write or to read one after another. Reading beyond
 * the end gives zeros, so that a later version may add fields.
 */
public final class Packed {

  private byte[] bytes;
  private int at;
  private int end;

  /** To write. */
  public Packed() {
    this(new byte[0], 0, 0);
  }

  /** To read a range. */
  public Packed(byte[] bytes, int offset, int length) {
    this.bytes = bytes;
    at = offset;
    end = offset + length;
  }

  /** The numbers written so far, from the beginning. */
  public byte[] bytes() {
    return bytes;
  }

  /** Where the next number is written or read. */
  public int position() {
    return at;
  }

  /** False at the end of what there is to read. */
  public boolean hasMore() {
    return at < end;
  }

  /** Begins anew. */
  public void clear() {
    at = 0;
    end = 0;
  }

  /** Writes a number that is not negative; others take ten bytes. */
  public void put(long number) {
    if (bytes.length - at < 10) {
      bytes = Arrays.copyOf(bytes, Math.max(64, bytes.length * 2));
    }
    long rest = number;
    while ((rest & ~0x7FL) != 0) {
      bytes[at++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[at++] = (byte) rest;
  }

  /** Writes a number of either sign. */
  public void putSigned(long number) {
    put(number << 1 ^ number >> 63);
  }

  /** Writes a block behind its length. */
  public void put(byte[] block) {
    put(block.length);
    putRaw(block, 0, block.length);
  }

  /** Writes bytes without their length. */
  public void putRaw(byte[] from, int offset, int length) {
    if (bytes.length - at < length) {
      bytes = Arrays.copyOf(bytes, Math.max(at + length, bytes.length * 2));
    }
    System.arraycopy(from, offset, bytes, at, length);
    at += length;
  }

  /** Reads a number. */
  public long get() {
    long number = 0;
    for (int shift = 0; at < end; shift += 7) {
      byte next = bytes[at++];
      number |= (next & 0x7FL) << shift;
      if (next >= 0) {
        break;
      }
    }
    return number;
  }

  /** Reads a number of either sign. */
  public long getSigned() {
    long folded = get();
    return folded >>> 1 ^ -(folded & 1);
  }

  /** Writes a text as a block in UTF-8. */
  public void putText(String text) {
    put(text.getBytes(UTF_8));
  }

  /** Writes 1 for true and 0 for false. */
  public void putFlag(boolean flag) {
    put(flag ? 1 : 0);
  }

  /** Reads a text. */
  public String getText() {
    int length = skipBlock();
    return new String(bytes, at - length, length, UTF_8);
  }

  /** Reads a flag. */
  public boolean getFlag() {
    return get() != 0;
  }

  /**
   * Reads a number from 0 to a limit.
   *
   * @throws IllegalArgumentException if the number is outside that range
   */
  public int getCount(int most) {
    long count = get();
    if (count < 0 || count > most) {
      throw new IllegalArgumentException("The count " + count + " is over the limit of " + most);
    }
    return (int) count;
  }

  /** A copy of what was written. */
  public byte[] toArray() {
    return Arrays.copyOf(bytes, at);
  }

  /** Makes what was written the payload of a record, until more is written. */
  public Record asPayload(Record record) {
    record.message().wrap(bytes).subject(0, 0).headers(0, 0).payload(0, at);
    return record;
  }

  /** Reads the payload of a record. */
  public static Packed payloadOf(Record record) {
    Message message = record.message();
    return new Packed(message.buffer(), message.payloadOffset(), message.payloadLength());
  }

  /** Reads a block. */
  public byte[] getBlock() {
    int length = skipBlock();
    return Arrays.copyOfRange(bytes, at - length, at);
  }

  /** Passes over a block, and returns its length. It ends at the new {@link #position}. */
  public int skipBlock() {
    int length = (int) Math.max(0, Math.min(get(), end - at));
    at += length;
    return length;
  }
}
