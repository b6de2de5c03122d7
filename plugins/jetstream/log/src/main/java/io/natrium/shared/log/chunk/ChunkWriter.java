package io.natrium.shared.log.chunk;

import io.natrium.shared.log.chunk.Frames.Kind;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Writes one chunk, a frame at a time. Belongs to one thread. */
public final class ChunkWriter {
  /** Takes the bytes of a chunk in order. */
  public interface Output {
    /** Takes the beginning of an array, which is borrowed for the call. */
    void write(byte[] bytes, int length) throws IOException;
  }

  /** Max bytes that a message takes in a block beside its subject, headers and payload. */
  private static final int MAX_FRAMING = 36;

  private final long stream;

  private final int id = ChunkDescriptor.newId();
  private final Codec codec;
  private final @Nullable DataKey key;
  private final Frames frames;
  private final Output output;
  private final IndexBuilder index;
  private final BlockTable table = new BlockTable();
  private final Bytes block;
  private final Bytes offsets = new Bytes();
  private int count;
  private long first;
  private long last;
  private int blocksLength;

  /**
   * Begins a chunk.
   *
   * @param keepsHeaders chooses the messages whose headers are also in the index
   */
  public ChunkWriter(
      long stream,
      Codec codec,
      @Nullable DataKey key,
      Predicate<Message> keepsHeaders,
      Frames frames,
      Output output) {
    this.stream = stream;
    this.codec = codec;
    this.key = key;
    this.frames = frames;
    this.output = output;
    index = new IndexBuilder(keepsHeaders);
    block = frames.blocks().take();
  }

  /** Whether a message may be the next one. */
  public boolean takes(long sequence, @Nullable DataKey itsKey) {
    return index.hasRoom() && sequence > last && itsKey == key;
  }

  /** Adds a message that the chunk {@link #takes}. */
  public void add(long sequence, long time, Message message) throws IOException {
    int length = IndexBuilder.length(message) + MAX_FRAMING;
    if (block.position() + offsets.position() + length > codec.blockSize) {
      endBlock();
    }
    if (inBlock() == 0) {
      Frames.begin(block).skip(FramedBlock.MESSAGES - Frames.HEADER);
      Bytes.longAt(block.array(), FramedBlock.SEQUENCE, sequence);
      Bytes.longAt(block.array(), FramedBlock.TIME, time);
    }
    byte[] head = block.reserve(length).array();
    int start = block.position();
    block.put(sequence - Bytes.longAt(head, FramedBlock.SEQUENCE) - inBlock());
    block.putSigned(time - Bytes.longAt(head, FramedBlock.TIME));
    block.put(message.subjectLength()).put(message.headerLength());
    block.put(message.buffer(), message.subjectOffset(), message.subjectLength());
    if (message.headerLength() > 0) {
      block.put(message.buffer(), message.headerOffset(), message.headerLength());
    }
    block.put(message.buffer(), message.payloadOffset(), message.payloadLength());
    block.skip(isPlain() ? Integer.BYTES : 0);
    int at = offsets.skip(Character.BYTES);
    Bytes.charAt(offsets.array(), at, start);
    index.add(sequence, time, message);
    first = count++ == 0 ? sequence : first;
    last = sequence;
  }

  private int inBlock() {
    return offsets.position() / Character.BYTES;
  }

  private boolean isPlain() {
    return codec == Codec.NONE && key == null;
  }

  private void endBlock() throws IOException {
    int messages = inBlock();
    if (messages == 0) {
      return;
    }
    int ordinal = count - messages;
    block.put(offsets.array(), 0, offsets.position());
    Frames.describeBlock(block.array(), ordinal, messages);
    if (isPlain()) {
      new FramedBlock(block.array(), block.position(), ordinal, messages, true, null)
          .writeChecksums(frames);
    }
    int length = write(block, Kind.BLOCK, codec, key);
    table.add(blocksLength, length, messages);
    blocksLength += length;
    block.position(0);
    offsets.position(0);
  }

  private int write(Bytes decoded, Kind kind, Codec with, @Nullable DataKey by) throws IOException {
    Bytes frame = frames.encode(decoded, kind, with, by, id);
    output.write(frame.array(), frame.position());
    return frame.position();
  }

  /** Writes the rest of a chunk that has at least one message. The last call. */
  public ChunkDescriptor finish() throws IOException {
    endBlock();
    table.write(Frames.begin(block));
    if (stream != 0) {
      block.put(stream); // for a repair, if no checkpoint has the descriptor any more
    }
    int tableLength = write(block, Kind.TABLE, Codec.NONE, null); // a scrub has no keys
    index.subjects().write(Frames.begin(block));
    int subjectsLength = write(block, Kind.SUBJECTS, Codec.S2, key);
    int messagesLength = write(index.messages(), Kind.MESSAGES, Codec.S2, key);
    frames.blocks().give(block);
    return new ChunkDescriptor(
        stream,
        id,
        ChunkDescriptor.idOf(key),
        codec,
        first,
        last,
        count,
        blocksLength,
        tableLength,
        subjectsLength,
        messagesLength);
  }
}
