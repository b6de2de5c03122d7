package io.natrium.shared.log.chunk;

import io.natrium.shared.log.encryption.DataKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the chunks of a file without their descriptors. A block counts if its checksum has the same
 * id as that of the table behind it. It stops at a damaged frame header, because a search for the
 * next one could find a chunk that a publisher has forged in a payload. Belongs to one thread.
 */
public final class ChunkScanner {

  /** The stream of a plain chunk whose table does not name it. */
  public static final long UNKNOWN_STREAM = 0;

  /** Takes messages, which are borrowed. */
  public interface Receiver {
    void message(long stream, ChunkMessage message) throws IOException;
  }

  private final Frames frames = new Frames();
  private final ChunkMessage message = new ChunkMessage();
  private final List<DataKey> keys;
  private final Receiver receiver;

  public ChunkScanner(Collection<DataKey> keys, Receiver receiver) {
    this.keys = new ArrayList<>(keys);
    this.receiver = receiver;
  }

  /** Passes the messages that are intact and have a key, and returns whether those are all. */
  public boolean scan(byte[] file) throws IOException {
    List<Integer> blocks = new ArrayList<>();
    boolean isWhole = true;
    int at = 0;
    for (; isFrame(file, at); at += Frames.length(file, at)) {
      if (Frames.is(Frames.Kind.BLOCK, file, at)) {
        blocks.add(at);
      } else if (Frames.is(Frames.Kind.TABLE, file, at)) {
        isWhole &= chunk(file, blocks, at);
        blocks.clear();
      }
    }
    return isWhole && at == file.length && blocks.isEmpty();
  }

  private static boolean isFrame(byte[] file, int at) {
    return at + Frames.HEADER <= file.length
        && Bytes.intAt(file, at) == Frames.MAGIC
        && Frames.length(file, at) >= Frames.HEADER
        && Frames.length(file, at) <= file.length - at;
  }

  private boolean chunk(byte[] file, List<Integer> blocks, int table) throws IOException {
    int id = frames.idOf(file, table);
    boolean isWhole = !blocks.removeIf(at -> frames.idOf(file, at) != id);
    if (blocks.isEmpty()) {
      return false;
    }
    Bytes rest = new Bytes(file, table + Frames.HEADER);
    BlockTable all = BlockTable.read(rest, false);
    ChunkIndex index = plainIndex(file, table, id, all.first(all.size()));
    long stream =
        rest.position() < table + Frames.length(file, table) ? rest.get() : UNKNOWN_STREAM;
    for (int at : blocks) {
      isWhole &=
          block(Arrays.copyOfRange(file, at, at + Frames.length(file, at)), id, stream, index);
    }
    return isWhole;
  }

  private boolean block(byte[] frame, int id, long named, @Nullable ChunkIndex index)
      throws IOException {
    byte[] decoded = new byte[Frames.decodedLength(frame)];
    long stream = named;
    if (!Frames.isEncrypted(frame)) {
      frames.decode(frame, null, id, decoded);
    } else if (!decrypt(frame, id, decoded)) {
      return false;
    } else if (named == UNKNOWN_STREAM) {
      stream = keys.get(0).stream();
    }
    int first = Frames.first(frame, 0);
    int count = Frames.count(frame, 0);
    if (Frames.isDecoded(frame) && index == null) {
      return false;
    }
    boolean isPlain =
        Frames.isDecoded(frame)
            && hasChecksums(decoded, first, count, Objects.requireNonNull(index));
    FramedBlock block = new FramedBlock(decoded, decoded.length, first, count, isPlain, null);
    for (int ordinal = first; ordinal < block.limit() && block.read(ordinal, message); ordinal++) {
      receiver.message(stream, message);
    }
    return true;
  }

  /** The index behind a table; null if it is damaged or encrypted. */
  private @Nullable ChunkIndex plainIndex(byte[] file, int table, int id, int count)
      throws IOException {
    byte[][] decoded = new byte[2][];
    int at = table;
    for (int part = 0; part < decoded.length; part++) {
      at += Frames.length(file, at);
      if (!isFrame(file, at) || frames.idOf(file, at) != id) {
        return null;
      }
      byte[] frame = Arrays.copyOfRange(file, at, at + Frames.length(file, at));
      if (Frames.isEncrypted(frame)) {
        return null;
      }
      decoded[part] = new byte[Frames.decodedLength(frame)];
      frames.decode(frame, null, id, decoded[part]);
    }
    return new ChunkIndex(
        ChunkSubjects.read(new Bytes(decoded[0], Frames.HEADER)), decoded[1], count, false);
  }

  /**
   * A block that would not shrink differs from a plain one only in the checksum behind each
   * message.
   */
  private boolean hasChecksums(byte[] decoded, int first, int count, ChunkIndex index) {
    ChunkIndex.Cursor at = index.cursor();
    while (at.next() && at.ordinal() < first) {
      // up to the first message of the block
    }
    new FramedBlock(decoded, decoded.length, first, count, false, null).read(first, message);
    return IndexBuilder.length(message.message()) != at.length();
  }

  /** Tries each key, and puts the right one first. */
  private boolean decrypt(byte[] frame, int id, byte[] into) throws IOException {
    for (int at = 0; at < keys.size(); at++) {
      if (fits(keys.get(at), frame, id, into)) {
        Collections.swap(keys, 0, at);
        return true;
      }
    }
    return false;
  }

  private boolean fits(DataKey key, byte[] frame, int id, byte[] into) throws IOException {
    try {
      frames.decode(frame, key, id, into);
      return true;
    } catch (CorruptChunkException otherKey) {
      return false;
    }
  }
}
