package io.natrium.jetstream.source;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.ingest.Answer;
import io.natrium.jetstream.ingest.ScratchBuffer;
import io.natrium.spi.session.Message;
import java.util.Arrays;

/**
 * Makes a copy of a message: without headers that spoke to the origin, and where it is wanted with
 * another subject and the header that says where it is from. Its memory is used again for the next
 * one. Belongs to one thread.
 */
final class Copy {

  private static final byte[] EXPECTED = "Nats-Expected-".getBytes(US_ASCII);
  private static final byte[] BATCH = "Nats-Batch-".getBytes(US_ASCII);
  private static final byte[] REQUEST_INFO = "Nats-Request-Info:".getBytes(US_ASCII);
  private static final byte[] SOURCE = "Nats-Stream-Source:".getBytes(US_ASCII);
  private static final byte[] VERSION = "NATS/1.0\r\n".getBytes(US_ASCII);
  private static final byte[] LINE_END = {'\r', '\n'};

  private static final long UNNUMBERED = -1;

  private final ScratchBuffer scratch;

  /** The array of the copy, while it is made. */
  private byte[] bytes = ScratchBuffer.NONE;

  private int end;

  // The header of a source: these three parts, with the sequence and the subject between them.
  private byte[] stream = {};
  private byte[] filters = {};
  private byte[] identity = {};

  Copy(ScratchBuffer scratch) {
    this.scratch = scratch;
  }

  /** Sets what {@link #sourced} says of the origin, whose identity may be empty. */
  void sourcedFrom(Origin origin, String newIdentity) {
    stream = (' ' + origin.stream() + ' ').getBytes(UTF_8);
    filters = (' ' + origin.filters() + ' ' + origin.destinations() + ' ').getBytes(UTF_8);
    identity = (newIdentity.isEmpty() ? "" : ' ' + newIdentity).getBytes(UTF_8);
  }

  /**
   * A copy for a mirror.
   *
   * @param message borrowed for the call; it is returned itself if nothing has to change
   * @param renamed the subject of the copy, null for that of the message
   */
  Message mirrored(Message message, byte[] renamed) {
    return renamed != null || hasControls(message) ? make(message, renamed, UNNUMBERED) : message;
  }

  /** A copy for a source likewise, which names the sequence of the message in the origin. */
  Message sourced(Message message, byte[] renamed, long sequence) {
    return make(message, renamed, sequence);
  }

  private Message make(Message message, byte[] renamed, long sequence) {
    byte[] from = message.buffer();
    int subjectLength = renamed == null ? message.subjectLength() : renamed.length;
    int most = subjectLength + message.headerLength() + message.payloadLength() + 64;
    most += stream.length + filters.length + message.subjectLength() + identity.length;
    Message copy = scratch.of(most);
    bytes = copy.buffer();
    end = 0;
    if (renamed == null) {
      put(from, message.subjectOffset(), subjectLength);
    } else {
      put(renamed, 0, subjectLength);
    }
    if (message.headerLength() > 0 || sequence != UNNUMBERED) {
      putHeaders(message, sequence);
    }
    int headers = end - subjectLength;
    put(from, message.payloadOffset(), message.payloadLength());
    bytes = ScratchBuffer.NONE;
    copy.subject(0, subjectLength).headers(subjectLength, headers);
    return copy.payload(subjectLength + headers, message.payloadLength());
  }

  private void putHeaders(Message message, long sequence) {
    int start = end;
    put(VERSION, 0, VERSION.length);
    byte[] from = message.buffer();
    int to = message.headerOffset() + message.headerLength();
    int line = lineEnd(from, message.headerOffset(), to);
    while (line < to) {
      int next = lineEnd(from, line, to);
      if (next - line > LINE_END.length && !isControl(from, line, next, sequence != UNNUMBERED)) {
        put(from, line, next - line);
      }
      line = next;
    }
    if (sequence != UNNUMBERED) {
      put(SOURCE, 0, SOURCE.length);
      put(stream, 0, stream.length);
      end = Answer.putNumber(bytes, end, sequence);
      put(filters, 0, filters.length);
      put(from, message.subjectOffset(), message.subjectLength());
      put(identity, 0, identity.length);
      put(LINE_END, 0, LINE_END.length);
    }
    if (end == start + VERSION.length) {
      end = start; // no header is left
    } else {
      put(LINE_END, 0, LINE_END.length);
    }
  }

  private void put(byte[] from, int offset, int length) {
    System.arraycopy(from, offset, bytes, end, length);
    end += length;
  }

  private static boolean hasControls(Message message) {
    byte[] from = message.buffer();
    int to = message.headerOffset() + message.headerLength();
    int line = message.headerOffset();
    while (line < to) {
      int next = lineEnd(from, line, to);
      if (isControl(from, line, next, false)) {
        return true;
      }
      line = next;
    }
    return false;
  }

  private static boolean isControl(byte[] from, int line, int end, boolean orSource) {
    return from[line] == 'N'
        && (startsWith(from, line, end, EXPECTED)
            || startsWith(from, line, end, BATCH)
            || startsWith(from, line, end, REQUEST_INFO)
            || orSource && startsWith(from, line, end, SOURCE));
  }

  private static boolean startsWith(byte[] from, int at, int end, byte[] prefix) {
    return end - at >= prefix.length
        && Arrays.equals(from, at, at + prefix.length, prefix, 0, prefix.length);
  }

  private static int lineEnd(byte[] bytes, int from, int end) {
    for (int at = from; at < end - 1; at++) {
      if (bytes[at] == '\r' && bytes[at + 1] == '\n') {
        return at + 2;
      }
    }
    return end;
  }
}
