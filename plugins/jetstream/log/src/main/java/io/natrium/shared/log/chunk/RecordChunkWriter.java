package io.natrium.shared.log.chunk;

import io.natrium.shared.log.chunk.Frames.Kind;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes the footer for messages that lie in a file already, as records of the log. Their sequences
 * have no gaps, so each record tells its own ordinal. Belongs to one thread at a time.
 */
public final class RecordChunkWriter {
  private final long stream;
  private final long first;
  private final @Nullable DataKey key;
  private final IndexBuilder index;
  private final BlockTable table = new BlockTable();
  private int count;

  /** Begins a chunk at a sequence. The other arguments are those of {@link ChunkWriter}. */
  public RecordChunkWriter(
      long stream, long first, @Nullable DataKey key, Predicate<Message> keepsHeaders) {
    this.stream = stream;
    this.first = first;
    this.key = key;
    index = new IndexBuilder(keepsHeaders);
  }

  /** Whether a message may be the next one. */
  public boolean takes(long sequence, @Nullable DataKey itsKey) {
    return sequence == first + count && itsKey == key && index.hasRoom();
  }

  /** Adds a message that the chunk {@link #takes}, given where its record is in the chunk. */
  public void add(int offset, int length, long time, Message message) {
    table.addRecord(offset, length);
    index.add(first + count++, time, message);
  }

  /** The heap that it takes, roughly. */
  public long heapBytes() {
    return index.heapBytes();
  }

  /** Writes the footer of a chunk whose records lie within so many bytes. The last call. */
  public ChunkDescriptor finish(int blocksLength, Frames frames, ChunkWriter.Output output)
      throws IOException {
    int id = ChunkDescriptor.newId();
    Bytes frame = frames.blocks().take();
    table.writeWithGaps(Frames.begin(frame));
    int tableLength = write(frames.encode(frame, Kind.TABLE, Codec.NONE, null, id), output);
    index.subjects().write(Frames.begin(frame));
    int subjectsLength = write(frames.encode(frame, Kind.SUBJECTS, Codec.S2, key, id), output);
    int messagesLength =
        write(frames.encode(index.messages(), Kind.MESSAGES, Codec.S2, key, id), output);
    frames.blocks().give(frame);
    return new ChunkDescriptor(
        stream,
        id,
        ChunkDescriptor.idOf(key),
        Codec.NONE,
        first,
        first + count - 1,
        count,
        blocksLength,
        tableLength,
        subjectsLength,
        messagesLength);
  }

  private static int write(Bytes frame, ChunkWriter.Output output) throws IOException {
    output.write(frame.array(), frame.position());
    return frame.position();
  }
}
