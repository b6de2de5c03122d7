package io.natrium.shared.log.encryption;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.zip.CRC32C;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * How a data key lies in a file, big-endian. A free slot is all zeros.
 *
 * <pre>
 *  0  id          4  stream          8  cipher
 * 12  salt       44  the key, encrypted        124  CRC32C of all before it
 * </pre>
 *
 * AES-GCM encrypts the data key. Its key is the HMAC-SHA256 of the first 44 bytes under the
 * configured key. That key is used once, so the nonce is zero.
 */
final class KeySlot {

  /** Divides the size of a sector, so that a power loss tears no slot. */
  static final int LENGTH = 128;

  /** Bytes of a key. */
  static final int KEY = 32;

  private static final int CLEAR = 44;
  private static final int CHECKSUM = LENGTH - Integer.BYTES;
  private static final String HMAC = "HmacSHA256";

  private KeySlot() {}

  static byte[] wrap(DataKey key, String configured, SecureRandom random) {
    byte[] salt = new byte[KEY];
    random.nextBytes(salt);
    ByteBuffer slot = ByteBuffer.allocate(LENGTH);
    slot.putInt(key.id()).putInt((int) key.stream()).putInt(key.cipher().ordinal()).put(salt);
    byte[] bytes = slot.array();
    aead().encrypt(wrapping(bytes, configured), key.secret().getEncoded(), 0, KEY, bytes, CLEAR);
    return slot.putInt(CHECKSUM, checksum(bytes)).array();
  }

  /** The key in an intact slot; empty if another configured key has wrapped it. */
  static Optional<DataKey> unwrap(byte[] bytes, String configured) {
    byte[] secret = new byte[KEY];
    if (configured.isEmpty()
        || aead().decrypt(wrapping(bytes, configured), bytes, CLEAR, KEY + Aead.TAG, secret, 0)
            < 0) {
      return Optional.empty();
    }
    ByteBuffer slot = ByteBuffer.wrap(bytes);
    StoreCipher cipher = StoreCipher.values()[slot.getInt(8)];
    return Optional.of(
        new DataKey(id(bytes), Integer.toUnsignedLong(slot.getInt(4)), cipher, cipher.key(secret)));
  }

  static int id(byte[] bytes) {
    return ByteBuffer.wrap(bytes).getInt();
  }

  /** False if the slot is free or damaged. */
  static boolean isIntact(byte[] bytes) {
    return ByteBuffer.wrap(bytes).getInt(CHECKSUM) == checksum(bytes);
  }

  private static Aead aead() {
    return new Aead(new byte[Aead.NONCE], new byte[0]);
  }

  private static DataKey wrapping(byte[] bytes, String configured) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(configured.getBytes(UTF_8), HMAC));
      mac.update(bytes, 0, CLEAR);
      return new DataKey(0, 0, StoreCipher.AES, StoreCipher.AES.key(mac.doFinal()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This JVM has no " + HMAC, e);
    }
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, CHECKSUM);
    return (int) crc.getValue();
  }
}
