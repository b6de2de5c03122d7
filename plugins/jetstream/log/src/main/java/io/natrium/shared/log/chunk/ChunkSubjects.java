package io.natrium.shared.log.chunk;

import java.util.Arrays;

/**
 * The subjects of a chunk, with the number and the range of the messages of each: all that a start
 * needs to know of it. A subject's id is its place here.
 *
 * <pre>
 * subjects, bytes of the messages, messages with headers, messages with kept headers, first time
 * for each subject: length, text, count, first sequence - that of the former subject, last - first
 * </pre>
 *
 * <p>Belongs to one thread at a time.
 */
public final class ChunkSubjects {
  /** Heap for each subject, beside its text. */
  static final int SUBJECT_BYTES = 3 * Integer.BYTES + 2 * Long.BYTES;

  private Bytes text = new Bytes();
  private int[] offsets = new int[2];
  private int[] lengths = new int[2];
  private int[] counts = new int[2];
  private long[] firsts = new long[2];
  private long[] lasts = new long[2];
  private int size;
  private long bytes;
  private int withHeaders;
  private int withKeptHeaders;

  /** {@link Long#MIN_VALUE} while there is no message. */
  private long firstTime = Long.MIN_VALUE;

  static ChunkSubjects read(Bytes from) {
    ChunkSubjects all = new ChunkSubjects();
    all.size = from.getInt();
    all.resize(all.size);
    all.text = from;
    all.bytes = from.get();
    all.withHeaders = from.getInt();
    all.withKeptHeaders = from.getInt();
    all.firstTime = from.getSigned();
    long first = 0;
    for (int id = 0; id < all.size; id++) {
      all.lengths[id] = from.getInt();
      all.offsets[id] = from.skip(all.lengths[id]);
      all.counts[id] = from.getInt();
      first += from.get();
      all.firsts[id] = first;
      all.lasts[id] = first + from.get();
    }
    return all;
  }

  void write(Bytes to) {
    to.put(size).put(bytes).put(withHeaders).put(withKeptHeaders).putSigned(firstTime);
    for (int id = 0; id < size; id++) {
      to.put(lengths[id]).put(text.array(), offsets[id], lengths[id]);
      to.put(counts[id]).put(firsts[id] - (id == 0 ? 0 : firsts[id - 1]));
      to.put(lasts[id] - firsts[id]);
    }
  }

  private void resize(int room) {
    offsets = Arrays.copyOf(offsets, room);
    lengths = Arrays.copyOf(lengths, room);
    counts = Arrays.copyOf(counts, room);
    firsts = Arrays.copyOf(firsts, room);
    lasts = Arrays.copyOf(lasts, room);
  }

  /** Adds a subject without messages, and returns its id. */
  int add(byte[] subject, int offset, int length) {
    if (size == offsets.length) {
      resize(2 * size);
    }
    offsets[size] = text.position();
    lengths[size] = length;
    text.put(subject, offset, length);
    return size++;
  }

  /** The same subjects without messages. */
  ChunkSubjects withoutMessages() {
    ChunkSubjects empty = new ChunkSubjects();
    empty.resize(size);
    empty.size = size;
    empty.text = text;
    empty.offsets = offsets;
    empty.lengths = lengths;
    return empty;
  }

  /** Counts a message behind all others. */
  void addMessage(int id, long sequence, long time, int length, ChunkIndex.Headers headers) {
    if (counts[id]++ == 0) {
      firsts[id] = sequence;
    }
    lasts[id] = sequence;
    bytes += length;
    withHeaders += headers == ChunkIndex.Headers.NONE ? 0 : 1;
    withKeptHeaders += headers == ChunkIndex.Headers.KEPT ? 1 : 0;
    firstTime = firstTime == Long.MIN_VALUE ? time : firstTime;
  }

  long heapBytes() {
    return text.array().length + (long) SUBJECT_BYTES * offsets.length;
  }

  /** Number of subjects. */
  public int size() {
    return size;
  }

  /** The array with the texts of all subjects. */
  public byte[] text() {
    return text.array();
  }

  /** Where a subject begins in {@link #text}. */
  public int offset(int id) {
    return offsets[id];
  }

  /** Bytes of a subject. */
  public int length(int id) {
    return lengths[id];
  }

  /** Number of messages of a subject; may be 0. */
  public int count(int id) {
    return counts[id];
  }

  /** Sequence of the first message of a subject. */
  public long first(int id) {
    return firsts[id];
  }

  /** Sequence of the last message of a subject. */
  public long last(int id) {
    return lasts[id];
  }

  /** Bytes of the subjects, headers and payloads of all messages. */
  public long bytes() {
    return bytes;
  }

  /** Number of messages that have headers. */
  public int withHeaders() {
    return withHeaders;
  }

  /** Whether the index keeps the headers of any message. */
  public boolean hasKeptHeaders() {
    return withKeptHeaders > 0;
  }

  /** Time of the first message, as precise as {@link ChunkIndex.Cursor#time}. */
  public long firstTime() {
    return firstTime;
  }
}
