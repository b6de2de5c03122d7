package io.natrium.shared.log.encryption;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.Arrays;

/** Keys and encrypted data that leave the store, and so are in no {@link KeyRing}. Thread: any. */
public final class PortableKeys {
  private PortableKeys() {}

  /** Draws a key. */
  public static DataKey create(StoreCipher cipher) {
    byte[] secret = new byte[KeySlot.KEY];
    new SecureRandom().nextBytes(secret);
    return new DataKey(0, 0, cipher, cipher.key(secret));
  }

  /** The cipher in one byte, then the secret, in the clear. */
  public static byte[] write(DataKey key) {
    byte[] written = new byte[1 + KeySlot.KEY];
    written[0] = (byte) key.cipher().ordinal();
    System.arraycopy(key.secret().getEncoded(), 0, written, 1, KeySlot.KEY);
    return written;
  }

  /** Reads what {@link #write} made. */
  public static DataKey read(byte[] written) {
    StoreCipher cipher = StoreCipher.values()[written[0]];
    return new DataKey(0, 0, cipher, cipher.key(Arrays.copyOfRange(written, 1, written.length)));
  }

  /** Encrypts with a new key, which stands in front, wrapped by the configured one. */
  public static byte[] encrypt(byte[] plain, Encryption encryption) {
    DataKey key = create(encryption.cipher());
    byte[] slot = KeySlot.wrap(key, encryption.key(), new SecureRandom());
    byte[] all = Arrays.copyOf(slot, KeySlot.LENGTH + plain.length + Aead.TAG);
    usedOnce().encrypt(key, plain, 0, plain.length, all, KeySlot.LENGTH);
    return all;
  }

  /**
   * Reverses {@link #encrypt}.
   *
   * @throws IOException if another key has encrypted it, or it is not authentic
   */
  public static byte[] decrypt(byte[] all, Encryption encryption) throws IOException {
    int length = all.length - KeySlot.LENGTH;
    if (length >= Aead.TAG) {
      DataKey key =
          KeySlot.unwrap(Arrays.copyOf(all, KeySlot.LENGTH), encryption.key())
              .orElseThrow(
                  () ->
                      new IOException(
                          "it is encrypted, and the key does not fit; commands read NATRIUM_STORE_KEY"));
      byte[] plain = new byte[length - Aead.TAG];
      if (usedOnce().decrypt(key, all, KeySlot.LENGTH, length, plain, 0) >= 0) {
        return plain;
      }
    }
    throw new IOException("it is not authentic");
  }

  private static Aead usedOnce() {
    return new Aead(new byte[Aead.NONCE], new byte[0]);
  }
}
