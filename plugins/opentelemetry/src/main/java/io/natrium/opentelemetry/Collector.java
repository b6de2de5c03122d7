package io.natrium.opentelemetry;

import io.natrium.spi.config.TextFile;
import io.natrium.spi.config.Url;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The receiver of OTLP requests. Immutable. */
record Collector(ExportOptions options, Optional<SSLSocketFactory> tls) {

  private static final Logger LOG = LoggerFactory.getLogger(Collector.class);

  /** Connecting cannot be aborted, so it ends before the server stops waiting for the thread. */
  private static final int CONNECT_TIMEOUT_MILLIS = 3000;

  private static final int LONGEST_ANSWER = 64 << 10;

  /**
   * Reads the address of a collector.
   *
   * @throws IllegalArgumentException if it is none
   */
  static Url url(String text) {
    Url url = Url.parse(text);
    if (!url.isHttp() || !url.credentials().isEmpty()) {
      throw new IllegalArgumentException("it is no URL of HTTP without credentials");
    }
    return url;
  }

  static boolean isHeader(String name, String value) {
    return name.matches("[\\w.-]+") && value.matches("[ -~]*");
  }

  /** Reads the authorities that the options name. */
  static Collector of(ExportOptions options) throws IOException {
    if (options.caFile().isEmpty()) {
      return new Collector(options, Optional.empty());
    }
    try {
      KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
      authorities.load(null, null);
      for (Certificate each : TextFile.readCertificates(Path.of(options.caFile()), LOG::warn)) {
        authorities.setCertificateEntry("ca" + authorities.size(), each);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(authorities);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return new Collector(options, Optional.of(context.getSocketFactory()));
    } catch (IOException | GeneralSecurityException e) {
      throw new IOException("opentelemetry: ca_file cannot be read: " + e, e);
    }
  }

  /** Prepares a request. Another thread can abort it with {@code disconnect}. */
  HttpURLConnection open() throws IOException {
    HttpURLConnection http =
        (HttpURLConnection) URI.create(options.endpoint()).toURL().openConnection();
    if (http instanceof HttpsURLConnection https) {
      tls.ifPresent(https::setSSLSocketFactory);
    }
    int millis = (int) options.timeout().toMillis();
    http.setConnectTimeout(Math.min(millis, CONNECT_TIMEOUT_MILLIS));
    http.setReadTimeout(millis);
    http.setInstanceFollowRedirects(false); // the headers may hold a secret
    http.setDoOutput(true);
    options.headers().forEach(http::setRequestProperty);
    http.setRequestProperty("Content-Type", "application/json");
    http.setRequestProperty("Content-Encoding", "gzip");
    return http;
  }

  /** Sends a request in JSON. Blocks. */
  static ExportResponse post(HttpURLConnection http, byte[] request) throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream gzip = new GZIPOutputStream(compressed)) {
      gzip.write(request);
    }
    // Without it the JDK repeats a failed request by itself, also an aborted one.
    http.setFixedLengthStreamingMode(compressed.size());
    try (OutputStream body = http.getOutputStream()) {
      compressed.writeTo(body);
    }
    int status;
    try {
      status = http.getResponseCode();
    } catch (HttpRetryException unauthorized) {
      return ExportResponse.of(unauthorized.responseCode(), "", new byte[0], Instant.now());
    }
    String retryAfter = Objects.requireNonNullElse(http.getHeaderField("Retry-After"), "");
    try (InputStream answer =
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? http.getInputStream()
            : http.getErrorStream()) {
      byte[] body = answer == null ? new byte[0] : answer.readNBytes(LONGEST_ANSWER);
      return ExportResponse.of(status, retryAfter, body, Instant.now());
    }
  }
}
