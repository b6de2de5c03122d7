package io.natrium.shared.log.format;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.encryption.Aead;

/**
 * How a compressed or encrypted record lies within a plain one. It has no subject, and its headers
 * are the envelope:
 *
 * <pre>
 *  0  flags
 *  1  id of the key, 5  nonce; only if it is encrypted
 *     length of the subject (2), length of the payload (4), subject, headers
 * </pre>
 *
 * The last line and the payload are encrypted apart, so that an index can leave the payload out.
 * Their nonces differ in the lowest bit. Checksums are those of the stored bytes: compaction, scrub
 * and repair need no key.
 */
public final class Envelope {

  /** The payload is a block of S2. */
  static final int COMPRESSED = 1;

  static final int ENCRYPTED = 2;

  static final int KEY_AT = 1;
  static final int NONCE_AT = 5;

  /** Bytes of an encrypted envelope that are in the clear. */
  static final int CLEAR = NONCE_AT + Aead.NONCE;

  /** Bytes of the two lengths. */
  static final int LENGTHS = 6;

  /** Bytes of associated data. */
  static final int ASSOCIATED = 22;

  /** A larger buffer is given up when a smaller one will do. */
  private static final int LARGEST_KEPT = 2 << 20;

  private Envelope() {}

  /** Writes what is authenticated with a record, so that nobody can move it elsewhere. */
  static void associate(Record record, int flags, byte[] into) {
    RecordFormat.putLong(into, 0, record.sequence());
    RecordFormat.putLong(into, 8, record.time());
    RecordFormat.putInt(into, 16, (int) record.stream());
    into[20] = (byte) record.type().ordinal();
    into[21] = (byte) flags;
  }

  /** The flags of a stored record, 0 if it has no envelope. */
  static int flags(Record stored) {
    return stored.isEnveloped() ? stored.message().buffer()[stored.message().headerOffset()] : 0;
  }

  public static boolean isCompressed(Record stored) {
    return (flags(stored) & COMPRESSED) != 0;
  }

  public static boolean isEncrypted(Record stored) {
    return (flags(stored) & ENCRYPTED) != 0;
  }

  /** The id of the key of an encrypted record. */
  public static int keyId(Record stored) {
    return RecordFormat.getInt(stored.message().buffer(), stored.message().headerOffset() + KEY_AT);
  }

  /** The buffer if it suits a size, or else a new one. */
  static byte[] room(byte[] buffer, int size) {
    boolean suits = buffer.length >= size && buffer.length <= Math.max(LARGEST_KEPT, 2L * size);
    return suits ? buffer : new byte[size + size / 8];
  }
}
