package io.natrium.jetstream.consumer.delivery;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.OrderBy;
import io.natrium.jetstream.index.KeyedHash;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds the key of a message without allocating. A message without one has the empty key. Keys are
 * compared by a seeded hash: two that collide take turns, and each still keeps its order. Owned by
 * the consumer.
 */
final class MessageKey {

  private static final int MAX_SHOWN = 256;

  private final long seed = ThreadLocalRandom.current().nextLong();
  private final int token;

  /** In lower case; empty if the key is in the subject. */
  private final byte[] header;

  private int from;
  private int to;

  MessageKey(OrderBy by) {
    token = by.token();
    header = by.header().toLowerCase(Locale.ROOT).getBytes(US_ASCII);
  }

  boolean isInSubject() {
    return header.length == 0;
  }

  long hash(Message message) {
    find(message);
    return KeyedHash.of(seed, message.buffer(), from, to - from);
  }

  /** The beginning of the key, for people. */
  String text(Message message) {
    find(message);
    return new String(message.buffer(), from, Math.min(to - from, MAX_SHOWN), UTF_8);
  }

  private void find(Message message) {
    byte[] bytes = message.buffer();
    if (!isInSubject()) {
      findHeader(bytes, message.headerOffset(), message.headerOffset() + message.headerLength());
      return;
    }
    from = message.subjectOffset();
    int end = from + message.subjectLength();
    for (int passed = 1; passed < token && from < end; passed++) {
      from = Math.min(end, Subjects.tokenEnd(bytes, from, end) + 1);
    }
    to = token == 0 || from == end ? end : Subjects.tokenEnd(bytes, from, end);
  }

  /** Finds the first value of the header, without the blanks around it. */
  private void findHeader(byte[] bytes, int start, int end) {
    for (int line = lineEnd(bytes, start, end) + 1; line < end; line = to + 1) {
      to = lineEnd(bytes, line, end);
      if (beginsWithName(bytes, line, to)) {
        from = line + header.length + 1;
        while (from < to && isBlank(bytes[from])) {
          from++;
        }
        while (from < to && isBlank(bytes[to - 1])) {
          to--;
        }
        return;
      }
    }
    from = 0;
    to = 0;
  }

  private static int lineEnd(byte[] bytes, int start, int end) {
    int at = start;
    while (at < end && bytes[at] != '\n') {
      at++;
    }
    return at;
  }

  private boolean beginsWithName(byte[] bytes, int line, int end) {
    if (end - line <= header.length || bytes[line + header.length] != ':') {
      return false;
    }
    for (int i = 0; i < header.length; i++) {
      int each = bytes[line + i];
      if ((each >= 'A' && each <= 'Z' ? each | 0x20 : each) != header[i]) {
        return false;
      }
    }
    return true;
  }

  private static boolean isBlank(byte each) {
    return each == ' ' || each == '\t' || each == '\r';
  }
}
