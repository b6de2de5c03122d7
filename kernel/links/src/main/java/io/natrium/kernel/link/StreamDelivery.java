package io.natrium.kernel.link;

import static io.natrium.kernel.subject.WellKnownSubjects.JS_ACK;

import io.natrium.kernel.route.Publication;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.Arrays;

/**
 * Messages that a stream at another server delivers. They come on the subject of the consumer, and
 * the one that the subscriber is to see stands behind an {@code @} in the reply subject, which is
 * that of the acknowledgement. Owned by the loop of a link.
 */
final class StreamDelivery {

  /**
   * Dots before which the names of stream and consumer, which may have an {@code @}, have ended.
   */
  private static final int LEAST_DOTS = 8;

  private final Message shown = new Message();
  private byte[] deliverTo = {};

  /** True if the reply has the subject to show. */
  static boolean is(Message message) {
    return separator(message) > 0;
  }

  private static int separator(Message message) {
    int start = message.replyOffset();
    return separator(message.buffer(), start, start + message.replyLength());
  }

  /** The offset of the {@code @} before the subject to show in a reply subject, -1 for none. */
  static int separator(byte[] buffer, int start, int end) {
    int prefix = JS_ACK.length;
    if (end - start <= prefix || !Arrays.equals(buffer, start, start + prefix, JS_ACK, 0, prefix)) {
      return -1;
    }
    int dots = 0;
    for (int at = start; at < end - 1; at++) {
      if (buffer[at] == '.') {
        dots++;
      } else if (buffer[at] == '@' && dots >= LEAST_DOTS) {
        return Subjects.isValid(buffer, at + 1, end - at - 1) ? at : -1;
      }
    }
    return -1;
  }

  /** Adds the message with both subjects in their places. */
  void add(Message message, Publication publication) {
    byte[] buffer = message.buffer();
    int from = message.subjectOffset();
    int to = from + message.subjectLength();
    if (!Arrays.equals(deliverTo, 0, deliverTo.length, buffer, from, to)) {
      deliverTo = Arrays.copyOfRange(buffer, from, to);
    }
    int separator = separator(message);
    int replyEnd = message.replyOffset() + message.replyLength();
    shown.wrap(buffer).subject(separator + 1, replyEnd - separator - 1);
    shown.reply(message.replyOffset(), separator - message.replyOffset());
    shown.headers(message.headerOffset(), message.headerLength());
    shown.payload(message.payloadOffset(), message.payloadLength());
    publication.add(deliverTo, shown);
    shown.wrap(deliverTo); // an idle link must not keep the array of the message
  }
}
