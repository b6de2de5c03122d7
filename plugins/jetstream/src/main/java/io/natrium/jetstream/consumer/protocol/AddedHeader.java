package io.natrium.jetstream.consumer.protocol;

import io.natrium.jetstream.ingest.ScratchBuffer;
import io.natrium.spi.session.Message;
import java.nio.charset.StandardCharsets;

/** Makes messages with one header more, in memory that is used again. Owned by one thread. */
public final class AddedHeader {

  private static final byte[] VERSION = "NATS/1.0\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final int LINE_END = 2;

  private final ScratchBuffer scratch;

  public AddedHeader(ScratchBuffer scratch) {
    this.scratch = scratch;
  }

  /**
   * Gives a message with the subject and the headers of another one.
   *
   * @param line the name of the new header, a colon, a blank and its value
   * @param withPayload whether it has the payload as well
   * @return valid as long as a message of the buffer is
   */
  public Message add(Message from, String line, boolean withPayload) {
    int payload = withPayload ? from.payloadLength() : 0;
    int known = from.headerLength() == 0 ? VERSION.length : from.headerLength() - LINE_END;
    int headers = known + line.length() + 2 * LINE_END;
    int size = from.subjectLength() + headers + payload;
    Message made = scratch.of(size);
    byte[] memory = made.buffer();
    System.arraycopy(from.buffer(), from.subjectOffset(), memory, 0, from.subjectLength());
    int at = from.subjectLength();
    if (from.headerLength() == 0) {
      System.arraycopy(VERSION, 0, memory, at, known);
    } else {
      System.arraycopy(from.buffer(), from.headerOffset(), memory, at, known);
    }
    at += known;
    for (int i = 0; i < line.length(); i++) {
      memory[at++] = (byte) line.charAt(i);
    }
    at = putLineEnd(memory, putLineEnd(memory, at));
    System.arraycopy(from.buffer(), from.payloadOffset(), memory, at, payload);
    made.subject(0, from.subjectLength());
    return made.headers(from.subjectLength(), headers).payload(at, payload);
  }

  private static int putLineEnd(byte[] memory, int at) {
    memory[at] = '\r';
    memory[at + 1] = '\n';
    return at + LINE_END;
  }
}
