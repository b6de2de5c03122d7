package io.natrium.s3;

import com.github.davidmoten.aws.lw.client.HttpClient;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import io.natrium.spi.config.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URL;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the requests of the S3 library. Unlike that library's own client it keeps connections,
 * follows no redirect, and reads each response whole, so that one that is cut off is retried.
 * Thread: any that may block.
 */
record Http(Optional<SSLSocketFactory> tls, Requests requests) implements HttpClient {
  private static final Logger LOG = LoggerFactory.getLogger(Http.class);

  /** Connecting cannot be aborted, so it ends before the server stops waiting for the thread. */
  private static final int CONNECT_MILLIS = 3000;

  /** A transfer gets its timeout, and the time that it takes at this rate. */
  private static final int MIN_BYTES_PER_MILLI = 256;

  private static final int MAX_DOCUMENT = 8 << 20;
  private static final int PIECE = 64 << 10;
  private static final Pattern RANGE = Pattern.compile("bytes=(\\d+)-(\\d+)");

  /** Reads the authorities of a file; empty without one. */
  static Optional<SSLSocketFactory> trusting(String caFile) throws IOException {
    if (caFile.isEmpty()) {
      return Optional.empty();
    }
    try {
      KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
      authorities.load(null, null);
      for (Certificate each : TextFile.readCertificates(Path.of(caFile), LOG::warn)) {
        authorities.setCertificateEntry("ca" + authorities.size(), each);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(authorities);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return Optional.of(context.getSocketFactory());
    } catch (IOException | GeneralSecurityException e) {
      throw new IOException("ca_file cannot be read: " + e, e);
    }
  }

  /** The body of a response, without the copies of {@code readAllBytes}. */
  static byte[] body(ResponseInputStream response) throws IOException {
    byte[] body = new byte[Integer.parseInt(response.header("Content-Length").orElse("0"))];
    response.readNBytes(body, 0, body.length);
    return body;
  }

  @Override
  public ResponseInputStream request(
      URL url,
      String method,
      Map<String, String> headers,
      byte @Nullable [] body,
      int connectMillis,
      int readMillis)
      throws IOException {
    return request(url, method, headers, body, connectMillis, readMillis, content -> {});
  }

  /** The same client, which also passes on the body of each response. That saves a copy. */
  HttpClient passing(Consumer<byte[]> bodies) {
    return (url, method, headers, body, connectMillis, readMillis) ->
        request(url, method, headers, body, connectMillis, readMillis, bodies);
  }

  private ResponseInputStream request(
      URL url,
      String method,
      Map<String, String> headers,
      byte @Nullable [] body,
      int connectMillis,
      int readMillis,
      Consumer<byte[]> bodies)
      throws IOException {
    HttpURLConnection http = (HttpURLConnection) url.openConnection();
    if (http instanceof HttpsURLConnection https) {
      tls.ifPresent(https::setSSLSocketFactory);
    }
    http.setConnectTimeout(Math.min(connectMillis, CONNECT_MILLIS));
    http.setReadTimeout(readMillis);
    http.setInstanceFollowRedirects(false);
    http.setUseCaches(false);
    http.setRequestMethod(method);
    http.setRequestProperty("Accept", "*/*");
    headers.forEach(http::setRequestProperty);
    Matcher range = RANGE.matcher(headers.getOrDefault("Range", ""));
    long asked =
        range.matches() ? Long.parseLong(range.group(2)) - Long.parseLong(range.group(1)) + 1 : 0;
    long millis = readMillis + (asked + (body == null ? 0 : body.length)) / MIN_BYTES_PER_MILLI;
    try {
      return requests.within(
          millis,
          http::disconnect,
          () -> exchange(http, body, Math.max(asked, MAX_DOCUMENT), bodies));
    } catch (IOException | RuntimeException e) {
      http.disconnect();
      // A disconnect from another thread can make the JDK fail in any way.
      throw e instanceof IOException known ? known : new IOException(e);
    }
  }

  private static ResponseInputStream exchange(
      HttpURLConnection http, byte @Nullable [] body, long max, Consumer<byte[]> bodies)
      throws IOException {
    if (body != null) {
      http.setDoOutput(true);
      http.setFixedLengthStreamingMode(body.length);
      try (OutputStream out = http.getOutputStream()) {
        for (int at = 0; at < body.length; at += PIECE) {
          out.write(body, at, Math.min(PIECE, body.length - at));
        }
      }
    }
    int status = http.getResponseCode();
    byte[] content;
    try (InputStream in =
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? http.getInputStream()
            : http.getErrorStream()) {
      content = in == null ? new byte[0] : read(in, http.getContentLengthLong(), max);
    }
    bodies.accept(content);
    Map<String, List<String>> known = new HashMap<>();
    known.put("Content-Length", List.of(Integer.toString(content.length)));
    known.put("Content-Range", List.of(String.valueOf(http.getHeaderField("Content-Range"))));
    known.put(S3Store.ERROR_CODE, List.of(S3Store.errorCode(status, content)));
    return new ResponseInputStream(() -> {}, status, known, new ByteArrayInputStream(content));
  }

  private static byte[] read(InputStream in, long announced, long max) throws IOException {
    byte[] content;
    if (announced < 0) {
      content = in.readNBytes((int) Math.min(max + 1, Integer.MAX_VALUE));
    } else {
      content = new byte[announced > max ? 0 : (int) announced];
      if (in.readNBytes(content, 0, content.length) < content.length) {
        throw new Refusal("the response is cut off");
      }
    }
    if (Math.max(announced, content.length) > max) {
      throw new Refusal("the response is too long");
    }
    return content;
  }
}
