package io.natrium.websocket;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/** Which pages of browsers may connect. Immutable. Thread: any. */
final class OriginPolicy {

  private final boolean sameOrigin;
  private final Set<Origin> allowed = new HashSet<>();

  /**
   * Makes the policy of a configuration that was checked.
   *
   * @throws IllegalArgumentException if an allowed origin is no URL
   */
  OriginPolicy(WebsocketOptions options) {
    sameOrigin = options.sameOrigin();
    options.allowedOrigins().forEach(text -> allowed.add(Origin.parse(text)));
  }

  /**
   * Judges a request. One without an origin does not come from a browser and is let through.
   *
   * @return what is wrong, null for nothing
   */
  String refusal(HttpHeaders headers, boolean tls) {
    if (!sameOrigin && allowed.isEmpty()) {
      return null;
    }
    String header = originOf(headers);
    if (header.isEmpty()) {
      return null;
    }
    try {
      Origin origin = Origin.ofHeader(header);
      if (sameOrigin && !origin.equals(Origin.ofHost(tls, headers.get("Host", "")))) {
        return "not same origin";
      }
      return allowed.isEmpty() || allowed.contains(origin) ? null : "not in the allowed list";
    } catch (IllegalArgumentException wrong) {
      return wrong.getMessage();
    }
  }

  /**
   * Whether a request that was not refused may log in with what a browser adds by itself: cookies
   * and a client certificate. Cookies belong to a host whatever the port, so its pages all may.
   */
  boolean isTrusted(HttpHeaders headers) {
    String header = originOf(headers);
    if (header.isEmpty() || sameOrigin || !allowed.isEmpty()) {
      return true;
    }
    try {
      String page = Origin.ofHeader(header).host();
      // A page cannot add a header to its handshake, so only a proxy sets the second one.
      return Stream.of("Host", "X-Forwarded-Host")
          .map(name -> Origin.ofHost(false, headers.get(name, "")).host())
          .anyMatch(host -> !host.isEmpty() && host.equals(page));
    } catch (IllegalArgumentException opaque) {
      return false;
    }
  }

  private static String originOf(HttpHeaders headers) {
    String header = headers.get("Origin", "");
    return header.isEmpty() ? headers.get("Sec-WebSocket-Origin", "") : header;
  }
}
