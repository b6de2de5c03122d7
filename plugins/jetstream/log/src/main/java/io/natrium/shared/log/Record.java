package io.natrium.shared.log;

import io.natrium.shared.log.chunk.ChunkMessage;
import io.natrium.spi.session.Message;

/**
 * A record: what changes a stream or a consumer. A flyweight: a log points it at the record it
 * reads, so a receiver that keeps one copies it. Belongs to one thread.
 */
@SuppressWarnings("JavaLangClash") // nothing here has to do with the records of the language
public final class Record {

  private static final byte[] NONE = {};

  private final Message message = new Message();
  private RecordType type;
  private long stream;
  private long sequence;
  private long time;
  private boolean isAsync;
  private boolean isCompressible;
  private boolean isEnveloped;
  private boolean isStoredTwice;

  /** Whether {@link ReadRecords} will release it. */
  boolean isNoted;

  /**
   * Sets everything but subject, headers and payload, which {@link #message} has.
   *
   * @param newStream number of the stream, never used twice within a store
   * @param newSequence of the message in its stream; for other types as the type says
   * @param newTime nanoseconds since 1970
   */
  public Record set(RecordType newType, long newStream, long newSequence, long newTime) {
    if (type != newType) { // saves the write barrier
      type = newType;
    }
    stream = newStream;
    sequence = newSequence;
    time = newTime;
    isAsync = false;
    isCompressible = false;
    isEnveloped = false;
    isStoredTwice = false;
    return this;
  }

  /** Points the record at the subject, headers and payload of a message, which it borrows. */
  public Record with(Message other) {
    message
        .wrap(other.buffer())
        .subject(other.subjectOffset(), other.subjectLength())
        .headers(other.headerOffset(), other.headerLength())
        .payload(other.payloadOffset(), other.payloadLength());
    return this;
  }

  /** Lets go of the array of its message, which may be large or given up by its owner. */
  public void release() {
    message.wrap(NONE);
  }

  /** Points the record at a sealed message. */
  public Record of(long itsStream, ChunkMessage sealed) {
    return set(RecordType.MESSAGE, itsStream, sealed.sequence(), sealed.time())
        .with(sealed.message());
  }

  /** Lets the record take effect once it is written, before it is on stable storage. */
  public void async(boolean newAsync) {
    isAsync = newAsync;
  }

  /** Whether it may take effect before it is on stable storage. */
  public boolean isAsync() {
    return isAsync;
  }

  /**
   * Has a journal store a record that is no message in two disk blocks. A recovery may apply both
   * copies. The entries of a Raft group are stored once.
   */
  public Record storeTwice(boolean isWanted) {
    isStoredTwice = isWanted;
    return this;
  }

  public boolean isStoredTwice() {
    return isStoredTwice;
  }

  /** Lets a journal compress the payload. Who reads the record gets it as it was added. */
  public void compress(boolean newCompressible) {
    isCompressible = newCompressible;
  }

  public boolean isCompressible() {
    return isCompressible;
  }

  public Record enveloped(boolean newEnveloped) {
    isEnveloped = newEnveloped;
    return this;
  }

  /** Whether it is compressed or encrypted. Never so outside of the log. */
  public boolean isEnveloped() {
    return isEnveloped;
  }

  /** What the record says. */
  public RecordType type() {
    return type;
  }

  /** Number of the stream. */
  public long stream() {
    return stream;
  }

  /** Sequence of the message in its stream. */
  public long sequence() {
    return sequence;
  }

  /** Nanoseconds since 1970. */
  public long time() {
    return time;
  }

  /** Subject, headers and payload. It has no reply. Borrowed as the record is. */
  public Message message() {
    return message;
  }
}
