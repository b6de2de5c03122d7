package com.example.bridge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Cuts the bytes of a link into lines and bodies. Owner: the link's loop. */
final class Input {
  private static final int MAX_LINE = 256 << 10;

  private ByteBuffer bytes = ByteBuffer.allocate(0);

  /** Bytes behind the position that are known to have no line end. */
  private int searched;

  void add(byte[] more, int offset, int length) {
    if (bytes.capacity() - bytes.limit() < length) {
      bytes = ByteBuffer.allocate(2 * (bytes.remaining() + length)).put(bytes).flip();
    }
    int end = bytes.limit();
    bytes.limit(end + length).put(end, more, offset, length);
  }

  /** The words of the next line, with a character for each byte; null if it is not complete. */
  @Nullable Deque<String> line() {
    for (; searched < bytes.remaining(); searched++) {
      if (searched > MAX_LINE) {
        throw new IllegalArgumentException("a line is too long");
      }
      if (bytes.get(bytes.position() + searched) == '\n') {
        byte[] line = Objects.requireNonNull(body(Math.max(1, searched) - 1), "a line is empty");
        searched = 0;
        return new ArrayDeque<>(List.of(new String(line, ISO_8859_1).split(" ", -1)));
      }
    }
    return null;
  }

  /** The next bytes, without the line end behind them; null if they are not complete. */
  byte @Nullable [] body(int length) {
    if (bytes.remaining() < length + 2) {
      return null;
    }
    byte[] body = new byte[length];
    if (bytes.get(body).get() != '\r' || bytes.get() != '\n') {
      throw new IllegalArgumentException("a line end is missing");
    }
    return body;
  }
}
