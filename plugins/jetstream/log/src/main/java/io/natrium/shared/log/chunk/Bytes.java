package io.natrium.shared.log.chunk;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** A cursor in a byte array, which grows as it is written. Little-endian. Belongs to one thread. */
public final class Bytes {
  private static final VarHandle CHAR = view(char[].class);
  private static final VarHandle INT = view(int[].class);
  private static final VarHandle LONG = view(long[].class);

  private byte[] array;
  private int position;

  /** Makes an empty one. */
  public Bytes() {
    this(new byte[0], 0);
  }

  /** Begins at a position of an array. */
  public Bytes(byte[] array, int position) {
    this.array = array;
    this.position = position;
  }

  private static VarHandle view(Class<?> type) {
    return MethodHandles.byteArrayViewVarHandle(type, ByteOrder.LITTLE_ENDIAN);
  }

  static int charAt(byte[] bytes, int at) {
    return (char) CHAR.get(bytes, at);
  }

  static void charAt(byte[] bytes, int at, int value) {
    CHAR.set(bytes, at, (char) value);
  }

  static int intAt(byte[] bytes, int at) {
    return (int) INT.get(bytes, at);
  }

  static void intAt(byte[] bytes, int at, int value) {
    INT.set(bytes, at, value);
  }

  static long longAt(byte[] bytes, int at) {
    return (long) LONG.get(bytes, at);
  }

  static void longAt(byte[] bytes, int at, long value) {
    LONG.set(bytes, at, value);
  }

  public byte[] array() {
    return array;
  }

  public int position() {
    return position;
  }

  /** Moves the cursor. */
  public Bytes position(int newPosition) {
    position = newPosition;
    return this;
  }

  Bytes wrap(byte[] other, int newPosition) {
    array = other;
    return position(newPosition);
  }

  /** Makes room for more bytes behind the cursor. */
  Bytes reserve(int length) {
    if (array.length - position < length) {
      // Twice the room of a large message may be more than the heap has.
      int growth = Math.min(array.length, Math.max(1 << 20, array.length / 8));
      array =
          Arrays.copyOf(array, Math.max(position + length, Math.max(64, array.length + growth)));
    }
    return this;
  }

  /** Passes over bytes that are written later, and returns where they begin. */
  int skip(int length) {
    reserve(length);
    position += length;
    return position - length;
  }

  /** Writes bytes. */
  public void put(byte[] from, int offset, int length) {
    int at = skip(length);
    System.arraycopy(from, offset, array, at, length);
  }

  /** Writes a varint. */
  public Bytes put(long number) {
    reserve(10);
    long rest = number;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      array[position++] = (byte) (rest | 0x80);
    }
    array[position++] = (byte) rest;
    return this;
  }

  /** Writes a zigzag varint. */
  public Bytes putSigned(long number) {
    return put(number << 1 ^ number >> 63);
  }

  /** Reads a varint. */
  public long get() {
    long number = 0;
    int shift = 0;
    byte next;
    do {
      next = array[position++];
      number |= (next & 0x7fL) << shift;
      shift += 7;
    } while (next < 0);
    return number;
  }

  /** Reads a varint of up to 32 bits. */
  public int getInt() {
    return (int) get();
  }

  /** Reads a zigzag varint. */
  public long getSigned() {
    long zigzag = get();
    return zigzag >>> 1 ^ -(zigzag & 1);
  }

  /** A copy of all before the cursor. */
  public byte[] toArray() {
    return Arrays.copyOf(array, position);
  }
}
