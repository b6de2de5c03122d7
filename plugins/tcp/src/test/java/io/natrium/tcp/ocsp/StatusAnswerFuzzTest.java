package io.natrium.tcp.ocsp;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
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
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.ocsp.OCSPRequest;
import org.bouncycastle.asn1.ocsp.Request;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damaged OCSP responses are unusable: they throw nothing else, and change no verdict. */
@Tag("slow")
class StatusAnswerFuzzTest {

  private static final int SEQUENCE = 0x30;
  private static final byte[] BASIC = HexFormat.of().parseHex("06092b0601050507300101");
  private static final byte[] SHA256_RSA =
      HexFormat.of().parseHex("300d06092a864886f70d01010b0500");
  private static final byte[] TIME = element(0x18, "20300102030405Z".getBytes(US_ASCII));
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
    ASN1Sequence requests =
        OCSPRequest.getInstance(about.question()).getTbsRequest().getRequestList();
    byte[] id = Request.getInstance(requests.getObjectAt(0)).getReqCert().getEncoded();
    byte[] answer = element(SEQUENCE, id, element(0xa1, TIME), TIME, element(0xa0, TIME));
    byte[] responder = element(0xa2, element(0x04, new byte[20]));
    data = element(SEQUENCE, responder, TIME, element(SEQUENCE, answer));
  }

  /** Unlike the library's types, it takes damaged content. */
  private static byte[] element(int tag, byte[]... parts) {
    try {
      byte[] encoded =
          new DEROctetString(org.bouncycastle.util.Arrays.concatenate(parts)).getEncoded();
      encoded[0] = (byte) tag;
      return encoded;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private byte[] response(byte[] signed) throws GeneralSecurityException {
    Signature signature = Signature.getInstance("SHA256withRSA");
    signature.initSign(key);
    signature.update(signed);
    byte[] basic =
        element(
            SEQUENCE,
            signed,
            SHA256_RSA,
            element(0x03, new byte[1], signature.sign()),
            element(0xa0, element(SEQUENCE, issuer.getEncoded())));
    byte[] body = element(SEQUENCE, BASIC, element(0x04, basic));
    return element(SEQUENCE, element(0x0a, new byte[1]), element(0xa0, body));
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

  @Test
  void shouldRefuseEndlessNestingAndHugeLengths() {
    byte[] nested = HexFormat.of().parseHex("3080".repeat(Responders.MAX_ANSWER / 2));
    assertThrows(StatusAnswer.Unusable.class, () -> StatusAnswer.read(nested, about));
    byte[] deep = element(SEQUENCE);
    while (deep.length < Responders.MAX_ANSWER - 8) {
      deep = element(SEQUENCE, deep);
    }
    for (byte[] bad : List.of(deep, HexFormat.of().parseHex("300604847ffffff0"))) {
      assertThrows(StatusAnswer.Unusable.class, () -> StatusAnswer.read(bad, about));
      assertThrows(StatusAnswer.Unusable.class, () -> StatusAnswer.read(response(bad), about));
    }
  }

  @Test
  void shouldReadTimesAlikeInEveryLocale() throws Exception {
    Locale former = Locale.getDefault();
    Locale.setDefault(Locale.of("th", "TH"));
    try {
      assertEquals(REVOKED, StatusAnswer.read(response(data), about));
    } finally {
      Locale.setDefault(former);
    }
  }

  /** The signature is right here, so the damage reaches the code behind its check. */
  @Test
  void shouldSurviveDamageThatTheResponderSigned() throws Exception {
    Random random = new Random(4);
    int malformed = 0;
    for (int round = 0; round < 100; round++) {
      byte[] content = damaged(random, Arrays.copyOfRange(data, 3, data.length));
      try {
        StatusAnswer.read(response(element(SEQUENCE, content)), about);
      } catch (StatusAnswer.Unusable unusable) {
        malformed += unusable.getMessage().startsWith("malformed") ? 1 : 0;
      }
    }
    assertTrue(malformed > 15, malformed + " were malformed");
  }
}
