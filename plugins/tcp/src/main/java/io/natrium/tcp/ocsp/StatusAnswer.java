package io.natrium.tcp.ocsp;

import static org.bouncycastle.asn1.ocsp.OCSPObjectIdentifiers.id_pkix_ocsp_basic;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ocsp.BasicOCSPResponse;
import org.bouncycastle.asn1.ocsp.OCSPResponse;
import org.bouncycastle.asn1.ocsp.ResponseBytes;
import org.bouncycastle.asn1.ocsp.ResponseData;
import org.bouncycastle.asn1.ocsp.SingleResponse;

/**
 * What a responder says of one certificate, its signature checked. Immutable.
 *
 * @param status what it says
 * @param thisUpdate from when that is known to be right
 * @param nextUpdate until when it is, null where the responder leaves that open
 */
record StatusAnswer(Status status, Instant thisUpdate, Instant nextUpdate) {

  private static final String OCSP_SIGNING = "1.3.6.1.5.5.7.3.9";
  private static final int MAX_CERTIFICATES = 8;

  /** The words of the protocol. */
  enum Status {
    GOOD,
    REVOKED,
    UNKNOWN
  }

  /** An answer that says nothing that could be relied on. */
  static final class Unusable extends Exception {

    private static final long serialVersionUID = 1L;

    private final boolean byStranger;

    Unusable(String message) {
      this(message, null);
    }

    Unusable(String message, Throwable cause) {
      this(message, cause, false);
    }

    private Unusable(String message, Throwable cause, boolean byStranger) {
      super(message, cause);
      this.byStranger = byStranger;
    }

    /** Whether somebody signed it whom the issuer did not entitle. */
    boolean byStranger() {
      return byStranger;
    }
  }

  /** Reads an answer and checks who signed it. */
  static StatusAnswer read(byte[] bytes, CertificateId about) throws Unusable {
    try {
      OCSPResponse response = OCSPResponse.getInstance(bytes);
      BigInteger outcome = response.getResponseStatus().getValue();
      if (outcome.signum() != 0) {
        throw new Unusable("the responder refused with status " + outcome.intValue());
      }
      ResponseBytes body = response.getResponseBytes();
      if (body == null || !body.getResponseType().equals(id_pkix_ocsp_basic)) {
        throw new Unusable("an answer of an unknown kind");
      }
      return basic(ASN1Sequence.getInstance(body.getResponse().getOctets()), about);
    } catch (IOException | ParseException | RuntimeException e) {
      // Bouncy Castle reports an unexpected structure with unchecked exceptions of many kinds.
      throw new Unusable("malformed answer: " + e.getMessage(), e);
    } catch (GeneralSecurityException e) {
      throw new Unusable("the signature cannot be checked: " + e.getMessage(), e);
    }
  }

  private static StatusAnswer basic(ASN1Sequence fields, CertificateId about)
      throws IOException, ParseException, Unusable, GeneralSecurityException {
    BasicOCSPResponse basic = BasicOCSPResponse.getInstance(fields);
    X509Certificate signer =
        basic.getCerts() == null ? about.issuer() : signer(basic.getCerts(), about.issuer());
    Signature check = Signature.getInstance(basic.getSignatureAlgorithm().getAlgorithm().getId());
    check.initVerify(signer.getPublicKey());
    check.update(asSent(fields.getObjectAt(0)));
    if (!check.verify(basic.getSignature().getOctets())) {
      throw new Unusable("the signature is wrong");
    }
    return find(basic.getTbsResponseData(), about);
  }

  /** Unlike DER, this encoding keeps the order of sets, so signatures stay valid. */
  private static byte[] asSent(ASN1Encodable element) throws IOException {
    return element.toASN1Primitive().getEncoded(ASN1Encoding.DL);
  }

  /** The issuer, or the certificate that the issuer gave its responder. */
  private static X509Certificate signer(ASN1Sequence certificates, X509Certificate issuer)
      throws IOException, Unusable, CertificateException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    for (int i = 0; i < Math.min(MAX_CERTIFICATES, certificates.size()); i++) {
      X509Certificate shown =
          (X509Certificate)
              factory.generateCertificate(
                  new ByteArrayInputStream(asSent(certificates.getObjectAt(i))));
      if (shown.equals(issuer) || isDelegate(shown, issuer)) {
        return shown;
      }
    }
    throw new Unusable("Invalid OCSP response delegation", null, true);
  }

  private static boolean isDelegate(X509Certificate shown, X509Certificate issuer) {
    try {
      shown.checkValidity();
      shown.verify(issuer.getPublicKey());
      List<String> usages = shown.getExtendedKeyUsage();
      return usages != null && usages.contains(OCSP_SIGNING);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static StatusAnswer find(ResponseData data, CertificateId about)
      throws ParseException, Unusable {
    for (ASN1Encodable each : data.getResponses()) {
      SingleResponse answer = SingleResponse.getInstance(each);
      if (about.isMeant(answer.getCertID())) {
        ASN1GeneralizedTime until = answer.getNextUpdate();
        return new StatusAnswer(
            switch (answer.getCertStatus().getTagNo()) {
              case 0 -> Status.GOOD;
              case 1 -> Status.REVOKED;
              default -> Status.UNKNOWN;
            },
            answer.getThisUpdate().getDate().toInstant(),
            until == null ? null : until.getDate().toInstant());
      }
    }
    throw new Unusable("an answer about other certificates");
  }

  /** Whether it holds at a time. */
  boolean isCurrent(Instant now, Duration skew, Duration withoutNextUpdate) {
    Instant until = nextUpdate == null ? thisUpdate.plus(withoutNextUpdate) : nextUpdate;
    return !until.isBefore(now.minus(skew)) && !thisUpdate.isAfter(now.plus(skew));
  }
}
