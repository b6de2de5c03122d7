package io.natrium.jetstream.ingest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.Message;
import java.util.Arrays;

/**
 * What the reply subject of a message says about its fast batch: {@code
 * PREFIX.ID.FLOW.GAP.SEQUENCE.OPERATION.$FI}. A flyweight. Belongs to one thread.
 */
final class FastReply {

  private static final byte[] SUFFIX = ".$FI".getBytes(US_ASCII);
  private static final byte[] GAPS = "ok".getBytes(US_ASCII);
  private static final byte[] NO_GAPS = "fail".getBytes(US_ASCII);

  /** The tokens by their places. */
  private static final int ID = 0;

  private static final int FLOW = 1;
  private static final int GAP = 2;
  private static final int SEQUENCE = 3;
  private static final int OPERATION = 4;

  private static final int START = 0;
  private static final int APPEND = 1;
  private static final int COMMIT = 2;
  private static final int END = 3;
  private static final int PING = 4;

  private static final int MOST_FLOW = 0xffff;
  private static final int DEFAULT_FLOW = 10;

  private final int[] starts = new int[OPERATION + 1];
  private final int[] ends = new int[OPERATION + 1];
  private byte[] bytes;
  private long sequence;
  private int operation;

  /** Whether a message looks like one of a fast batch. */
  static boolean isIn(Message message) {
    int end = message.replyOffset() + message.replyLength();
    int start = end - SUFFIX.length;
    return message.replyLength() > SUFFIX.length
        && message.buffer()[end - 1] == 'I'
        && Arrays.equals(message.buffer(), start, end, SUFFIX, 0, SUFFIX.length);
  }

  /** Reads the reply of such a message; false if it is invalid. */
  boolean read(Message message) {
    bytes = message.buffer();
    int at = message.replyOffset() + message.replyLength() - SUFFIX.length;
    for (int token = OPERATION; token >= ID; token--) {
      ends[token] = at;
      do {
        at--;
      } while (at >= message.replyOffset() && bytes[at] != '.');
      if (at < message.replyOffset()) {
        return false;
      }
      starts[token] = at + 1;
    }
    operation = (int) number(OPERATION);
    sequence = number(SEQUENCE);
    return (is(GAP, GAPS) || is(GAP, NO_GAPS))
        && switch (operation) {
          case START -> sequence == 1;
          case APPEND, END -> sequence > 1;
          case COMMIT, PING -> sequence > 0;
          default -> false;
        };
  }

  private boolean is(int token, byte[] text) {
    return Arrays.equals(bytes, starts[token], ends[token], text, 0, text.length);
  }

  /** The number that a token is, -1 if it is none. */
  private long number(int token) {
    int length = ends[token] - starts[token];
    long number = length > 0 && length <= 18 ? 0 : -1;
    for (int at = starts[token]; at < ends[token] && number >= 0; at++) {
      int digit = bytes[at] - '0';
      number = digit < 0 || digit > 9 ? -1 : number * 10 + digit;
    }
    return number;
  }

  /** Points a key at the id of the batch. */
  ByteKey id(ByteKey into) {
    return into.set(bytes, starts[ID], ends[ID]);
  }

  /** Length of the id. */
  int idLength() {
    return ends[ID] - starts[ID];
  }

  /** The id as text. */
  String id() {
    return new String(bytes, starts[ID], idLength(), UTF_8);
  }

  /** Place of the message in its batch, from 1. */
  long sequence() {
    return sequence;
  }

  /** Whether the batch goes on when messages are missing. */
  boolean allowsGaps() {
    return is(GAP, GAPS);
  }

  /** After how many messages the publisher wants an acknowledgement at the latest. */
  int flow() {
    long wanted = number(FLOW);
    return wanted <= 0 ? DEFAULT_FLOW : (int) Math.min(wanted, MOST_FLOW);
  }

  /** Whether the message asks how far the batch has come, and is not to be stored. */
  boolean isPing() {
    return operation == PING;
  }

  /** Whether the batch ends with this message. */
  boolean isLast() {
    return operation == COMMIT || operation == END;
  }

  /** Whether the batch has ended before this message, which is not to be stored. */
  boolean isEnd() {
    return operation == END;
  }

  /** Lets go of the message that was read. */
  void release() {
    bytes = null;
  }
}
