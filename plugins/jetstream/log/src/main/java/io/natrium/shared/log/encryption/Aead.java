package io.natrium.shared.log.encryption;

import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;

/** Authenticated encryption with associated data, by the JDK. Belongs to one thread. */
public final class Aead {

  /** Bytes of a nonce. */
  public static final int NONCE = 12;

  /** Bytes by which encrypted data is longer than plain data. */
  public static final int TAG = 16;

  private final Cipher[] ciphers = new Cipher[StoreCipher.values().length];
  private final byte[] nonce;
  private final byte[] associated;

  /**
   * Makes it. The caller fills both arrays before each call.
   *
   * @param nonce never the same twice for encryption with one key
   * @param associated authenticated, but not encrypted
   */
  public Aead(byte[] nonce, byte[] associated) {
    this.nonce = nonce;
    this.associated = associated;
  }

  /** Encrypts a range, and returns the number of bytes written. */
  public int encrypt(DataKey key, byte[] in, int from, int length, byte[] out, int at) {
    try {
      return cipher(Cipher.ENCRYPT_MODE, key).doFinal(in, from, length, out, at);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This JVM cannot encrypt with " + key.cipher(), e);
    }
  }

  /** Decrypts a range. Returns the number of bytes written, or -1 if the data is not authentic. */
  public int decrypt(DataKey key, byte[] in, int from, int length, byte[] out, int at) {
    try {
      return length < TAG
          ? -1
          : cipher(Cipher.DECRYPT_MODE, key).doFinal(in, from, length, out, at);
    } catch (AEADBadTagException e) {
      ciphers[key.cipher().ordinal()] = null; // ChaCha20 refuses the same nonce twice in a row
      return -1;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This JVM cannot decrypt with " + key.cipher(), e);
    }
  }

  private Cipher cipher(int mode, DataKey key) throws GeneralSecurityException {
    int kind = key.cipher().ordinal();
    if (ciphers[kind] == null) {
      ciphers[kind] = key.cipher().newCipher();
    }
    Cipher cipher = ciphers[kind];
    cipher.init(mode, key.secret(), key.cipher().parameters(nonce));
    cipher.updateAAD(associated);
    return cipher;
  }
}
