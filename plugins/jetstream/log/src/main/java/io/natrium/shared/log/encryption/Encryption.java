package io.natrium.shared.log.encryption;

/**
 * What the configuration says about encryption at rest. Immutable.
 *
 * @param key encrypts the data keys; empty if the store is not encrypted
 * @param previousKey the key before a rotation, empty for none
 * @param cipher encrypts the records
 */
public record Encryption(String key, String previousKey, StoreCipher cipher) {

  /** No encryption. */
  public static final Encryption NONE = of("");

  /** Encryption with a key and the default cipher. */
  public static Encryption of(String key) {
    return new Encryption(key, "", StoreCipher.AES);
  }

  /** The key that a command without a configuration finds in {@code NATRIUM_STORE_KEY}. */
  public static Encryption ofEnvironment() {
    return of(System.getenv().getOrDefault("NATRIUM_STORE_KEY", ""));
  }

  /** Whether the store is encrypted. */
  public boolean isOn() {
    return !key.isEmpty();
  }

  /** Names the cipher, and never a key. */
  @Override
  public String toString() {
    return isOn() ? cipher.name() : "none";
  }
}
