package io.natrium.jetstream.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.Republish;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.SubjectTransform;
import io.natrium.jetstream.ingest.Outbox;
import io.natrium.jetstream.ingest.ShardBuffers;
import io.natrium.jetstream.ingest.TransformedSubjects;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;

/**
 * Publishes what a stream has stored again, with headers that say where it is. What the publisher
 * told the stream is left out, since another stream that gets the copy would obey it. Owner: the
 * shard.
 */
final class Republisher {

  private static final byte[] STREAM = bytes("Nats-Stream: ");
  private static final byte[] SUBJECT = bytes("Nats-Subject: ");
  private static final byte[] SEQUENCE = bytes("Nats-Sequence: ");
  private static final byte[] TIME = bytes("Nats-Time-Stamp: ");
  private static final byte[] LAST = bytes("Nats-Last-Sequence: ");
  private static final byte[] SIZE = bytes("Nats-Msg-Size: ");

  private final byte[] stream;
  private final boolean headersOnly;
  private final TransformedSubjects subjects;
  private final HeaderLines lines = new HeaderLines();

  private Republisher(String stream, Republish republish) {
    this.stream = stream.getBytes(UTF_8);
    headersOnly = republish.headersOnly();
    subjects =
        new TransformedSubjects(
            new SubjectTransform(republish.src(), republish.dest()),
            subject -> Subjects.isValidLiteral(subject) && !ConsumerRules.isReserved(subject));
  }

  /** What publishes the messages of a stream again, null if it does not want that. */
  static Republisher of(StreamConfig config) {
    return config
        .republish()
        .filter(any -> !config.isStandby())
        .map(wanted -> new Republisher(config.name(), wanted))
        .orElse(null);
  }

  private static byte[] bytes(String name) {
    return name.getBytes(US_ASCII);
  }

  /**
   * Publishes a message.
   *
   * @param last the message before it on its subject, 0 for none
   */
  void publish(Record stored, long last, Outbox outbox, ShardBuffers buffers) {
    Message message = stored.message();
    byte[] subject = subjects.of(message, buffers.transforms);
    if (subject.length == 0) {
      return;
    }
    int payload = message.payloadLength();
    lines.begin(message, true).add(STREAM, stream, 0, stream.length);
    lines.add(SUBJECT, message.buffer(), message.subjectOffset(), message.subjectLength());
    lines.add(SEQUENCE, stored.sequence()).addTime(TIME, stored.time()).add(LAST, last);
    if (headersOnly) {
      lines.add(SIZE, payload);
      payload = 0;
    }
    lines.end();
    int headers = lines.length();
    int length = subject.length + headers + payload;
    Message copy = buffers.sent.of(length);
    byte[] bytes = copy.buffer();
    System.arraycopy(subject, 0, bytes, 0, subject.length);
    System.arraycopy(lines.bytes(), 0, bytes, subject.length, headers);
    lines.release();
    int at = subject.length + headers;
    System.arraycopy(message.buffer(), message.payloadOffset(), bytes, at, payload);
    copy.subject(0, subject.length).headers(subject.length, headers);
    outbox.send(copy.payload(at, payload));
  }
}
