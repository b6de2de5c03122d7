package io.natrium.jetstream.ingest;

import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.spi.session.Message;

/**
 * What the first messages of an atomic batch mean to the checks of those behind them, while none of
 * them is stored. Owner: the shard.
 */
final class BatchCheck {

  /** For a message that is in no atomic batch. Nothing is added to it. */
  static final BatchCheck NONE = new BatchCheck();

  private final SubjectIndex subjects = new SubjectIndex();
  private final SubjectIndex ids = new SubjectIndex();
  private int count;
  private long bytes;

  /** How many messages were checked. */
  int count() {
    return count;
  }

  /** Their bytes as the limits count them. */
  long bytes() {
    return bytes;
  }

  /** How many of them have a subject. */
  int count(byte[] from, int offset, int length) {
    int subject = count == 0 ? SubjectIndex.NONE : subjects.find(from, offset, length);
    return subject == SubjectIndex.NONE ? 0 : subjects.count(subject);
  }

  /** How many of them have the subject of a message. */
  int count(Message like) {
    return count == 0 ? 0 : count(like.buffer(), like.subjectOffset(), like.subjectLength());
  }

  /** The sequence that the last of them with the subject of a message will get, 0 for none. */
  long last(Message like) {
    int subject =
        count == 0
            ? SubjectIndex.NONE
            : subjects.find(like.buffer(), like.subjectOffset(), like.subjectLength());
    return subject == SubjectIndex.NONE ? 0 : subjects.last(subject);
  }

  /** Whether one of them has the same id. */
  boolean hasId(PublishHeaders headers) {
    int length = count == 0 ? 0 : headers.length(PublishHeader.MSG_ID);
    return length > 0
        && ids.find(headers.bytes(), headers.offset(PublishHeader.MSG_ID), length)
            != SubjectIndex.NONE;
  }

  /** Adds a message that has passed. */
  void add(Message message, PublishHeaders headers, long sequence, long size) {
    count++;
    bytes += size;
    subjects.stored(
        subjects.number(message.buffer(), message.subjectOffset(), message.subjectLength()),
        sequence);
    int length = headers.length(PublishHeader.MSG_ID);
    if (length > 0) {
      int id = ids.number(headers.bytes(), headers.offset(PublishHeader.MSG_ID), length);
      ids.stored(id, sequence);
    }
  }
}
