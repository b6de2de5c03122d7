package io.natrium.tools.migrate.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;

/** Reads the lines and payloads of a connection. Owner: one thread at a time. */
final class ProtocolInput {
  /** Called when a read times out; the read goes on unless it throws. */
  @FunctionalInterface
  interface Silence {
    void lasts(int timeouts) throws IOException;
  }

  private final InputStream in;
  private final Silence silence;
  private final byte[] buffer = new byte[256 << 10];
  private int at;
  private int end;

  ProtocolInput(InputStream in, Silence silence) {
    this.in = in;
    this.silence = silence;
  }

  String line() throws IOException {
    for (int length = 0; length < buffer.length; length++) {
      if (at + length == end) {
        fill();
      }
      if (buffer[at + length] == '\n') {
        String line = new String(buffer, at, Math.max(0, length - 1), ISO_8859_1);
        at += length + 1;
        return line;
      }
    }
    throw new IOException("the server has sent a line that is too long");
  }

  /** A payload, without the line end that follows it. */
  byte[] payload(int length) throws IOException {
    byte[] payload = new byte[length];
    int filled = Math.min(length, end - at);
    System.arraycopy(buffer, at, payload, 0, filled);
    at += filled;
    while (filled < length) {
      filled += read(payload, filled);
    }
    if (!line().isEmpty()) {
      throw new IOException("the server has sent a message with a wrong size");
    }
    return payload;
  }

  private void fill() throws IOException {
    System.arraycopy(buffer, at, buffer, 0, end - at);
    end -= at;
    at = 0;
    end += read(buffer, end);
  }

  private int read(byte[] into, int offset) throws IOException {
    for (int timeouts = 1; ; timeouts++) {
      try {
        int count = in.read(into, offset, into.length - offset);
        if (count < 0) {
          throw new EOFException("the server has closed the connection");
        }
        return count;
      } catch (SocketTimeoutException e) {
        silence.lasts(timeouts);
      }
    }
  }
}
