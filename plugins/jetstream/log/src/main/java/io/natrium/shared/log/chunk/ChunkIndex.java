package io.natrium.shared.log.chunk;

import io.natrium.spi.session.Message;
import java.util.function.IntPredicate;

/**
 * The messages of a chunk without their payloads.
 *
 * <pre>
 * for each message: id of the subject + 1, sequence - the former one, length * 4 + headers,
 *                   time - the former one, in units of 2^20 ns
 * if its headers are kept: the rest of the time, their length, the headers
 * </pre>
 *
 * <p>A rebuilt index has only a 0 for a message that is damaged. Immutable.
 */
public final class ChunkIndex {
  /** What the index knows of the headers of a message. The order is part of the file format. */
  enum Headers {
    NONE,
    OMITTED,
    KEPT
  }

  static final int TIME_SHIFT = 20;

  /** Typical bytes of the entry of a message, and of that of a subject. */
  private static final int ENTRY_BYTES = 8;

  private static final int TEXT_BYTES = 32;

  private static final Headers[] HEADERS = Headers.values();

  private final ChunkSubjects subjects;
  private final byte[] messages;
  private final int count;
  private final boolean isRebuilt;

  ChunkIndex(ChunkSubjects subjects, byte[] messages, int count, boolean isRebuilt) {
    this.isRebuilt = isRebuilt;
    this.subjects = subjects;
    this.messages = messages;
    this.count = count;
  }

  /** The heap that the index of a chunk will take, roughly: at least half of it. */
  public static long guessHeapBytes(ChunkDescriptor chunk) {
    // A compressed footer may have hardly more than a byte for each subject.
    long subjects = Math.min(chunk.count(), chunk.subjectsLength());
    return Math.max((long) ENTRY_BYTES * chunk.count(), chunk.messagesLength())
        + Math.max(TEXT_BYTES * subjects, chunk.subjectsLength())
        + ChunkSubjects.SUBJECT_BYTES * subjects;
  }

  /** The heap that it takes. */
  public long heapBytes() {
    return messages.length + subjects.heapBytes();
  }

  /** The subjects, with all messages that were sealed. */
  public ChunkSubjects subjects() {
    return subjects;
  }

  /** The subjects, with the messages of chosen ordinals. */
  public ChunkSubjects subjects(IntPredicate ordinals) {
    ChunkSubjects chosen = subjects.withoutMessages();
    for (Cursor at = cursor(); at.next(); ) {
      if (!at.isLost() && ordinals.test(at.ordinal)) {
        chosen.addMessage(at.subject, at.sequence, at.time(), at.length, at.headers);
      }
    }
    return chosen;
  }

  /** Whether damage has taken any of the messages of chosen ordinals together with its entry. */
  public boolean lacksAny(IntPredicate ordinals) {
    for (Cursor at = cursor(); isRebuilt && at.next(); ) {
      if (at.isLost() && ordinals.test(at.ordinal)) {
        return true;
      }
    }
    return false;
  }

  /** A cursor before the first message. */
  public Cursor cursor() {
    return new Cursor();
  }

  /** Goes through the messages in order. Belongs to one thread. */
  public final class Cursor {
    private final Bytes from = new Bytes(messages, Frames.HEADER);
    private final Bytes described = new Bytes();
    private int ordinal = -1;
    private int subject;
    private long sequence;
    private int length;
    private long coarseTime;
    private long fineTime;
    private Headers headers = Headers.NONE;
    private int headersAt;
    private int headersLength;

    /** Goes to the next message; false if there is none. */
    public boolean next() {
      if (++ordinal >= count) {
        return false;
      }
      subject = from.getInt() - 1;
      if (subject >= 0) {
        sequence += from.get();
        long lengthAndHeaders = from.get();
        length = (int) (lengthAndHeaders >>> 2);
        headers = HEADERS[(int) lengthAndHeaders & 3];
        coarseTime += from.getSigned();
        fineTime = 0;
        if (headers == Headers.KEPT) {
          fineTime = from.get();
          headersLength = from.getInt();
          headersAt = from.skip(headersLength);
        }
      }
      return true;
    }

    public int ordinal() {
      return ordinal;
    }

    /** Whether damage has taken the message and its entry. Only its ordinal is known then. */
    public boolean isLost() {
      return subject < 0;
    }

    /** The id of the subject. */
    public int subject() {
      return subject;
    }

    public long sequence() {
      return sequence;
    }

    /** Bytes of subject, headers and payload. */
    public int length() {
      return length;
    }

    /** Whether the message has headers, kept or not. */
    public boolean hasHeaders() {
      return headers != Headers.NONE;
    }

    /** Nanoseconds since 1970; rounded down to 2^20 unless the headers are kept. */
    public long time() {
      return coarseTime << TIME_SHIFT | fineTime;
    }

    /**
     * Points a message at the subject and the kept headers. One line feed stands for headers that
     * are omitted. The payload has the rest of the length, and no bytes.
     */
    public void describe(Message into) {
      int subjectLength = subjects.length(subject);
      if (headers == Headers.NONE) {
        into.wrap(subjects.text()).subject(subjects.offset(subject), subjectLength).headers(0, 0);
      } else {
        described.position(0).put(subjects.text(), subjects.offset(subject), subjectLength);
        if (headers == Headers.KEPT) {
          described.put(messages, headersAt, headersLength);
        } else {
          described.put('\n');
        }
        into.wrap(described.array()).subject(0, subjectLength);
        into.headers(subjectLength, described.position() - subjectLength);
      }
      into.payload(0, length - subjectLength - into.headerLength());
    }
  }
}
