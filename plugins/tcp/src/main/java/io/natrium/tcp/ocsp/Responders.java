package io.natrium.tcp.ocsp;

import io.natrium.spi.config.Url;
import io.natrium.spi.wire.Quoted;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URL;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The responders that certificates name, asked over HTTP. Stateless. Blocks. */
final class Responders {

  private static final Logger LOG = LoggerFactory.getLogger(Responders.class);
  private static final String INFORMATION_ACCESS = "1.3.6.1.5.5.7.1.1";
  private static final String OCSP = "1.3.6.1.5.5.7.48.1";
  private static final int URI_NAME = 0x86;
  private static final int MAX_RESPONDERS = 4;
  private static final int MAX_REDIRECTS = 10;
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
  private static final int SOCKS_PORT = 1080;
  private static final byte[] NO_BODY = {};
  private static final Pattern OTHER_PROTOCOL = Pattern.compile("(?i)(?!http)[a-z][a-z0-9+.-]*://");
  static final int MAX_ANSWER = 64 * 1024;

  private Responders() {}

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
    List<String> found = new ArrayList<>();
    try {
      Der accesses = new Der(new Der(extension).read(Der.OCTETS)).enter(Der.SEQUENCE);
      while (accesses.hasMore() && found.size() < MAX_RESPONDERS) {
        Der access = accesses.enter(Der.SEQUENCE);
        if (access.oid().equals(OCSP)) {
          String address = new String(access.read(URI_NAME), StandardCharsets.US_ASCII);
          if (!OTHER_PROTOCOL.matcher(address).lookingAt()) {
            found.add(address);
          }
        }
      }
    } catch (Der.Malformed damaged) {
      LOG.debug("The responders of a certificate cannot be read", damaged);
      found.add("");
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
  static byte[] ask(List<String> responders, byte[] question, Duration timeout) throws IOException {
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
  static byte[] post(List<String> responders, byte[] question, Duration limit) throws IOException {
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

  private static byte[] ask(String responder, byte[] question, boolean post, int millis)
      throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    try {
      Url url = address(responder);
      return post
          ? fetch(url, question, deadline)
          : fetch(url.below(encoded(question)), NO_BODY, deadline);
    } catch (IllegalArgumentException unusable) {
      throw new IOException(
          "the responder " + Quoted.of(responder) + " cannot be asked: " + unusable.getMessage(),
          unusable);
    }
  }

  /** Follows redirects. The answer is signed, so it does not matter who gives it. */
  private static byte[] fetch(Url first, byte[] question, long deadline) throws IOException {
    Url url = first;
    byte[] body = question;
    for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      HttpURLConnection http = open(url, deadline);
      try {
        if (body.length > 0) {
          http.setDoOutput(true);
          http.setRequestProperty("Content-Type", "application/ocsp-request");
          http.setFixedLengthStreamingMode(body.length);
          http.getOutputStream().write(body);
        }
        int status = http.getResponseCode();
        if (status == HttpURLConnection.HTTP_OK) {
          try (InputStream in = http.getInputStream()) {
            return read(in, deadline);
          }
        }
        String location = http.getHeaderField("Location");
        if (!REDIRECTS.contains(status) || location == null) {
          throw new IOException("bad OCSP responder http status: [" + status + ']');
        }
        URI base = (url.path().isEmpty() ? url.below("") : url).toUri();
        url = address(base.resolve(location).toString());
        if (status == HttpURLConnection.HTTP_SEE_OTHER) {
          body = NO_BODY;
        }
      } finally {
        http.disconnect();
      }
    }
    throw new IOException("stopped after " + MAX_REDIRECTS + " redirects");
  }

  private static HttpURLConnection open(Url url, long deadline) throws IOException {
    int millis = (int) TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
    if (millis <= 0) {
      throw new SocketTimeoutException("the answer takes too long");
    }
    Optional<Url> proxy = new HttpProxies(System.getenv()).of(url);
    URL target = url.toUri().toURL();
    HttpURLConnection http =
        (HttpURLConnection)
            (proxy.isEmpty() ? target.openConnection() : target.openConnection(via(proxy.get())));
    http.setConnectTimeout(millis);
    http.setReadTimeout(millis);
    http.setInstanceFollowRedirects(false);
    http.setUseCaches(false);
    http.setRequestProperty("Connection", "close");
    http.setRequestProperty("Accept", "application/ocsp-response");
    logIn(http, "Authorization", url);
    if (url.scheme().equals("http")) { // in a tunnel, the header would reach the responder
      proxy.filter(Url::isHttp).ifPresent(one -> logIn(http, "Proxy-Authorization", one));
    }
    return http;
  }

  private static Proxy via(Url proxy) throws IOException {
    Proxy.Type type =
        switch (proxy.scheme()) {
          case "http" -> Proxy.Type.HTTP;
          case "socks5", "socks5h" -> Proxy.Type.SOCKS;
          default -> throw new IOException("the proxy " + proxy + " is neither http nor socks5");
        };
    return new Proxy(type, new InetSocketAddress(proxy.host(), proxy.portOr(SOCKS_PORT)));
  }

  private static void logIn(HttpURLConnection http, String header, Url url) {
    if (!url.credentials().isEmpty()) {
      byte[] login = url.decodedCredentials().getBytes(StandardCharsets.UTF_8);
      http.setRequestProperty(header, "Basic " + Base64.getEncoder().encodeToString(login));
    }
  }

  private static String encoded(byte[] question) {
    return URLEncoder.encode(
        Base64.getEncoder().encodeToString(question), StandardCharsets.US_ASCII);
  }

  private static byte[] read(InputStream in, long deadline) throws IOException {
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    byte[] part = new byte[4096];
    for (int count = in.read(part); count >= 0; count = in.read(part)) {
      answer.write(part, 0, count);
      if (answer.size() > MAX_ANSWER) {
        throw new IOException("an answer of more than " + MAX_ANSWER + " bytes");
      }
      if (System.nanoTime() - deadline > 0) {
        throw new SocketTimeoutException("the answer takes too long");
      }
    }
    return answer.toByteArray();
  }
}
