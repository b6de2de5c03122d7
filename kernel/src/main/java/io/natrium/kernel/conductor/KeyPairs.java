package io.natrium.kernel.conductor;

import io.natrium.spi.nkey.PublicNkey;
import io.natrium.spi.plugin.ServerKeys;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.XECPublicKey;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPublicKeySpec;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import javax.crypto.KeyAgreement;

/** The keys of one run of a server. They are made beside the rest of the start. Thread: any. */
final class KeyPairs implements ServerKeys, AutoCloseable {

  private static final int KEY_LENGTH = 32;

  private final CompletableFuture<KeyPair> signing = new CompletableFuture<>();
  private final CompletableFuture<KeyPair> curve = new CompletableFuture<>();
  private final Thread maker = new Thread(this::make, "natrium-keys");

  KeyPairs() {
    maker.setDaemon(true);
    maker.start();
  }

  private void make() {
    make("Ed25519", signing);
    make("X25519", curve);
  }

  private static void make(String algorithm, CompletableFuture<KeyPair> pair) {
    try {
      pair.complete(KeyPairGenerator.getInstance(algorithm).generateKeyPair());
    } catch (GeneralSecurityException | RuntimeException failure) {
      pair.completeExceptionally(failure);
    }
  }

  /** Waits until the key is made. */
  @Override
  public String publicKey() {
    // The encoded form ends with the key itself (RFC 8410).
    byte[] encoded = signing.join().getPublic().getEncoded();
    byte[] key = Arrays.copyOfRange(encoded, encoded.length - KEY_LENGTH, encoded.length);
    return PublicNkey.encode(PublicNkey.Kind.SERVER, key);
  }

  @Override
  public byte[] sign(byte[] message) {
    try {
      Signature signature = Signature.getInstance("Ed25519");
      signature.initSign(signing.join().getPrivate());
      signature.update(message);
      return signature.sign();
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("the JDK cannot sign with its own key", impossible);
    }
  }

  @Override
  public byte[] signingSeed() {
    return ((EdECPrivateKey) signing.join().getPrivate()).getBytes().orElseThrow();
  }

  /** Waits until the key is made. */
  @Override
  public String curvePublicKey() {
    BigInteger u = ((XECPublicKey) curve.join().getPublic()).getU();
    return PublicNkey.encode(PublicNkey.Kind.CURVE, reversed(u.toByteArray()));
  }

  /** Curve keys are little endian, the numbers of the JDK are not. */
  private static byte[] reversed(byte[] number) {
    byte[] key = new byte[KEY_LENGTH];
    for (int i = 0; i < number.length && i < KEY_LENGTH; i++) {
      key[i] = number[number.length - 1 - i];
    }
    return key;
  }

  @Override
  public byte[] agree(byte[] curveKey) {
    if (curveKey.length != KEY_LENGTH) {
      throw new IllegalArgumentException("a curve key has " + KEY_LENGTH + " bytes");
    }
    byte[] bigEndian = reversed(curveKey);
    bigEndian[0] &= 0x7f; // RFC 7748: the highest bit does not count
    try {
      KeyAgreement agreement = KeyAgreement.getInstance("X25519");
      agreement.init(curve.join().getPrivate());
      agreement.doPhase(
          KeyFactory.getInstance("X25519")
              .generatePublic(
                  new XECPublicKeySpec(NamedParameterSpec.X25519, new BigInteger(1, bigEndian))),
          true);
      return agreement.generateSecret();
    } catch (GeneralSecurityException unsound) {
      throw new IllegalArgumentException("this is no sound curve key", unsound);
    }
  }

  @Override
  public void close() {
    try {
      maker.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
