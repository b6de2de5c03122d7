package io.natrium.leafnode.tunnel;

import io.natrium.spi.memory.SpareArrays;
import io.natrium.spi.transport.StreamHandler;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Takes the frames of a server apart, and hands their payload on as it comes. It keeps one header
 * and one control frame at most. Owned by the loop of the channel.
 */
final class WebsocketReader {

  static final int BINARY = 2;
  static final int CLOSE = 8;
  static final int PING = 9;
  static final int PONG = 10;
  static final int FINAL = 0x80;
  static final int COMPRESSED = 0x40;
  static final int MASKED = 0x80;
  static final int LENGTH_16 = 126;

  private static final int INFLATED = 1 << 15;
  private static final int LENGTH_64 = 127;
  private static final int OPCODE = 0x0f;
  private static final int RESERVED = 0x30;

  /** The end of a compressed message, which its sender leaves out. */
  private static final byte[] TAIL = {0, 0, -1, -1};

  private final StreamHandler inner;
  private final ObjIntConsumer<byte[]> controls;
  private final ByteBuffer header = ByteBuffer.allocate(2 + Long.BYTES);
  private final ByteBuffer control = ByteBuffer.allocate(LENGTH_16 - 1);
  private final Inflater inflater;
  private final SpareArrays spares;
  private int first;
  private boolean compressed;

  /** Bytes of payload that the frame still has; -1 within a header. */
  private long remaining = -1;

  /** Makes a reader; {@code controls} takes the payload and the opcode of each control frame. */
  WebsocketReader(
      StreamHandler inner, ObjIntConsumer<byte[]> controls, boolean deflates, SpareArrays spares) {
    this.inner = inner;
    this.controls = controls;
    this.inflater = deflates ? new Inflater(true) : null;
    this.spares = spares;
  }

  /** Reads all of a buffer that wraps an array. */
  void read(ByteBuffer in) throws DataFormatException {
    while (in.hasRemaining()) {
      if (remaining < 0) {
        header.put(in.get());
        readHeader();
      } else {
        int count = (int) Math.min(remaining, in.remaining());
        payload(in.array(), in.position(), count);
        in.position(in.position() + count);
        remaining -= count;
      }
      if (remaining == 0) {
        endFrame();
      }
    }
  }

  private void readHeader() throws DataFormatException {
    int length = header.get(1) & LENGTH_64;
    int size = 2 + (length == LENGTH_16 ? 2 : length == LENGTH_64 ? Long.BYTES : 0);
    if (header.position() < size) {
      return;
    }
    header.clear();
    first = header.get(0);
    long announced =
        length == LENGTH_16 ? header.getChar(2) : length == LENGTH_64 ? header.getLong(2) : length;
    int opcode = first & OPCODE;
    boolean known = opcode <= BINARY || (isControl() && opcode <= PONG && length < LENGTH_16);
    int refused = inflater == null ? RESERVED | COMPRESSED : RESERVED;
    if (!known || announced < 0 || (first & refused) != 0 || (header.get(1) & MASKED) != 0) {
      throw new DataFormatException("the header of a frame is invalid");
    }
    remaining = announced;
    if (opcode != 0 && !isControl()) {
      compressed = (first & COMPRESSED) != 0;
    }
  }

  private boolean isControl() {
    return (first & OPCODE) >= CLOSE;
  }

  private void payload(byte[] buffer, int offset, int length) throws DataFormatException {
    if (isControl()) {
      control.put(buffer, offset, length);
    } else if (!compressed) {
      inner.onBytes(buffer, offset, length);
    } else {
      byte[] inflated = spares.take(INFLATED);
      inflater.setInput(buffer, offset, length);
      for (int count = inflater.inflate(inflated); count > 0; count = inflater.inflate(inflated)) {
        inner.onBytes(inflated, 0, count);
      }
      spares.give(inflated);
    }
  }

  private void endFrame() throws DataFormatException {
    remaining = -1;
    if (isControl()) {
      controls.accept(Arrays.copyOf(control.array(), control.position()), first & OPCODE);
      control.clear();
    } else if (compressed && (first & FINAL) != 0) {
      payload(TAIL, 0, TAIL.length);
      inflater.reset();
    }
  }

  /** Frees the memory outside the heap. */
  void end() {
    if (inflater != null) {
      inflater.end();
    }
  }
}
