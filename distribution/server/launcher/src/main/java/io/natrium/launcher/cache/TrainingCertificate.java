package io.natrium.launcher.cache;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.HexFormat;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A self-signed certificate for the TLS connections of a training. It is made on the spot, so that
 * no archive contains a private key, and without keytool, which a bundled runtime lacks.
 */
final class TrainingCertificate {

  private static final int SEQUENCE = 0x30;
  private static final int SET = 0x31;
  private static final int BIT_STRING = 0x03;
  private static final int UTF8_STRING = 0x0c;
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;

  // DER of parts of RFC 5280
  private static final String VERSION_3_AND_SERIAL_1 = "a003020102020101";
  private static final String COMMON_NAME = "0603550403";
  private static final String SHA256_WITH_RSA = "300d06092a864886f70d01010b0500";
  private static final String SHA256_WITH_ECDSA = "300a06082a8648ce3d040302";

  /** Extensions: it is an authority, and its alternative name is localhost. */
  private static final String EXTENSIONS =
      "a3263024300c0603551d13040530030101ff30140603551d11040d300b82096c6f63616c686f7374";

  private final PrivateKey key;
  private final byte[] encoded;

  private TrainingCertificate(String keyType, int bits, String signing, String algorithm)
      throws IOException {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(keyType);
      generator.initialize(bits);
      KeyPair pair = generator.generateKeyPair();
      key = pair.getPrivate();
      byte[] name =
          der(SEQUENCE, der(SET, der(SEQUENCE, hex(COMMON_NAME), text(UTF8_STRING, keyType))));
      byte[] always =
          der(SEQUENCE, text(UTC_TIME, "700101000000Z"), text(GENERALIZED_TIME, "99991231235959Z"));
      byte[] signed =
          der(
              SEQUENCE,
              hex(VERSION_3_AND_SERIAL_1 + algorithm),
              name,
              always,
              name,
              pair.getPublic().getEncoded(),
              hex(EXTENSIONS));
      Signature signature = Signature.getInstance(signing);
      signature.initSign(key);
      signature.update(signed);
      encoded =
          der(SEQUENCE, signed, hex(algorithm), der(BIT_STRING, new byte[1], signature.sign()));
    } catch (GeneralSecurityException e) {
      throw new IOException("no certificate with a key of " + keyType + " can be made", e);
    }
  }

  static TrainingCertificate rsa() throws IOException {
    return new TrainingCertificate("RSA", 2048, "SHA256withRSA", SHA256_WITH_RSA);
  }

  static TrainingCertificate curve() throws IOException {
    return new TrainingCertificate("EC", 256, "SHA256withECDSA", SHA256_WITH_ECDSA);
  }

  String pem() {
    return pem("CERTIFICATE", encoded);
  }

  String keyPem() {
    return pem("PRIVATE KEY", key.getEncoded());
  }

  private static String pem(String label, byte[] content) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(content), label);
  }

  /** The context of a client that shows this certificate. */
  SSLContext trusting(TrainingCertificate server) throws IOException {
    try {
      KeyStore store = KeyStore.getInstance("JKS"); // PKCS12 takes 10,000 rounds for a password
      store.load(null, null);
      store.setKeyEntry("own", key, new char[0], new Certificate[] {certificate()});
      store.setCertificateEntry("server", server.certificate());
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(store, new char[0]);
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS cannot be set up", e);
    }
  }

  private Certificate certificate() throws GeneralSecurityException {
    return CertificateFactory.getInstance("X.509")
        .generateCertificate(new ByteArrayInputStream(encoded));
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  private static byte[] text(int tag, String ascii) {
    return der(tag, ascii.getBytes(StandardCharsets.US_ASCII));
  }

  /** An element of less than 64 KiB. */
  private static byte[] der(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    int length = content.size();
    ByteArrayOutputStream element = new ByteArrayOutputStream();
    element.write(tag);
    if (length > 0xff) {
      element.write(0x82);
      element.write(length >> 8);
    } else if (length > 0x7f) {
      element.write(0x81);
    }
    element.write(length);
    element.writeBytes(content.toByteArray());
    return element.toByteArray();
  }
}
