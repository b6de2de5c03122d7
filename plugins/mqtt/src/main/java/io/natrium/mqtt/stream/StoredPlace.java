package io.natrium.mqtt.stream;

import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;

/**
 * Reads the reply subject of a delivery, which says where the message is in its stream and its
 * consumer. Reused by one owner; reading allocates nothing.
 */
public final class StoredPlace {
  /** Tokens up to the name of the consumer; the long form also has domain and account. */
  private static final int NAMES = 4;

  private static final int NAMES_OF_LONG_FORM = 6;

  private final long[] numbers = new long[5];
  private int prefixLength;

  /** Reads the reply subject of a message; false if the message is no delivery of a consumer. */
  public boolean read(Message message) {
    byte[] bytes = message.buffer();
    int at = message.replyOffset();
    int end = at + message.replyLength();
    int tokens = Subjects.tokens(bytes, at, end - at);
    int names = tokens == NAMES + numbers.length ? NAMES : NAMES_OF_LONG_FORM;
    if (tokens < names + numbers.length) {
      return false;
    }
    for (int i = 0; i < names; i++) {
      at = Subjects.tokenEnd(bytes, at, end) + 1;
    }
    prefixLength = at - message.replyOffset();
    for (int i = 0; i < numbers.length; i++, at++) {
      long number = 0;
      while (at < end && bytes[at] != '.') {
        number = number * 10 + bytes[at++] - '0';
      }
      numbers[i] = number;
    }
    return true;
  }

  /** Length of the reply subject up to the dot behind the name of the consumer. */
  public int prefixLength() {
    return prefixLength;
  }

  /** How often the consumer has delivered the message. */
  public long deliveries() {
    return numbers[0];
  }

  /** The stream sequence. */
  public long sequence() {
    return numbers[1];
  }

  /** The consumer sequence, which counts deliveries from 1. */
  public long number() {
    return numbers[2];
  }

  /** When the stream stored the message, in ms since 1970. */
  public long time() {
    return numbers[3] / 1_000_000;
  }

  /** How many messages the consumer has left. */
  public long pending() {
    return numbers[4];
  }
}
