package io.natrium.spi.nkey;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.Stable;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import java.util.Base64;

/**
 * Signs a server's nonce with the seed of a user, for a CONNECT. Immutable. Thread: any but a loop,
 * since it computes for milliseconds.
 *
 * @since 1.5
 */
@Stable
public final class SeedSigner {

  private static final String ALGORITHM = "Ed25519";

  private final KeyPair pair;

  private SeedSigner(KeyPair pair) {
    this.pair = pair;
  }

  /**
   * Derives the keys of a seed.
   *
   * @throws InvalidKeyException if it is not the seed of a user; the message does not quote it
   */
  public static SeedSigner of(String seed) throws GeneralSecurityException {
    byte[] secret =
        PublicNkey.decodeSeed(seed, PublicNkey.Kind.USER)
            .orElseThrow(
                () ->
                    new InvalidKeyException(
                        PublicNkey.postQuantumProblem(seed)
                            .orElse("the credentials have a malformed seed")));
    KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM);
    generator.initialize(NamedParameterSpec.ED25519, new Seed(secret));
    return new SeedSigner(generator.generateKeyPair());
  }

  /** The public key, for the field {@code nkey}. */
  public String publicKey() {
    byte[] encoded = pair.getPublic().getEncoded();
    return PublicNkey.encode(
        PublicNkey.Kind.USER, Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length));
  }

  /** The signature, for the field {@code sig}. */
  public String sign(String nonce) throws GeneralSecurityException {
    Signature signature = Signature.getInstance(ALGORITHM);
    signature.initSign(pair.getPrivate());
    signature.update(nonce.getBytes(UTF_8));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(signature.sign());
  }

  /** The JDK derives a public key only while it generates a pair, from what it takes as random. */
  private static final class Seed extends SecureRandom {

    private static final long serialVersionUID = 1;

    private final byte[] secret;

    Seed(byte[] secret) {
      this.secret = secret;
    }

    @Override
    public void nextBytes(byte[] bytes) {
      System.arraycopy(secret, 0, bytes, 0, bytes.length);
    }
  }
}
