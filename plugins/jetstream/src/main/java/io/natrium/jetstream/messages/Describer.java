package io.natrium.jetstream.messages;

import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;

/**
 * Makes records with the sequence, time and subject of a message from the index. Owner: the shard.
 */
final class Describer {

  private final long stream;
  private final SubjectIndex subjects;
  private byte[] subject = {};

  Describer(long stream, SubjectIndex subjects) {
    this.stream = stream;
    this.subjects = subjects;
  }

  /** Fills a record, which is valid until the next call. */
  void describe(Entry message, Record into) {
    int length = subjects.length(message.subject);
    if (subject.length < length) {
      subject = new byte[length + length / 4];
    }
    subjects.copy(message.subject, subject);
    into.set(RecordType.MESSAGE, stream, message.sequence, message.time());
    into.message().wrap(subject).subject(0, length).headers(0, 0).payload(0, 0);
  }
}
