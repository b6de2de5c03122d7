package io.natrium.shared.log.chunk;

import io.natrium.shared.log.encryption.DataKey;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * What a reader must know of a chunk, apart from where it is.
 *
 * @param stream number of the stream
 * @param id a random number that is mixed into each checksum, so that no payload and no other chunk
 *     passes for a frame
 * @param keyId the data key as an unsigned number, or {@link #NO_KEY}
 * @param first sequence of the first message
 * @param last sequence of the last message
 * @param count number of messages
 * @param blocksLength bytes of all blocks; the other lengths are those of the footer's frames
 */
public record ChunkDescriptor(
    long stream,
    int id,
    long keyId,
    Codec codec,
    long first,
    long last,
    int count,
    int blocksLength,
    int tableLength,
    int subjectsLength,
    int messagesLength) {
  /** The key of a chunk that is not encrypted. */
  public static final long NO_KEY = -1;

  /** Max messages of a chunk. A message is addressed by its ordinal, which is below this. */
  public static final int MAX_COUNT = 1 << 16;

  /** With the top bit set, its stored length does not vary, so a simulation repeats exactly. */
  static int newId() {
    return ThreadLocalRandom.current().nextInt() | Integer.MIN_VALUE;
  }

  static long idOf(@Nullable DataKey key) {
    return key == null ? NO_KEY : Integer.toUnsignedLong(key.id());
  }

  /** Reads what {@link #write} wrote. */
  public static ChunkDescriptor read(Bytes from) {
    long stream = from.get();
    int id = from.getInt();
    long keyId = from.get() - 1;
    Codec codec = Codec.values()[from.getInt()];
    long first = from.get();
    return new ChunkDescriptor(
        stream,
        id,
        keyId,
        codec,
        first,
        first + from.get(),
        from.getInt(),
        from.getInt(),
        from.getInt(),
        from.getInt(),
        from.getInt());
  }

  /** Writes it in about 25 bytes. */
  public void write(Bytes to) {
    to.put(stream).put(Integer.toUnsignedLong(id)).put(keyId + 1).put(codec.ordinal());
    to.put(first).put(last - first).put(count);
    to.put(blocksLength).put(tableLength).put(subjectsLength).put(messagesLength);
  }

  /** Bytes of the chunk. */
  public int length() {
    return blocksLength + tableLength + subjectsLength + messagesLength;
  }

  /**
   * Whether a sequence in its range has no message. Otherwise an ordinal is the sequence's offset.
   */
  public boolean hasGaps() {
    return last - first >= count;
  }

  public boolean isEncrypted() {
    return keyId != NO_KEY;
  }

  /** Whether blocks are stored as they are, with a checksum for each message too. */
  boolean isPlain() {
    return codec == Codec.NONE && !isEncrypted();
  }
}
