package io.natrium.kernel.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * One {@code MSG} or {@code HMSG} frame as two ranges: the head up to the sid, and the tail behind
 * it. A flyweight owned by one publisher.
 */
public final class Frame {

  byte[] head;
  int headOffset;
  int headLength;
  byte[] tail;
  int tailOffset;
  int tailLength;
  int body;

  public void head(byte[] bytes, int offset) {
    head(bytes, offset, bytes.length - offset);
  }

  public void head(byte[] bytes, int offset, int length) {
    head = bytes;
    headOffset = offset;
    headLength = length;
  }

  /** Sets the tail, of which {@code bodyLength} bytes are headers and payload. */
  public void tail(byte[] bytes, int offset, int length, int bodyLength) {
    tail = bytes;
    tailOffset = offset;
    tailLength = length;
    body = bodyLength;
  }

  /** Points at nothing. */
  public void clear() {
    head = null;
    tail = null;
  }

  /** Moves on to a tail of the same form, so many bytes behind. */
  public void advance(int bytes) {
    tailOffset += bytes;
  }

  public String headText() {
    return new String(head, headOffset, headLength, UTF_8);
  }
}
