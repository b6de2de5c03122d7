package io.natrium.http.route;

import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Which web pages may use the API. CORS alone would only hide the answer, so a request of another
 * page is refused before it has an effect. Immutable.
 *
 * @param allowed as browsers write them
 */
public record OriginPolicy(Set<String> allowed) {
  private static final Pattern ORIGIN =
      Pattern.compile("([a-z][a-z0-9+.-]*://(?:[\\w.-]+|\\[[0-9a-f:.]+]))(:[0-9]{1,5})?/?");

  /** Senders of CloudEvents put their DNS name into Origin, which no browser does. */
  private static final Pattern SENDER = Pattern.compile("[\\w-]{1,63}\\.[\\w.-]{1,253}");

  /** An origin as browsers write it; empty if the text is none. */
  public static Optional<String> normalize(String text) {
    Matcher origin = ORIGIN.matcher(text.toLowerCase(Locale.ROOT));
    if (!origin.matches()) {
      return Optional.empty();
    }
    String usualPort =
        origin.group(1).startsWith("https:")
            ? ":443"
            : origin.group(1).startsWith("http:") ? ":80" : "";
    return Optional.of(
        origin.group(1)
            + (origin.group(2) == null || origin.group(2).equals(usualPort)
                ? ""
                : origin.group(2)));
  }

  /** Throws 403, or adds the headers of CORS to the response. */
  void admit(Exchange exchange) {
    HttpHeaders response = exchange.response().headers();
    String said = exchange.header("Origin");
    String origin = said != null && SENDER.matcher(said).matches() ? null : said;
    boolean isOfAllowedPage =
        origin == null
            ? hasAllowedReferer(exchange.request())
            : allowed.contains(origin.toLowerCase(Locale.ROOT));
    if (!isOfAllowedPage && (origin != null || isOfOtherPage(exchange.request()))) {
      throw new Problem(
          403, "a web page can use this API only if its origin is in allowed_origins");
    }
    if (isOfAllowedPage) { // or the browser would discard the image that it has asked for
      response.set("cross-origin-resource-policy", "cross-origin");
    }
    if (origin != null) {
      response
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin)
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_CREDENTIALS, "true")
          .set(
              HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS,
              "ETag, Retry-After, Accept-Ranges, Content-Range, WWW-Authenticate, Nats-Omitted-Headers")
          .set(HttpHeaderNames.VARY, "Origin");
    }
  }

  private boolean hasAllowedReferer(HttpRequest request) {
    String referer = request.headers().get(HttpHeaderNames.REFERER);
    return referer != null && allowed.stream().anyMatch(origin -> referer.startsWith(origin + '/'));
  }

  /**
   * A browser sends no Origin with the GET of an image, a frame, or a page that has rebound its DNS
   * name to this server.
   */
  private static boolean isOfOtherPage(HttpRequest request) {
    HttpHeaders headers = request.headers();

    String site = headers.get("Sec-Fetch-Site");
    if (site != null) {
      return !site.equals("none") && !site.equals("same-origin");
    }
    // Without HTTPS there is no Sec-Fetch-Site. A page can then neither remove Accept-Language nor
    // add Sec-Fetch-Mode, which Node.js sends.
    return (request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD))
        && headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE)
        && !headers.contains("Sec-Fetch-Mode")
        && (!headers.contains(HttpHeaderNames.AUTHORIZATION)
            || headers.get(HttpHeaderNames.USER_AGENT, "").startsWith("Mozilla/"));
  }

  /** Lets an admitted page read a header. */
  static void expose(HttpHeaders response, String name) {
    String exposed = response.get(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS);
    if (exposed != null) {
      response.set(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS, exposed + ", " + name);
    }
  }

  static CompletableFuture<Void> preflight(Exchange exchange, String methods) {
    HttpHeaders response = exchange.response().headers();
    if (response.contains(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN)) {
      response
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, methods)
          .setInt(HttpHeaderNames.ACCESS_CONTROL_MAX_AGE, 600)
          .set(
              HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS,
              exchange.request().headers().getAll(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS));
    }
    return exchange.response().send(204);
  }
}
