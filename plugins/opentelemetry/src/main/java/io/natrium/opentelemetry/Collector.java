package io.natrium.opentelemetry;

import io.natrium.spi.config.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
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

  /** Shorter than the time for which the server waits for the threads of a plugin. */
  private static final int TIMEOUT_MILLIS = 3000;

  private static final int LONGEST_ANSWER = 64 << 10;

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

  /** Sends a request in JSON and gives the HTTP status. Blocks. */
  int post(byte[] request) throws IOException {
    HttpURLConnection http =
        (HttpURLConnection) URI.create(options.endpoint()).toURL().openConnection();
    if (http instanceof HttpsURLConnection https) {
      tls.ifPresent(https::setSSLSocketFactory);
    }
    http.setConnectTimeout(TIMEOUT_MILLIS);
    http.setReadTimeout(TIMEOUT_MILLIS);
    http.setInstanceFollowRedirects(false); // the headers may hold a secret
    http.setDoOutput(true);
    options.headers().forEach(http::setRequestProperty);
    http.setRequestProperty("Content-Type", "application/json");
    http.setRequestProperty("Content-Encoding", "gzip");
    try (OutputStream body = new GZIPOutputStream(http.getOutputStream())) {
      body.write(request);
    }
    int status = http.getResponseCode();
    try (InputStream answer =
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? http.getInputStream()
            : http.getErrorStream()) {
      if (answer != null) {
        answer.readNBytes(LONGEST_ANSWER); // lets the JDK use the connection again
      }
    }
    return status;
  }
}
