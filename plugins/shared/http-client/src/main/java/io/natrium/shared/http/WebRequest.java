package io.natrium.shared.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.config.Url;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URL;
import java.util.Base64;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What to send, and within which limits. Owner: the thread that builds and sends it. */
public final class WebRequest {
  /** Connecting cannot be aborted, so it ends before the server stops waiting for the thread. */
  private static final int MAX_CONNECT_MILLIS = 3000;

  private static final Set<Integer> REDIRECTS = Set.of(300, 301, 302, 303, 307, 308);
  private static final String AUTHORIZATION = "Authorization";

  /** Which redirects are followed. A login never follows to another origin. */
  public enum Redirects {
    NEVER(0),
    /** As in the JDK. */
    SAME_SCHEME(20),
    /** As in Go. */
    ANY(10);

    private final int max;

    Redirects(int max) {
      this.max = max;
    }
  }

  private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private String method;
  private URL url;
  private byte @Nullable [] body;
  private final int readMillis;
  private int connectMillis;
  private OptionalLong deadline = OptionalLong.empty();
  private Redirects redirects = Redirects.NEVER;
  private int followed;

  /** Begins a request to a server that may be silent for {@code readMillis}. */
  public WebRequest(String method, URL url, int readMillis) {
    this.method = method;
    this.url = url;
    this.readMillis = readMillis;
    connectMillis = Math.min(readMillis, MAX_CONNECT_MILLIS);
    headers.put("Accept", "*/*");
    headers.put("Connection", "close"); // the JDK's idle connections outlive a plugin
  }

  /** Sets a header, in place of any with that name. */
  public WebRequest header(String name, String value) {
    headers.put(name, value);
    return this;
  }

  /** Adds Basic credentials, {@code user:password}, unless they are empty. */
  public WebRequest login(String login) {
    return login.isEmpty() ? this : header(AUTHORIZATION, basic(login));
  }

  /** Sets the body, which is not copied. */
  public WebRequest body(byte @Nullable [] content) {
    body = content;
    return this;
  }

  /** Replaces the default, which is at most three seconds. */
  public WebRequest connectTimeout(int millis) {
    connectMillis = millis;
    return this;
  }

  /** Ends redirects and a trickling body at a {@link System#nanoTime}. */
  public WebRequest deadline(long nanoTime) {
    deadline = OptionalLong.of(nanoTime);
    return this;
  }

  /** Follows redirects, which by default are responses like any other. */
  public WebRequest following(Redirects which) {
    redirects = which;
    return this;
  }

  /** Leaves the connection open for the next request. */
  public WebRequest keepAlive() {
    headers.remove("Connection");
    return this;
  }

  boolean isKeptAlive() {
    return !headers.containsKey("Connection");
  }

  URL url() {
    return url;
  }

  byte @Nullable [] content() {
    return body;
  }

  static String basic(String login) {
    return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
  }

  /** The time until the deadline; fails after it. */
  long requireMillisLeft() throws SocketTimeoutException {
    long left =
        deadline.isEmpty()
            ? Long.MAX_VALUE
            : TimeUnit.NANOSECONDS.toMillis(deadline.getAsLong() - System.nanoTime());
    if (left <= 0) {
      throw new SocketTimeoutException("no answer in time");
    }
    return left;
  }

  HttpURLConnection open(Route route) throws IOException {
    long left = requireMillisLeft();
    HttpURLConnection http = (HttpURLConnection) route.open(url);
    http.setRequestMethod(method);
    http.setConnectTimeout((int) Math.min(connectMillis, left));
    http.setReadTimeout((int) Math.min(readMillis, left));
    http.setInstanceFollowRedirects(false); // each hop chooses its own proxy
    http.setUseCaches(false);
    headers.forEach(http::setRequestProperty);
    if (body != null) {
      http.setDoOutput(true);
      // Without it the JDK repeats a failed request by itself, also an aborted one.
      http.setFixedLengthStreamingMode(body.length);
    }
    return http;
  }

  /** Turns into the request that a response asks for; false if that response is final. */
  boolean redirect(int status, String location) throws IOException {
    if (redirects == Redirects.NEVER || !REDIRECTS.contains(status) || location.isEmpty()) {
      return false;
    }
    if (++followed > redirects.max) {
      throw new HttpException("stopped after " + redirects.max + " redirects");
    }
    try {
      Url from = Url.parse(url.toString());
      URI base = (from.path().isEmpty() ? from.below("") : from).toUri();
      Url to = Url.parse(base.resolve(location).toString());
      boolean isSameScheme = to.scheme().equals(from.scheme());
      if (!to.isHttp() || (redirects == Redirects.SAME_SCHEME && !isSameScheme)) {
        return false;
      }
      if (!isSameScheme
          || !to.host().equalsIgnoreCase(from.host())
          || to.portOr(0) != from.portOr(0)) {
        headers.remove(AUTHORIZATION);
      }
      login(to.decodedCredentials());
      url = to.toUri().toURL();
    } catch (IllegalArgumentException malformed) {
      throw new HttpException("a redirect has no valid URL", malformed);
    }
    if (status == HttpURLConnection.HTTP_SEE_OTHER) {
      method = "GET";
      body = null;
      headers.remove("Content-Type");
    }
    return true;
  }
}
