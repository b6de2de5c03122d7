package io.natrium.jetstream.direct;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.ingest.Answer;
import io.natrium.jetstream.ingest.ScratchBuffer;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import java.util.Arrays;

/**
 * Makes the messages that answer a direct get, in memory that is used again. Belongs to one thread.
 */
final class DirectAnswer {

  private static final byte[] VERSION = "NATS/1.0\r\n".getBytes(US_ASCII);
  private static final byte[] STREAM = "Nats-Stream: ".getBytes(US_ASCII);
  private static final byte[] SUBJECT = "\r\nNats-Subject: ".getBytes(US_ASCII);
  private static final byte[] SEQUENCE = "\r\nNats-Sequence: ".getBytes(US_ASCII);
  private static final byte[] TIME = "\r\nNats-Time-Stamp: ".getBytes(US_ASCII);
  private static final byte[] PENDING = "\r\nNats-Num-Pending: ".getBytes(US_ASCII);
  private static final byte[] LAST = "\r\nNats-Last-Sequence: ".getBytes(US_ASCII);
  private static final byte[] END = "\r\n\r\n".getBytes(US_ASCII);

  /** Names and numbers of the headers. */
  private static final int ROOM = 256;

  private final ScratchBuffer scratch;
  private Message message;

  /** The array of the answer, while it is made. */
  private byte[] bytes = ScratchBuffer.NONE;

  private int end;

  DirectAnswer(ScratchBuffer scratch) {
    this.scratch = scratch;
  }

  /** Begins an answer to a reply subject. */
  private void begin(byte[] reply, int offset, int length, long room) {
    message = scratch.of((int) (length + room));
    bytes = message.buffer();
    end = 0;
    put(reply, offset, length);
  }

  private DirectAnswer put(byte[] from, int offset, int length) {
    System.arraycopy(from, offset, bytes, end, length);
    end += length;
    return this;
  }

  private DirectAnswer put(byte[] text) {
    return put(text, 0, text.length);
  }

  private DirectAnswer put(long number) {
    end = Answer.putNumber(bytes, end, number);
    return this;
  }

  private Message finish(int reply, int headers, Message payload) {
    int start = end;
    if (payload != null) {
      put(payload.buffer(), payload.payloadOffset(), payload.payloadLength());
    }
    bytes = ScratchBuffer.NONE;
    message.subject(0, reply).headers(reply, headers);
    return message.payload(start, end - start);
  }

  /** A status without a payload, such as {@code 404 Message Not Found}. */
  Message status(byte[] reply, String status) {
    byte[] block = ("NATS/1.0 " + status + "\r\n\r\n").getBytes(UTF_8);
    begin(reply, 0, reply.length, block.length);
    put(block);
    return finish(reply.length, block.length, null);
  }

  /** The payload of a message alone. */
  Message payload(byte[] reply, Record stored) {
    begin(reply, 0, reply.length, stored.message().payloadLength());
    return finish(reply.length, 0, stored.message());
  }

  /**
   * A message with what the stream says of it.
   *
   * @param pending how many messages follow; -1 if only one was asked for
   * @param last the message before it
   */
  Message message(byte[] reply, byte[] stream, Record stored, long pending, long last) {
    begin(reply, 0, reply.length, room(stream, stored.message()));
    return describe(stream, stored, pending, last);
  }

  /** The one message that a request asked for. */
  Message message(Message request, byte[] stream, Record stored) {
    long room = room(stream, stored.message());
    begin(request.buffer(), request.replyOffset(), request.replyLength(), room);
    return describe(stream, stored, -1, 0);
  }

  private static long room(byte[] stream, Message of) {
    return (long) ROOM
        + stream.length
        + of.subjectLength()
        + of.headerLength()
        + of.payloadLength();
  }

  private Message describe(byte[] stream, Record stored, long pending, long last) {
    int reply = end;
    Message of = stored.message();
    int known = of.headerLength();
    if (known == 0) {
      put(VERSION);
    } else {
      put(of.buffer(), of.headerOffset(), known - 2);
    }
    put(STREAM).put(stream).put(SUBJECT);
    put(of.buffer(), of.subjectOffset(), of.subjectLength());
    put(SEQUENCE).put(stored.sequence()).put(TIME);
    end = Timestamp.put(bytes, end, stored.time());
    if (pending >= 0) {
      put(PENDING).put(pending).put(LAST).put(last);
    }
    put(END);
    return finish(reply, end - reply, of);
  }

  /** The reply subject of a request. */
  static byte[] reply(Message request) {
    int from = request.replyOffset();
    return Arrays.copyOfRange(request.buffer(), from, from + request.replyLength());
  }
}
