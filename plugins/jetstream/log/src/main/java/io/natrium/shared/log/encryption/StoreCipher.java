package io.natrium.shared.log.encryption;

import java.security.GeneralSecurityException;
import java.security.spec.AlgorithmParameterSpec;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** A cipher of a store. The order is part of the file format: add at the end, remove nothing. */
public enum StoreCipher {
  /** AES-256 in Galois/counter mode. */
  AES("AES", "AES/GCM/NoPadding"),
  /** ChaCha20 with Poly1305. */
  CHACHA("ChaCha20", "ChaCha20-Poly1305");

  private final String algorithm;
  private final String transformation;

  StoreCipher(String algorithm, String transformation) {
    this.algorithm = algorithm;
    this.transformation = transformation;
  }

  Cipher newCipher() throws GeneralSecurityException {
    return Cipher.getInstance(transformation);
  }

  SecretKey key(byte[] bytes) {
    return new SecretKeySpec(bytes, algorithm);
  }

  AlgorithmParameterSpec parameters(byte[] nonce) {
    return this == AES
        ? new GCMParameterSpec(Aead.TAG * Byte.SIZE, nonce)
        : new IvParameterSpec(nonce);
  }
}
