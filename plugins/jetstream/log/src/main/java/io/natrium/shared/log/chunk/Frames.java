package io.natrium.shared.log.chunk;

import io.natrium.shared.log.encryption.Aead;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.shared.s2.BlockDecoder;
import io.natrium.shared.s2.BlockEncoder;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Compresses, encrypts and then checksums the parts of chunks, and reverses that.
 *
 * <pre>
 *  0  magic                       4  CRC32C of all behind it, xor the id of the chunk
 *  8  length of the frame        12  length once it is decoded, header included
 * 16  ordinal of the first message, in a block
 * 18  number of messages, in a block
 * 20  codec    21  1 if it is encrypted    22  kind    23  zero
 * 24  the nonce if it is encrypted, and the body
 * </pre>
 *
 * <p>A decoded frame has its body at the same offset, so a plain one needs no copy. Belongs to one
 * thread.
 */
public final class Frames {
  /** What a frame holds. The order is part of the file format. */
  enum Kind {
    BLOCK,
    TABLE,
    SUBJECTS,
    MESSAGES
  }

  static final int HEADER = 24;
  static final int MAGIC = 0x0143_524e; // "NRC", 1

  private static final int CHECKSUM = 4;
  private static final int LENGTH = 8;
  private static final int DECODED_LENGTH = 12;
  private static final int FIRST = 16;
  private static final int COUNT = 18;
  private static final int CODEC = 20;
  private static final int ENCRYPTED = 21;
  private static final int KIND = 22;

  private final CRC32C crc = new CRC32C();
  private final byte[] nonce = new byte[Aead.NONCE];

  /** The header from the decoded length on, and the id of the chunk. */
  private final byte[] associated = new byte[HEADER - DECODED_LENGTH + Integer.BYTES];

  private final Bytes compressed = new Bytes();
  private final Bytes encrypted = new Bytes();
  private final BlockBuffers blocks;
  private Aead aead = new Aead(nonce, associated);
  private @Nullable BlockEncoder s2;
  private @Nullable SecureRandom random;

  /** For a reader, or for the writer of one chunk at a time. */
  public Frames() {
    this(2 << 20);
  }

  /** For many writers, of whose buffers it keeps so many bytes for the next ones. */
  public Frames(long maxSpareBytes) {
    blocks = new BlockBuffers(maxSpareBytes);
  }

  BlockBuffers blocks() {
    return blocks;
  }

  /** Empties a buffer and leaves room for the header. */
  static Bytes begin(Bytes frame) {
    frame.position(0).skip(HEADER);
    Arrays.fill(frame.array(), 0, HEADER, (byte) 0);
    return frame;
  }

  static void describeBlock(byte[] frame, int first, int count) {
    Bytes.charAt(frame, FIRST, first);
    Bytes.charAt(frame, COUNT, count);
  }

  static int length(byte[] bytes, int at) {
    return Bytes.intAt(bytes, at + LENGTH);
  }

  static int decodedLength(byte[] frame) {
    return Bytes.intAt(frame, DECODED_LENGTH);
  }

  static int first(byte[] bytes, int at) {
    return Bytes.charAt(bytes, at + FIRST);
  }

  static int count(byte[] bytes, int at) {
    return Bytes.charAt(bytes, at + COUNT);
  }

  static boolean is(Kind kind, byte[] bytes, int at) {
    return bytes[at + KIND] == kind.ordinal();
  }

  static boolean isEncrypted(byte[] frame) {
    return frame[ENCRYPTED] != 0;
  }

  /** Whether an intact frame is its own decoded form. */
  static boolean isDecoded(byte[] frame) {
    return frame[CODEC] == 0 && frame[ENCRYPTED] == 0;
  }

  /** Finishes a frame. The result is the buffer itself, or one that lasts until the next call. */
  Bytes encode(Bytes decoded, Kind kind, Codec codec, @Nullable DataKey key, int id) {
    Bytes.intAt(decoded.array(), 0, MAGIC);
    Bytes.intAt(decoded.array(), DECODED_LENGTH, decoded.position());
    decoded.array()[KIND] = (byte) kind.ordinal();
    Bytes frame = codec == Codec.NONE ? decoded : compress(decoded, codec);
    if (key != null) {
      frame = encrypt(frame, key, id);
    }
    Bytes.intAt(frame.array(), LENGTH, frame.position());
    Bytes.intAt(frame.array(), CHECKSUM, checksum(frame.array(), 0, frame.position(), id));
    return frame;
  }

  private Bytes compress(Bytes decoded, Codec codec) {
    int length = decoded.position() - HEADER;
    compressed.position(0).put(decoded.array(), 0, HEADER);
    int shorter;
    if (codec == Codec.S2) {
      s2 = s2 == null ? new BlockEncoder() : s2;
      byte[] out = compressed.reserve(BlockEncoder.maxEncodedLength(length)).array();
      shorter = s2.encode(decoded.array(), HEADER, decoded.position(), out, HEADER);
    } else {
      shorter = Zstd.compress(decoded.array(), HEADER, length, compressed);
    }
    if (shorter > length - length / 32) {
      return decoded;
    }
    compressed.array()[CODEC] = (byte) codec.ordinal();
    return compressed.position(HEADER + shorter);
  }

  private Bytes encrypt(Bytes frame, DataKey key, int id) {
    random = random == null ? new SecureRandom() : random;
    random.nextBytes(nonce);
    int length = frame.position() - HEADER;
    encrypted.position(0).put(frame.array(), 0, HEADER);
    encrypted.put(nonce, 0, nonce.length);
    int at = encrypted.skip(length + Aead.TAG);
    encrypted.array()[ENCRYPTED] = 1;
    associate(encrypted.array(), id);
    aead.encrypt(key, frame.array(), HEADER, length, encrypted.array(), at);
    return encrypted;
  }

  private void associate(byte[] frame, int id) {
    System.arraycopy(frame, DECODED_LENGTH, associated, 0, HEADER - DECODED_LENGTH);
    Bytes.intAt(associated, HEADER - DECODED_LENGTH, id);
  }

  /** Whether bytes are a frame of the chunk with an id. Needs no key. */
  boolean isIntact(byte[] bytes, int at, int length, int id) {
    return length >= HEADER
        && Bytes.intAt(bytes, at) == MAGIC
        && length(bytes, at) == length
        && Bytes.intAt(bytes, at + CHECKSUM) == checksum(bytes, at, length, id);
  }

  /** The id of the chunk that a frame belongs to, if it is intact. */
  int idOf(byte[] bytes, int at) {
    return checksum(bytes, at, length(bytes, at), Bytes.intAt(bytes, at + CHECKSUM));
  }

  /** The checksum of what lies behind the first eight bytes. */
  private int checksum(byte[] bytes, int at, int length, int id) {
    return crc(bytes, at + LENGTH, length - LENGTH) ^ id;
  }

  int crc(byte[] bytes, int at, int length) {
    crc.reset();
    crc.update(bytes, at, length);
    return (int) crc.getValue();
  }

  /** An array to read a frame into that is decoded next. */
  byte[] stored(int length) {
    return encrypted.position(0).reserve(length).array();
  }

  /** Decodes an intact frame into an array of at least its decoded length. */
  void decode(byte[] frame, @Nullable DataKey key, int id, byte[] into) throws IOException {
    byte[] body = frame;
    int end = length(frame, 0);
    Codec codec = Codec.values()[frame[CODEC]];
    if (frame[ENCRYPTED] != 0) {
      body = codec == Codec.NONE ? into : compressed.position(0).reserve(end).array();
      end = HEADER + decrypt(frame, key, id, body);
    } else if (codec == Codec.NONE) {
      System.arraycopy(frame, HEADER, into, HEADER, end - HEADER);
    }
    try {
      if (codec == Codec.S2) {
        BlockDecoder.decode(body, HEADER, end, into, HEADER);
      } else if (codec == Codec.ZSTD) {
        Zstd.decompress(body, HEADER, end - HEADER, into);
      }
    } catch (IOException e) {
      throw new CorruptChunkException("A frame cannot be decompressed", e);
    }
  }

  private int decrypt(byte[] frame, @Nullable DataKey key, int id, byte[] into) throws IOException {
    if (key == null) {
      throw new IOException("The key of the chunk is missing");
    }
    int from = HEADER + Aead.NONCE;
    if (Arrays.equals(nonce, 0, Aead.NONCE, frame, HEADER, from)) {
      aead = new Aead(nonce, associated); // ChaCha20 refuses the same nonce twice in a row
    }
    System.arraycopy(frame, HEADER, nonce, 0, Aead.NONCE);
    associate(frame, id);
    int length = aead.decrypt(key, frame, from, length(frame, 0) - from, into, HEADER);
    if (length < 0) {
      throw new CorruptChunkException("A frame is not authentic");
    }
    return length;
  }
}
