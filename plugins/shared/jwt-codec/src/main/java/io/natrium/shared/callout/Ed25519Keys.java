package io.natrium.shared.callout;

import io.natrium.spi.nkey.PublicNkey;
import java.security.SecureRandom;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** Keys for signatures. Thread: any. */
final class Ed25519Keys {

  private Ed25519Keys() {}

  /** Signs by Bouncy Castle, with a secret key and the public key that belongs to it. */
  static byte[] sign(byte[] seed, byte[] publicKey, byte[] message) {
    byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
    Ed25519.sign(seed, 0, publicKey, 0, message, 0, message.length, signature, 0);
    return signature;
  }

  /** A new public key of a user, whose private half nobody keeps. */
  static String newUser(SecureRandom random) {
    byte[] secret = new byte[Ed25519.SECRET_KEY_SIZE];
    random.nextBytes(secret);
    byte[] key = new byte[Ed25519.PUBLIC_KEY_SIZE];
    Ed25519.generatePublicKey(secret, 0, key, 0);
    return PublicNkey.encode(PublicNkey.Kind.USER, key);
  }
}
