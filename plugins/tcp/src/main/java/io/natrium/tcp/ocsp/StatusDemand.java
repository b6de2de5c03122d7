package io.natrium.tcp.ocsp;

import java.security.cert.X509Certificate;
import java.util.Arrays;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;

/** The demand of a certificate to be shown with its status, "must staple" (RFC 7633). Pure. */
final class StatusDemand {

  private static final String TLS_FEATURES = "1.3.6.1.5.5.7.1.24";
  private static final int STATUS_REQUEST = 5;

  private StatusDemand() {}

  static boolean isIn(X509Certificate certificate) {
    byte[] extension = certificate.getExtensionValue(TLS_FEATURES);
    if (extension == null) {
      return false;
    }
    try {
      ASN1Sequence features =
          ASN1Sequence.getInstance(ASN1OctetString.getInstance(extension).getOctets());
      return Arrays.asList(features.toArray()).contains(new ASN1Integer(STATUS_REQUEST));
    } catch (RuntimeException damaged) {
      return false;
    }
  }
}
