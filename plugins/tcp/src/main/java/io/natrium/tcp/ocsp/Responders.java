package io.natrium.tcp.ocsp;

import static org.bouncycastle.asn1.x509.AccessDescription.id_ad_ocsp;

import io.natrium.shared.http.ClientTls;
import io.natrium.shared.http.Exchange;
import io.natrium.shared.http.WebClient;
import io.natrium.shared.http.WebRequest;
import io.natrium.spi.config.Url;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.AccessDescription;
import org.bouncycastle.asn1.x509.AuthorityInformationAccess;
import org.bouncycastle.asn1.x509.GeneralName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The responders that certificates name, asked over HTTP. Thread: any that may block. */
final class Responders {

  private static final Logger LOG = LoggerFactory.getLogger(Responders.class);
  private static final String INFORMATION_ACCESS = "1.3.6.1.5.5.7.1.1";
  private static final int MAX_RESPONDERS = 4;

  private static final Pattern OTHER_PROTOCOL = Pattern.compile("(?i)(?!http)[a-z][a-z0-9+.-]*://");
  static final int MAX_ANSWER = 64 * 1024;

  private final WebClient client;

  Responders(StaplingOptions options) {
    client = new WebClient(options.proxy(), ClientTls.trusting(options.authorities()));
  }

  /**
   * The addresses in a certificate; empty where it names none, or only those of other protocols
   * such as LDAP. One that cannot be read is among them and counts as unreachable, so that it never
   * spares a certificate the check.
   */
  static List<String> of(X509Certificate certificate) {
    byte[] extension = certificate.getExtensionValue(INFORMATION_ACCESS);
    if (extension == null) {
      return List.of();
    }
    String skipped = "";
    List<String> found = new ArrayList<>();
    try {
      byte[] accesses = ASN1OctetString.getInstance(extension).getOctets();
      for (AccessDescription access :
          AuthorityInformationAccess.getInstance(accesses).getAccessDescriptions()) {
        if (found.size() < MAX_RESPONDERS && access.getAccessMethod().equals(id_ad_ocsp)) {
          GeneralName name = access.getAccessLocation();
          String address =
              name.getTagNo() == GeneralName.uniformResourceIdentifier
                  ? ASN1IA5String.getInstance(name.getName()).getString()
                  : "";
          if (!OTHER_PROTOCOL.matcher(address).lookingAt()) {
            found.add(address);
          } else {
            skipped = address;
          }
        }
      }
    } catch (RuntimeException damaged) {
      LOG.debug("The responders of a certificate cannot be read", damaged);
      found.add("");
    }
    if (found.isEmpty() && !skipped.isEmpty()) {
      LOG.warn(
          "The certificate {} is not checked for revocation, because its OCSP responder {} does not use HTTP",
          Quoted.of(certificate.getSubjectX500Principal().getName()),
          Quoted.of(skipped));
    }
    return found;
  }

  /**
   * The address of a responder that can be asked over HTTP.
   *
   * @throws IllegalArgumentException if it is none
   */
  static Url address(String text) {
    Url url = Url.parse(text);
    if (!url.isHttp()) {
      throw new IllegalArgumentException("it is no URL of HTTP");
    }
    return url;
  }

  /** Asks one after another; the first answer counts. */
  byte[] ask(List<String> responders, byte[] question, Duration timeout) throws IOException {
    IOException last = null;
    for (String responder : responders) {
      try {
        return ask(responder, question, false, (int) timeout.toMillis());
      } catch (IOException e) {
        last = e;
      }
    }
    throw exhausted(last);
  }

  /** Asks one after another, each by POST and then by GET, within a limit for all together. */
  byte[] post(List<String> responders, byte[] question, Duration limit) throws IOException {
    long deadline = System.nanoTime() + limit.toNanos();
    IOException last = null;
    for (String responder : responders) {
      for (boolean post : new boolean[] {true, false}) {
        long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
        if (left <= 0) {
          throw exhausted(last);
        }
        try {
          return ask(responder, question, post, (int) left);
        } catch (IOException e) {
          last = e;
        }
      }
    }
    throw exhausted(last);
  }

  private static IOException exhausted(IOException last) {
    return new IOException("exhausted OCSP responders: " + last, last);
  }

  private byte[] ask(String responder, byte[] question, boolean post, int millis)
      throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    try {
      Url url = address(responder);
      WebRequest request =
          post
              ? new WebRequest("POST", url.toUri().toURL(), millis)
                  .header("Content-Type", "application/ocsp-request")
                  .body(question)
              : new WebRequest("GET", url.below(encoded(question)).toUri().toURL(), millis);
      return fetch(
          request.login(url.decodedCredentials()).connectTimeout(millis).deadline(deadline));
    } catch (IllegalArgumentException unusable) {
      throw new IOException(
          "the responder " + Quoted.of(responder) + " cannot be asked: " + unusable.getMessage(),
          unusable);
    }
  }

  /** Follows redirects. The answer is signed, so it does not matter who gives it. */
  private byte[] fetch(WebRequest request) throws IOException {
    Exchange exchange =
        client.exchange(
            request
                .header("Accept", "application/ocsp-response")
                .following(WebRequest.Redirects.ANY));
    try (exchange) {
      int status = exchange.send();
      if (status != Exchange.OK) {
        throw new IOException("bad OCSP responder http status: [" + status + ']');
      }
      return exchange.body(MAX_ANSWER);
    } catch (IOException e) {
      throw exchange.proxyNote().isEmpty() ? e : new IOException(e + exchange.proxyNote(), e);
    }
  }

  private static String encoded(byte[] question) {
    return URLEncoder.encode(
        Base64.getEncoder().encodeToString(question), StandardCharsets.US_ASCII);
  }
}
