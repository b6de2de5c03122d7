package io.natrium.spi.config;

import io.natrium.spi.Stable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates and private keys from PEM text, such as that of {@link TextFile#readKeys}. The
 * message of an exception is meant to follow the name of the file, and quotes nothing of a key.
 * Thread: any but a loop.
 *
 * @since 1.5
 */
@Stable
public final class Pem {

  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([^-]*)-----");
  private static final int INTEGER = 0x02;
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;

  private record Block(String label, String content) {

    byte[] der() throws GeneralSecurityException {
      try {
        return Base64.getMimeDecoder().decode(content);
      } catch (IllegalArgumentException e) {
        throw new GeneralSecurityException("holds a PEM block that is not Base64", e);
      }
    }
  }

  private Pem() {}

  /** The certificates in their order; at least one. Other blocks are skipped. */
  public static List<X509Certificate> certificates(String text) throws GeneralSecurityException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<X509Certificate> found = new ArrayList<>();
    try {
      for (Block block : blocks(text)) {
        if (block.label.equals("CERTIFICATE")) {
          found.add(
              (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.der())));
        }
      }
    } catch (CertificateException e) {
      throw new CertificateException("holds a damaged certificate: " + e.getMessage(), e);
    }
    if (found.isEmpty()) {
      throw new CertificateException("holds no certificate in PEM form");
    }
    return List.copyOf(found);
  }

  /**
   * The first private key, in PKCS #8, PKCS #1 or SEC 1. Other blocks are skipped.
   *
   * @param certified the public key in its certificate
   * @throws InvalidKeyException if the two keys are not a pair
   */
  public static PrivateKey privateKey(String text, PublicKey certified)
      throws GeneralSecurityException {
    for (Block block : blocks(text)) {
      if (block.label.equals("ENCRYPTED PRIVATE KEY") || block.content.contains("4,ENCRYPTED")) {
        throw new GeneralSecurityException("holds an encrypted key: store it without a password");
      } else if (block.label.equals("PRIVATE KEY")) {
        return paired(block.der(), certified);
      } else if (block.label.equals("RSA PRIVATE KEY") || block.label.equals("EC PRIVATE KEY")) {
        return paired(pkcs8(block.der(), certified.getEncoded()), certified);
      }
    }
    throw new GeneralSecurityException("holds no private key in PEM form");
  }

  private static PrivateKey paired(byte[] pkcs8, PublicKey certified) throws InvalidKeyException {
    try {
      PrivateKey key =
          KeyFactory.getInstance(certified.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      if (isPair(key, certified)) {
        return key;
      }
    } catch (GeneralSecurityException e) {
      throw new InvalidKeyException(
          "holds a key that is damaged or does not belong to the certificate", e);
    }
    throw new InvalidKeyException("holds a key that does not belong to the certificate");
  }

  /** A signature by RSA would take a JVM that has just started a good part of a second. */
  private static boolean isPair(PrivateKey key, PublicKey certified)
      throws GeneralSecurityException {
    if (key instanceof RSAKey own && certified instanceof RSAKey other) {
      return own.getModulus().equals(other.getModulus());
    }
    Signature signature =
        Signature.getInstance(
            switch (key.getAlgorithm()) {
              case "EC" -> "SHA256withECDSA";
              case "DSA" -> "SHA256withDSA";
              default -> key.getAlgorithm();
            });
    signature.initSign(key);
    signature.update((byte) 0);
    byte[] signed = signature.sign();
    signature.initVerify(certified);
    signature.update((byte) 0);
    return signature.verify(signed);
  }

  /** Java reads only PKCS #8, which is an older key behind the algorithm of its public key. */
  private static byte[] pkcs8(byte[] key, byte[] publicKey) {
    int algorithm = 2 + (publicKey[1] < 0 ? publicKey[1] & 0x7f : 0);
    ByteArrayOutputStream fields = new ByteArrayOutputStream();
    fields.writeBytes(element(INTEGER, new byte[1]));
    fields.write(publicKey, algorithm, 2 + Math.max(0, publicKey[algorithm + 1]));
    fields.writeBytes(element(OCTET_STRING, key));
    return element(SEQUENCE, fields.toByteArray());
  }

  private static byte[] element(int tag, byte[] content) {
    ByteArrayOutputStream der = new ByteArrayOutputStream();
    der.write(tag);
    if (content.length > 0xff) {
      der.write(0x82);
      der.write(content.length >> 8);
    } else if (content.length > 0x7f) {
      der.write(0x81);
    }
    der.write(content.length);
    der.writeBytes(content);
    return der.toByteArray();
  }

  private static List<Block> blocks(String text) throws GeneralSecurityException {
    List<Block> blocks = new ArrayList<>();
    Matcher begin = BEGIN.matcher(text);
    for (int end = 0; begin.find(end); ) {
      end = text.indexOf("-----END " + begin.group(1) + "-----", begin.end());
      if (end < 0) {
        throw new GeneralSecurityException("holds a PEM block without an end");
      }
      blocks.add(new Block(begin.group(1), text.substring(begin.end(), end)));
    }
    return blocks;
  }
}
