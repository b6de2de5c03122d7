package io.natrium.opentelemetry;

import io.natrium.shared.http.Authorities;
import io.natrium.shared.http.ClientTls;
import io.natrium.shared.http.Exchange;
import io.natrium.shared.http.WebClient;
import io.natrium.shared.http.WebRequest;
import io.natrium.spi.config.Url;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Instant;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The receiver of OTLP requests. Immutable. */
record Collector(ExportOptions options, WebClient client) {

  private static final Logger LOG = LoggerFactory.getLogger(Collector.class);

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
    try {
      return of(options, Authorities.ofFile(options.caFile(), LOG::warn));
    } catch (IOException e) {
      throw new IOException("opentelemetry: ca_file cannot be read: " + e, e);
    }
  }

  private static Collector of(ExportOptions options, Optional<Authorities> authorities) {
    return new Collector(options, new WebClient(options.proxy(), ClientTls.trusting(authorities)));
  }

  static Collector off() {
    return of(ExportOptions.OFF, Optional.empty());
  }

  /** Prepares a request in JSON. It follows no redirect, because the headers may hold a secret. */
  Exchange prepare(byte[] json) throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream gzip = new GZIPOutputStream(compressed)) {
      gzip.write(json);
    }
    WebRequest request =
        new WebRequest(
                "POST", URI.create(options.endpoint()).toURL(), (int) options.timeout().toMillis())
            .body(compressed.toByteArray())
            .keepAlive();
    options.headers().forEach(request::header);
    return client.exchange(
        request.header("Content-Type", "application/json").header("Content-Encoding", "gzip"));
  }

  /** Sends a request. Blocks. */
  static ExportResponse post(Exchange exchange) throws IOException {
    int status = exchange.send();
    return ExportResponse.of(
        status, exchange.header("Retry-After"), exchange.bodyPrefix(LONGEST_ANSWER), Instant.now());
  }
}
