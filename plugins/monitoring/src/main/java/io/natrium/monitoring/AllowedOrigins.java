package io.natrium.monitoring;

import io.natrium.spi.config.Url;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The web pages that may read the monitoring port, beside its own. Immutable.
 *
 * @param listed as browsers write them, or {@code *} for all
 */
record AllowedOrigins(Set<String> listed) {

  static final AllowedOrigins NONE = new AllowedOrigins(Set.of());

  private static final String ALL = "*";

  /** An entry of the list as browsers write it; empty if the text is none. */
  static Optional<String> entry(String text) {
    return text.equals(ALL) ? Optional.of(ALL) : normalize(text);
  }

  private static Optional<String> normalize(String text) {
    String origin = text.toLowerCase(Locale.ROOT).replaceFirst("/$", "");
    try {
      Url url = Url.parse(origin);
      return origin.equals(url.scheme() + "://" + url.authority()) && !origin.contains(ALL)
          ? Optional.of(origin.replaceFirst("^(http:.*):80$|^(https:.*):443$", "$1$2"))
          : Optional.empty();
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  boolean includesAll() {
    return listed.contains(ALL);
  }

  /** Whether the pages at the {@code Host} of a request are listed by name. */
  boolean names(String authority) {
    return listed.contains("http://" + authority) || listed.contains("https://" + authority);
  }

  /** Whether a browser asks if a listed page may send a login. */
  boolean isPreflight(Request request) {
    return request.headers().contains("Access-Control-Request-Method") && includes(request);
  }

  private boolean includes(Request request) {
    return includesAll() || listed.contains(request.header("Origin"));
  }

  /** Lets the page read the answer if it is listed. */
  Answer share(Request request, Answer answer) {
    if (listed.isEmpty() || answer == Answer.UPGRADE) {
      return answer;
    }
    Answer varying = answer.with("Vary", "Origin");
    return includes(request)
        ? varying
            .with("Access-Control-Allow-Origin", includesAll() ? ALL : request.header("Origin"))
            .with("Access-Control-Allow-Headers", "Authorization")
        : varying;
  }
}
