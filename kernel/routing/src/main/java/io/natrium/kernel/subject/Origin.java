package io.natrium.kernel.subject;

import static io.natrium.kernel.subject.WellKnownSubjects.JS;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_SOURCE_INBOX;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_SOURCE_REPLY;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_SOURCE_REQUEST;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.spi.session.Message;

/**
 * Who chose the subject of a message, which decides what the message may make a server do. It is
 * set where the message is made, and stays through mappings and imports. Thread: any.
 */
public enum Origin {
  /** The sender, whose permissions allow the subject. */
  SENDER,
  /** Somebody else, whose permissions were not asked: a reply, a delivery, a copy or a trace. */
  ON_BEHALF,
  /** JetStream, as with the reply subject of a delivery. Users cannot name such subjects. */
  JETSTREAM,
  /** The author of a mirror or source, for the requests that manage its consumer. */
  SOURCE;

  private static final byte[] STATUS = "NATS/1.0 503".getBytes(ISO_8859_1);

  /** True if such a message may be given to a receiver under a subject. */
  public boolean reaches(byte[] bytes, int offset, int length) {
    if (this == SENDER) {
      return true;
    }
    SubjectKind kind = SubjectKind.of(bytes, offset, length);
    if (kind == SubjectKind.REQUEST) {
      return this == SOURCE
          && JS_SOURCE_REQUEST.matcher(new String(bytes, offset, length, ISO_8859_1)).lookingAt();
    }
    return kind == SubjectKind.ORDINARY || this == JETSTREAM;
  }

  /** The origin of a message that may go to a subject only because a request has named that. */
  public static Origin ofResponse(byte[] bytes, int offset, int length) {
    SubjectKind kind = SubjectKind.of(bytes, offset, length);
    return kind == SubjectKind.ACK || kind == SubjectKind.NOTICE ? JETSTREAM : ON_BEHALF;
  }

  /** The origin of a message of the system account or of a trace. */
  public static Origin ofServer(Message message) {
    return isRequest(message) ? SENDER : ON_BEHALF;
  }

  /** The origin of a message that a plugin makes for users, before any mapping. */
  public static Origin ofPlugin(Message message) {
    if (isRequest(message)) {
      return SOURCE;
    }
    SubjectKind kind = kind(message);
    return kind == SubjectKind.NOTICE || (kind == SubjectKind.ACK && isPubAck(message))
        ? JETSTREAM
        : ON_BEHALF;
  }

  /** A stream answers a dead letter on the consumer's ack subject, with JSON or with a 503. */
  private static boolean isPubAck(Message message) {
    byte[] bytes = message.buffer();
    int headers = message.headerOffset();
    return message.payloadLength() > 0
        ? bytes[message.payloadOffset()] == '{'
        : SubjectKind.begins(bytes, headers, headers + message.headerLength(), STATUS);
  }

  /**
   * The origin of a message from another server, before any mapping. Links carry no origin. That
   * server has judged the subject which it sent, but may not know the imports and mappings here. So
   * only what has the form of a request may become one.
   */
  public static Origin ofPeer(Message message) {
    if (kind(message) != SubjectKind.ORDINARY) {
      return SENDER;
    }
    if (!isRequest(message)) {
      return ON_BEHALF;
    }
    return repliesTo(message, JS_SOURCE_REPLY) || repliesTo(message, JS_SOURCE_INBOX)
        ? SOURCE
        : SENDER;
  }

  private static SubjectKind kind(Message message) {
    return SubjectKind.of(message.buffer(), message.subjectOffset(), message.subjectLength());
  }

  /** Deliveries, flow control and the chunks of a backup have a reply subject too. */
  private static boolean isRequest(Message message) {
    return message.replyLength() > 0 && !repliesTo(message, JS);
  }

  private static boolean repliesTo(Message message, byte[] prefix) {
    int end = message.replyOffset() + message.replyLength();
    int start = SubjectKind.behindPrefixes(message.buffer(), message.replyOffset(), end);
    return SubjectKind.begins(message.buffer(), start, end, prefix);
  }
}
