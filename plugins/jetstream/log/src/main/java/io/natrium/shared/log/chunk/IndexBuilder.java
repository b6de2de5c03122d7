package io.natrium.shared.log.chunk;

import io.natrium.shared.log.chunk.ChunkIndex.Headers;
import io.natrium.spi.session.Message;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/** Builds a {@link ChunkIndex} from messages in order. Belongs to one thread. */
final class IndexBuilder {
  /** Long subjects and kept headers end a chunk early, since an index is read as a whole. */
  private static final int MAX_BYTES = 1 << 20;

  private final Predicate<Message> keepsHeaders;
  private final ChunkSubjects subjects = new ChunkSubjects();
  private final Bytes messages = Frames.begin(new Bytes());

  /** So that nobody can choose subjects that collide. */
  private final long seed = ThreadLocalRandom.current().nextLong();

  /** The hash of a subject and one more than its id, by hash; at most half full. */
  private long[] table = new long[4];

  private int subject = -1;

  /** Whether the last two messages had the same subject, so that the next one may well have it. */
  private boolean isRun;

  private int subjectBytes;
  private int count;
  private long sequence;
  private long time;

  IndexBuilder(Predicate<Message> keepsHeaders) {
    this.keepsHeaders = keepsHeaders;
  }

  static int length(Message message) {
    return message.subjectLength() + message.headerLength() + message.payloadLength();
  }

  void add(long newSequence, long nanos, Message message) {
    byte[] bytes = message.buffer();
    if (!isRun || !is(subject, bytes, message.subjectOffset(), message.subjectLength())) {
      int former = subject;
      subject = idOf(bytes, message.subjectOffset(), message.subjectLength());
      isRun = subject == former;
    }
    Headers headers = Headers.NONE;
    if (message.headerLength() > 0) {
      headers = keepsHeaders.test(message) ? Headers.KEPT : Headers.OMITTED;
    }
    long newTime = nanos >> ChunkIndex.TIME_SHIFT;
    long rounded = newTime << ChunkIndex.TIME_SHIFT;
    messages.put(subject + 1L).put(newSequence - sequence);
    messages.put((long) length(message) << 2 | headers.ordinal()).putSigned(newTime - time);
    if (headers == Headers.KEPT) {
      messages.put(nanos - rounded).put(message.headerLength());
      messages.put(bytes, message.headerOffset(), message.headerLength());
    }
    subjects.addMessage(subject, newSequence, rounded, length(message), headers);
    sequence = newSequence;
    time = newTime;
    count++;
  }

  /** Adds a message of which nothing is known. */
  void addLost() {
    messages.put(0);
    count++;
  }

  private boolean is(int id, byte[] bytes, int offset, int length) {
    int at = subjects.offset(id);
    return Arrays.equals(
        subjects.text(), at, at + subjects.length(id), bytes, offset, offset + length);
  }

  private int idOf(byte[] bytes, int offset, int length) {
    int mask = table.length - 1;
    int hash = hash(bytes, offset, length);
    int slot = hash & mask;
    for (; table[slot] != 0; slot = slot + 1 & mask) {
      int id = (int) table[slot] - 1;
      if (table[slot] >> Integer.SIZE == hash && is(id, bytes, offset, length)) {
        return id;
      }
    }
    int id = subjects.add(bytes, offset, length);
    table[slot] = (long) hash << Integer.SIZE | id + 1;
    subjectBytes += length;
    if (2 * subjects.size() > table.length) {
      rehash();
    }
    return id;
  }

  private void rehash() {
    long[] former = table;
    table = new long[4 * former.length];
    int mask = table.length - 1;
    for (long entry : former) {
      if (entry != 0) {
        int slot = (int) (entry >> Integer.SIZE) & mask;
        while (table[slot] != 0) {
          slot = slot + 1 & mask;
        }
        table[slot] = entry;
      }
    }
  }

  private int hash(byte[] bytes, int offset, int length) {
    long hash = seed + length;
    int at = offset;
    for (; at + Long.BYTES <= offset + length; at += Long.BYTES) {
      hash = mix(hash ^ Bytes.longAt(bytes, at));
    }
    long rest = 0;
    for (; at < offset + length; at++) {
      rest = rest << 8 | bytes[at] & 0xff;
    }
    return Long.hashCode(mix(hash ^ rest));
  }

  private static long mix(long value) {
    long odd = 0x9e3779b97f4a7c15L;
    return value * odd ^ Math.multiplyHigh(value, odd);
  }

  /** Whether a chunk with this index may get another message. */
  boolean hasRoom() {
    return count < ChunkDescriptor.MAX_COUNT && subjectBytes + messages.position() < MAX_BYTES;
  }

  long heapBytes() {
    return subjects.heapBytes() + messages.array().length + (long) Long.BYTES * table.length;
  }

  ChunkSubjects subjects() {
    return subjects;
  }

  /** The unfinished frame of the messages. */
  Bytes messages() {
    return messages;
  }

  ChunkIndex build() {
    return new ChunkIndex(subjects, messages.array(), count, true);
  }
}
