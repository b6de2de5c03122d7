package io.natrium.tcp.ocsp;

import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Objects;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.ocsp.CertID;
import org.bouncycastle.asn1.ocsp.OCSPRequest;
import org.bouncycastle.asn1.ocsp.Request;
import org.bouncycastle.asn1.ocsp.TBSRequest;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.X509ObjectIdentifiers;

/**
 * What a responder knows a certificate by: its number, and the name and the key of its issuer.
 * Immutable.
 */
final class CertificateId {

  private static final AlgorithmIdentifier SHA1 =
      new AlgorithmIdentifier(X509ObjectIdentifiers.id_SHA1, DERNull.INSTANCE);

  private final X509Certificate certificate;
  private final X509Certificate issuer;

  CertificateId(X509Certificate certificate, X509Certificate issuer) {
    this.certificate = Objects.requireNonNull(certificate);
    this.issuer = Objects.requireNonNull(issuer);
  }

  X509Certificate issuer() {
    return issuer;
  }

  /** The question whether the certificate is revoked. */
  byte[] question() throws IOException {
    CertID id =
        new CertID(
            SHA1,
            new DEROctetString(nameHash("SHA-1")),
            new DEROctetString(keyHash("SHA-1")),
            new ASN1Integer(certificate.getSerialNumber()));
    DERSequence requests = new DERSequence(new Request(id, null));
    return new OCSPRequest(new TBSRequest(null, requests, (Extensions) null), null).getEncoded();
  }

  /** Whether an answer's identifier means this certificate. */
  boolean isMeant(CertID id) {
    String algorithm = hash(id.getHashAlgorithm().getAlgorithm().getId());
    return algorithm != null
        && id.getSerialNumber().hasValue(certificate.getSerialNumber())
        && Arrays.equals(id.getIssuerNameHash().getOctets(), nameHash(algorithm))
        && Arrays.equals(id.getIssuerKeyHash().getOctets(), keyHash(algorithm));
  }

  private static String hash(String oid) {
    return switch (oid) {
      case "1.3.14.3.2.26" -> "SHA-1";
      case "2.16.840.1.101.3.4.2.1" -> "SHA-256";
      case "2.16.840.1.101.3.4.2.2" -> "SHA-384";
      case "2.16.840.1.101.3.4.2.3" -> "SHA-512";
      default -> null;
    };
  }

  private byte[] nameHash(String algorithm) {
    return digest(algorithm, issuer.getSubjectX500Principal().getEncoded());
  }

  private byte[] keyHash(String algorithm) {
    SubjectPublicKeyInfo key = SubjectPublicKeyInfo.getInstance(issuer.getPublicKey().getEncoded());
    return digest(algorithm, key.getPublicKeyData().getBytes());
  }

  private static byte[] digest(String algorithm, byte[] bytes) {
    try {
      return MessageDigest.getInstance(algorithm).digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java has no " + algorithm, e);
    }
  }
}
