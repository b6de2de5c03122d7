package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.stream.TimerHeaders;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.chunk.ChunkWriter;
import io.natrium.shared.log.chunk.Codec;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.encryption.PortableKeys;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Makes the content of one chunk's object. Used once, on a thread that may block. */
final class ChunkEncoder {
  /** Max bytes of the entries of a message in a footer, beside its subject and headers. */
  private static final int ENTRY_BYTES = 64;

  /** A chunk that is ready to be uploaded. */
  @SuppressWarnings("ArrayRecordComponent") // too large to copy, and never compared
  record Encoded(ChunkObject object, byte[] content) {
    byte[] footer() {
      return Arrays.copyOfRange(content, object.descriptor().blocksLength(), content.length);
    }
  }

  private final @Nullable DataKey key;
  private final ChunkWriter writer;
  private byte[] frames = {};
  private int length;
  private long footerRoom;
  private long firstTime = -1;

  /**
   * Begins.
   *
   * @param maxFooter bytes of the footer, which has to fit into a record
   */
  ChunkEncoder(Codec codec, Encryption encryption, long maxFooter) {
    key = encryption.isOn() ? PortableKeys.create(encryption.cipher()) : null;
    footerRoom = maxFooter;
    writer = new ChunkWriter(0, codec, key, new TimerHeaders(), new Frames(), this::append);
  }

  /** Encodes as many of the messages as fit into a chunk, at least one. */
  Encoded encode(Gathering messages, Slots slots, long id, String archive) throws IOException {
    // A chunk outlives the young generation, so each copy of it brings a full collection nearer.
    frames = slots.borrow();
    reserve(messages.localBytes());
    messages.read(this::add);
    ChunkDescriptor descriptor = writer.finish();
    byte[] content = Arrays.copyOf(frames, length);
    slots.giveBack(frames);
    return new Encoded(new ChunkObject(id, archive, descriptor, key, firstTime), content);
  }

  private void append(byte[] frame, int bytes) {
    reserve(bytes);
    System.arraycopy(frame, 0, frames, length, bytes);
    length += bytes;
  }

  private void reserve(long bytes) {
    long needed = length + bytes;
    if (needed > frames.length) {
      frames = Arrays.copyOf(frames, Math.toIntExact(needed + needed / 8));
    }
  }

  private boolean add(Record record) throws IOException {
    Message message = record.message();
    footerRoom -= ENTRY_BYTES + message.subjectLength() + message.headerLength();
    if (firstTime >= 0 && (footerRoom < 0 || !writer.takes(record.sequence(), key))) {
      return false;
    }
    firstTime = firstTime < 0 ? record.time() : firstTime;
    writer.add(record.sequence(), record.time(), message);
    return true;
  }
}
