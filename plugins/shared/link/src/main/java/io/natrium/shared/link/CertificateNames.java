package io.natrium.shared.link;

import io.natrium.spi.transport.TlsInfo;
import java.net.URI;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names in the certificate of a server. Immutable.
 *
 * @param all e-mail addresses, host names and URIs, then the name of the subject
 * @param hosts the host names alone
 */
record CertificateNames(List<String> all, List<String> hosts) {

  private static final Logger LOG = LoggerFactory.getLogger(CertificateNames.class);
  private static final int EMAIL = 1;
  private static final int HOST = 2;
  private static final int URI = 6;

  static CertificateNames of(TlsInfo shown) {
    List<String> all = new ArrayList<>();
    List<String> hosts = new ArrayList<>();
    if (!shown.peerCertificates().isEmpty()) {
      X509Certificate certificate = shown.peerCertificates().get(0);
      try {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        for (List<?> name : names == null ? List.<List<?>>of() : names) {
          int type = (Integer) name.get(0);
          if (type == EMAIL || type == HOST || type == URI) {
            all.add((String) name.get(1));
          }
          if (type == HOST) {
            hosts.add((String) name.get(1));
          }
        }
      } catch (CertificateParsingException malformed) {
        LOG.error("The names of a server's certificate cannot be read", malformed);
      }
      all.add(certificate.getSubjectX500Principal().getName());
    }
    return new CertificateNames(all, hosts);
  }

  /** True if the certificate is for a user. The subject may be empty, and so may the user be. */
  boolean includesUser(String user) {
    return !user.isEmpty() && all.contains(user);
  }

  /** True if the certificate is for a host; its first label may be an asterisk. */
  boolean includesHost(String host) {
    String wanted = host.toLowerCase(Locale.ROOT);
    int dot = wanted.indexOf('.');
    return hosts.stream()
        .map(name -> name.toLowerCase(Locale.ROOT))
        .anyMatch(
            name ->
                name.equals(wanted)
                    || (name.startsWith("*.")
                        && dot > 0
                        && name.substring(1).equals(wanted.substring(dot))));
  }
}
