package io.natrium.tcp.ocsp;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damaged OCSP responses are unusable: they throw nothing else, and change no verdict. */
class StatusAnswerFuzzTest {

  private static final byte[] BASIC = HexFormat.of().parseHex("06092b0601050507300101");
  private static final byte[] SHA256_RSA =
      HexFormat.of().parseHex("300d06092a864886f70d01010b0500");
  private static final byte[] TIME = Der.element(Der.TIME, "20300102030405Z".getBytes(US_ASCII));
  private static final Instant THEN = Instant.parse("2030-01-02T03:04:05Z");
  private static final StatusAnswer REVOKED =
      new StatusAnswer(StatusAnswer.Status.REVOKED, THEN, THEN);

  /** Bytes with a meaning as tag or length. */
  private static final int[] SPECIAL = {0, 1, 0x30, 0x7f, 0x80, 0x81, 0x82, 0x83, 0x84, 0xa0, 0xff};

  private X509Certificate issuer;
  private PrivateKey key;
  private CertificateId about;
  private byte[] data;

  private static byte[] resource(String name) throws IOException {
    try (InputStream in = StatusAnswerFuzzTest.class.getResourceAsStream("/tls/" + name)) {
      return in.readAllBytes();
    }
  }

  @BeforeEach
  void makeTheSignedPart() throws Exception {
    InputStream pem = new ByteArrayInputStream(resource("server-cert.pem"));
    issuer = (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
    String encoded =
        new String(resource("server-pkcs8-key.pem"), US_ASCII).replaceAll("-----.*", "");
    PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(encoded));
    key = KeyFactory.getInstance("RSA").generatePrivate(spec);
    about = new CertificateId(issuer, issuer);
    byte[] id = new Der(about.question()).next().next().next().next().rest();
    byte[] answer =
        Der.element(Der.SEQUENCE, id, Der.element(0xa1, TIME), TIME, Der.element(0xa0, TIME));
    data = Der.element(Der.SEQUENCE, Der.element(0xa2), TIME, Der.element(Der.SEQUENCE, answer));
  }

  private byte[] response(byte[] signed) throws GeneralSecurityException {
    Signature signature = Signature.getInstance("SHA256withRSA");
    signature.initSign(key);
    signature.update(signed);
    byte[] basic =
        Der.element(
            Der.SEQUENCE,
            signed,
            SHA256_RSA,
            Der.element(Der.BIT_STRING, new byte[1], signature.sign()),
            Der.element(0xa0, Der.element(Der.SEQUENCE, issuer.getEncoded())));
    byte[] body = Der.element(Der.SEQUENCE, BASIC, Der.element(Der.OCTETS, basic));
    return Der.element(
        Der.SEQUENCE, Der.element(Der.ENUMERATED, new byte[1]), Der.element(0xa0, body));
  }

  private static byte[] damaged(Random random, byte[] whole) {
    byte[] bytes = whole.clone();
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      int at = random.nextInt(1 + random.nextInt(bytes.length)); // most tags are at the front
      bytes[at] =
          (byte)
              (random.nextBoolean() ? SPECIAL[random.nextInt(SPECIAL.length)] : random.nextInt());
    }
    return bytes;
  }

  @Test
  void shouldReadAWholeResponseAndNoPartOfOne() throws Exception {
    byte[] whole = response(data);
    assertEquals(REVOKED, StatusAnswer.read(whole, about));
    for (int length = 0; length < whole.length; length++) {
      byte[] part = Arrays.copyOf(whole, length);
      assertThrows(StatusAnswer.Unusable.class, () -> StatusAnswer.read(part, about));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void shouldKeepTheVerdictOfADamagedResponseOrRefuseIt(long seed) throws Exception {
    Random random = new Random(seed);
    byte[] whole = response(data);
    int refused = 0;
    for (int round = 0; round < 500; round++) {
      try {
        assertEquals(REVOKED, StatusAnswer.read(damaged(random, whole), about), "round " + round);
      } catch (StatusAnswer.Unusable unusable) {
        refused++;
      }
    }
    assertTrue(refused > 450, refused + " were refused");
  }

  /** The signature is right here, so the damage reaches the code behind its check. */
  @Test
  void shouldSurviveDamageThatTheResponderSigned() throws Exception {
    Random random = new Random(4);
    int malformed = 0;
    for (int round = 0; round < 100; round++) {
      byte[] content = damaged(random, new Der(data).next().rest());
      try {
        StatusAnswer.read(response(Der.element(Der.SEQUENCE, content)), about);
      } catch (StatusAnswer.Unusable unusable) {
        malformed += unusable.getCause() instanceof Der.Malformed ? 1 : 0;
      }
    }
    assertTrue(malformed > 15, malformed + " were malformed");
  }
}
