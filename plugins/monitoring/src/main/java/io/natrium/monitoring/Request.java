package io.natrium.monitoring;

import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What a peer asks for. Immutable.
 *
 * @param uri path and query as they came
 * @param path decoded
 * @param query parameters, of each the first value
 * @param headers names in any case
 */
record Request(String uri, String path, Map<String, String> query, HttpHeaders headers) {

  private static final Pattern SCHEME_AND_HOST = Pattern.compile("(?i)^https?://[^/?]*/?");

  /** Includes the backslash, because a browser takes what follows {@code /\} for a host. */
  private static final Pattern UNSAFE = Pattern.compile("[^!-~]|[\\\\#]");

  private static final List<String> PROXY_HEADERS =
      List.of(
          "Forwarded",
          "X-Forwarded-For",
          "X-Forwarded-Host",
          "X-Forwarded-Proto",
          "X-Real-IP",
          "Via");

  /**
   * Reads a request.
   *
   * @throws IllegalArgumentException if the path is malformed
   */
  static Request of(FullHttpRequest request) {
    String uri = SCHEME_AND_HOST.matcher(request.uri()).replaceFirst("/");
    int mark = uri.indexOf('?');
    return new Request(
        uri,
        QueryStringDecoder.decodeComponent(mark < 0 ? uri : uri.substring(0, mark)),
        mark < 0 ? Map.of() : query(uri.substring(mark + 1)),
        request.headers());
  }

  /** Leaves out what is malformed, as nats-server does. */
  private static Map<String, String> query(String text) {
    Map<String, String> query = new HashMap<>();
    for (String pair : text.split("&")) {
      int equals = pair.indexOf('=');
      try {
        query.putIfAbsent(
            QueryStringDecoder.decodeComponent(equals < 0 ? pair : pair.substring(0, equals)),
            equals < 0 ? "" : QueryStringDecoder.decodeComponent(pair.substring(equals + 1)));
      } catch (IllegalArgumentException malformed) {
        continue;
      }
    }
    return query;
  }

  /** Where nats-server redirects to, if the path has repeated slashes or dot segments. */
  Optional<String> cleanLocation() {
    int mark = uri.indexOf('?');
    String given = mark < 0 ? uri : uri.substring(0, mark);
    Deque<String> segments = new ArrayDeque<>();
    for (String segment : given.split("/", -1)) {
      if (segment.equals("..")) {
        segments.pollLast();
      } else if (!segment.isEmpty() && !segment.equals(".")) {
        segments.add(segment);
      }
    }
    if (given.endsWith("/")) {
      segments.add("");
    }
    String clean = "/" + String.join("/", segments);
    if (clean.equals(given) || !given.startsWith("/")) {
      return Optional.empty();
    }
    return Optional.of(
        UNSAFE
            .matcher(clean + uri.substring(given.length()))
            .replaceAll(found -> "%%%02X".formatted((int) found.group().charAt(0))));
  }

  /** A header, empty where there is none. */
  String header(String name) {
    return headers.get(name, "");
  }

  boolean isProxied() {
    return PROXY_HEADERS.stream().anyMatch(headers::contains);
  }

  boolean asksForWebsocket() {
    return header("Upgrade").equalsIgnoreCase("websocket");
  }
}
