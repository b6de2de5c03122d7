package io.natrium.s3;

import com.github.davidmoten.aws.lw.client.HttpClient;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import io.natrium.shared.http.Authorities;
import io.natrium.shared.http.ClientTls;
import io.natrium.shared.http.Exchange;
import io.natrium.shared.http.ProxyOption;
import io.natrium.shared.http.WebClient;
import io.natrium.shared.http.WebRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URL;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the requests of the S3 library. Unlike that library's own client it keeps connections,
 * follows no redirect, and reads each response whole, so that one that is cut off is retried.
 * Thread: any that may block.
 */
record Http(WebClient client, Requests requests, Uplink uplink) implements HttpClient {

  private static final List<String> PASSED_HEADERS =
      List.of("Content-Range", "ETag", ServerEncryption.HEADER);

  private static final Logger LOG = LoggerFactory.getLogger(Http.class);
  private static final int MAX_DOCUMENT = 8 << 20;

  private static final Pattern RANGE = Pattern.compile("bytes=(\\d+)-(\\d+)");

  /** Reads {@code caFile}, unless it is empty. */
  static WebClient newClient(ProxyOption proxy, String caFile) throws IOException {
    try {
      return new WebClient(
          proxy, ClientTls.trusting(Authorities.ofFile(caFile, LOG::warn)).withAbortableWrites());
    } catch (IOException e) {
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
    return request(url, method, headers, body, readMillis, content -> {});
  }

  /** The same client, which also passes on the body of each response. That saves a copy. */
  HttpClient passing(Consumer<byte[]> bodies) {
    return (url, method, headers, body, connectMillis, readMillis) ->
        request(url, method, headers, body, readMillis, bodies);
  }

  private ResponseInputStream request(
      URL url,
      String method,
      Map<String, String> headers,
      byte @Nullable [] body,
      int readMillis,
      Consumer<byte[]> bodies)
      throws IOException {
    int length = body == null ? 0 : body.length;
    WebRequest request =
        new WebRequest(method, url, readMillis + (int) uplink.drainMillis(length))
            .body(body)
            .keepAlive();
    headers.forEach(request::header);
    Exchange exchange = client.exchange(request);
    Matcher range = RANGE.matcher(headers.getOrDefault("Range", ""));
    long asked =
        range.matches() ? Long.parseLong(range.group(2)) - Long.parseLong(range.group(1)) + 1 : 0;
    try {
      return requests.watch(
          asked + length,
          readMillis,
          exchange::abort,
          watchdog -> {
            int status = exchange.send(progress(watchdog));
            if (status == Exchange.OK) {
              uplink.carried(length, watchdog.elapsedMillis());
            }
            byte[] content = exchange.body(Math.max(asked, MAX_DOCUMENT));
            bodies.accept(content);
            return response(exchange, method, status, content);
          });
    } catch (IOException e) {
      exchange.abort();
      uplink.failed();
      if (exchange.proxyNote().isEmpty() || !Watchdog.allowsRetry(e)) {
        throw e;
      }
      throw new Refusal(Refusal.describe(e) + exchange.proxyNote(), e);
    }
  }

  private Exchange.Progress progress(Watchdog watchdog) {
    return new Exchange.Progress() {
      @Override
      public void sending(int total) throws IOException {
        watchdog.sent(uplink.drainMillis(total));
      }

      @Override
      public void receiving() throws IOException {
        watchdog.received();
      }
    };
  }

  private static ResponseInputStream response(
      Exchange exchange, String method, int status, byte[] content) {
    Map<String, List<String>> known = new HashMap<>();
    known.put("Content-Length", List.of(Integer.toString(content.length)));
    for (String name : PASSED_HEADERS) {
      known.put(name, List.of(exchange.header(name)));
    }
    boolean isData = status / 100 == 2 && method.equals("GET");
    known.put(S3Client.ERROR_CODE, List.of(isData ? "" : S3Client.errorCode(content)));
    return new ResponseInputStream(() -> {}, status, known, new ByteArrayInputStream(content));
  }
}
