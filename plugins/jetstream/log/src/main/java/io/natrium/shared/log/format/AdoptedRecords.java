package io.natrium.shared.log.format;

import io.natrium.shared.log.CorruptRecordException;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.chunk.ChunkMessage;
import io.natrium.shared.log.chunk.MessageBlock;
import io.natrium.shared.log.chunk.RecordBlocks;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Finds the messages of an adopted chunk among what else its segment had: batch headers, the
 * journal's framing, and other records, which may be half overwritten. Belongs to one thread.
 */
public final class AdoptedRecords implements RecordBlocks {
  private final ChunkDescriptor chunk;
  private final int checksumKey;
  private final @Nullable DataKey key;
  private final CRC32C crc = new CRC32C();
  private @Nullable RecordDecoder decoder;

  /** Makes a parser, given the {@link RecordFormat#key} of the store that wrote the records. */
  public AdoptedRecords(ChunkDescriptor chunk, int checksumKey, @Nullable DataKey key) {
    this.chunk = chunk;
    this.checksumKey = checksumKey;
    this.key = key;
  }

  @Override
  public int[] find(byte[] bytes, int end, int first, int count) {
    int[] offsets = new int[count];
    Arrays.fill(offsets, MISSING);
    // Payloads may hold any number of false headers. The constant is more than those in one block
    // can cost, so they cannot hide its messages.
    long budget = 8L * end + (64 << 20);
    int at = 0;
    while (at + RecordFormat.HEADER <= end && budget > 0) {
      long index = RecordFormat.sequence(bytes, at) - chunk.first() - first;
      int step = Integer.BYTES;
      if (index >= 0 && index < count && isMessageOfStream(bytes, at, end)) {
        int length = length(bytes, at);
        budget -= length;
        if (RecordFormat.isIntact(bytes, at, length, checksumKey, crc)) {
          offsets[(int) index] = at;
          step = RecordFormat.padded(length);
        }
      }
      at += step;
    }
    return offsets;
  }

  private boolean isMessageOfStream(byte[] bytes, int at, int end) {
    return RecordFormat.stream(bytes, at) == chunk.stream()
        && RecordFormat.isMessage(bytes, at)
        && !RecordFormat.isErased(bytes, at)
        && RecordFormat.isPlausible(bytes, at)
        && length(bytes, at) <= end - at;
  }

  @Override
  public int length(byte[] bytes, int offset) {
    return RecordFormat.getInt(bytes, offset);
  }

  @Override
  public MessageBlock decode(byte[] bytes, int first, int[] offsets) throws IOException {
    Record record = new Record();
    for (int index = 0; chunk.isEncrypted() && index < offsets.length; index++) {
      if (offsets[index] != MISSING && !decrypt(bytes, offsets[index], record)) {
        offsets[index] = MISSING;
      }
    }
    return new Block(bytes, first, offsets);
  }

  /** Replaces a record by its plain form, which is shorter; false if it is not authentic. */
  private boolean decrypt(byte[] bytes, int at, Record record) throws IOException {
    if (!Envelope.isEncrypted(RecordFormat.read(bytes, at, length(bytes, at), record))
        || Envelope.isCompressed(record)) {
      return false;
    }
    decoder = decoder == null ? new RecordDecoder(id -> key) : decoder;
    try {
      decoder.decode(record, true);
    } catch (CorruptRecordException forged) {
      return false; // the readers of the block report the loss
    }
    RecordFormat.write(record, RecordFormat.length(record), bytes, at);
    return true;
  }

  private static final class Block implements MessageBlock {
    private final byte[] bytes;
    private final int first;
    private final int[] offsets;

    Block(byte[] bytes, int first, int[] offsets) {
      this.bytes = bytes;
      this.first = first;
      this.offsets = offsets;
    }

    @Override
    public byte[] bytes() {
      return bytes;
    }

    @Override
    public int first() {
      return first;
    }

    @Override
    public int limit() {
      return first + offsets.length;
    }

    @Override
    public boolean read(int ordinal, ChunkMessage into) {
      int at = offsets[ordinal - first];
      if (at == MISSING) {
        return false;
      }
      Message message = into.set(RecordFormat.sequence(bytes, at), RecordFormat.time(bytes, at));
      RecordFormat.readMessage(bytes, at, RecordFormat.getInt(bytes, at), message);
      return true;
    }
  }
}
