package io.natrium.s3;

import com.github.davidmoten.aws.lw.client.HttpClient;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URL;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/**
 * Carries the requests of the S3 library. Unlike that library's own client it keeps connections,
 * follows no redirect, and reads each response whole, so that one that is cut off is retried.
 * Thread: any that may block.
 */
record Http(TlsSockets tls, Requests requests, Uplink uplink) implements HttpClient {

  /** Connecting cannot be aborted, so it ends before the server stops waiting for the thread. */
  private static final int CONNECT_MILLIS = 3000;

  private static final List<String> PASSED_HEADERS =
      List.of("Content-Range", "ETag", ServerEncryption.HEADER);

  private static final int MAX_DOCUMENT = 8 << 20;
  private static final int PIECE = 64 << 10;
  private static final Pattern RANGE = Pattern.compile("bytes=(\\d+)-(\\d+)");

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
      https.setSSLSocketFactory(tls);
    }
    http.setConnectTimeout(Math.min(connectMillis, CONNECT_MILLIS));
    int length = body == null ? 0 : body.length;
    http.setReadTimeout(readMillis + (int) uplink.drainMillis(length));
    http.setInstanceFollowRedirects(false);
    http.setUseCaches(false);
    http.setRequestMethod(method);
    http.setRequestProperty("Accept", "*/*");
    headers.forEach(http::setRequestProperty);
    Matcher range = RANGE.matcher(headers.getOrDefault("Range", ""));
    long asked =
        range.matches() ? Long.parseLong(range.group(2)) - Long.parseLong(range.group(1)) + 1 : 0;
    try {
      return requests.watch(
          asked + length,
          readMillis,
          () -> disconnect(http),
          watchdog -> exchange(http, body, Math.max(asked, MAX_DOCUMENT), bodies, watchdog));
    } catch (IOException e) {
      disconnect(http);
      uplink.failed();
      throw e;
    }
  }

  /** The JDK fails if the timer and the exchange's thread disconnect at once. */
  private static void disconnect(HttpURLConnection http) {
    synchronized (http) {
      http.disconnect();
    }
  }

  private ResponseInputStream exchange(
      HttpURLConnection http,
      byte @Nullable [] body,
      long max,
      Consumer<byte[]> bodies,
      Watchdog watchdog)
      throws IOException {
    if (body != null) {
      http.setDoOutput(true);
      http.setFixedLengthStreamingMode(body.length);
      try (OutputStream out = http.getOutputStream()) {
        for (int at = 0; at < body.length; at += PIECE) {
          int piece = Math.min(PIECE, body.length - at);
          watchdog.sent(uplink.drainMillis(at + piece));
          out.write(body, at, piece);
        }
      }
      watchdog.sent(uplink.drainMillis(body.length));
    }
    int status = http.getResponseCode();
    watchdog.received();
    if (body != null && status == HttpURLConnection.HTTP_OK) {
      uplink.carried(body.length, watchdog.elapsedMillis());
    }
    byte[] content;
    try (InputStream in =
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? http.getInputStream()
            : http.getErrorStream()) {
      content =
          in == null ? new byte[0] : read(watched(in, watchdog), http.getContentLengthLong(), max);
    }
    bodies.accept(content);
    Map<String, List<String>> known = new HashMap<>();
    known.put("Content-Length", List.of(Integer.toString(content.length)));
    for (String name : PASSED_HEADERS) {
      known.put(name, List.of(Objects.requireNonNullElse(http.getHeaderField(name), "")));
    }
    boolean isData = status / 100 == 2 && http.getRequestMethod().equals("GET");
    known.put(S3Client.ERROR_CODE, List.of(isData ? "" : S3Client.errorCode(content)));
    return new ResponseInputStream(() -> {}, status, known, new ByteArrayInputStream(content));
  }

  private static InputStream watched(InputStream body, Watchdog watchdog) {
    return new FilterInputStream(body) {
      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        watchdog.received();
        return super.read(into, offset, length);
      }
    };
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
