package io.natrium.shared.http;

import io.natrium.spi.config.Url;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URL;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;

/**
 * A blocking HTTP client for one issuer, archive or endpoint. It has no threads and needs no
 * closing, so its plugin can be unloaded at any time. Thread: any.
 */
public final class WebClient {
  private final ProxyOption proxy;
  private final ClientTls tls;
  private final Map<String, String> environment;

  /** Empty until the first https request, which keeps TLS out of the start. Guarded by this. */
  private List<SSLSocketFactory> socketFactories = List.of();

  /** Reads no file and contacts nobody. */
  public WebClient(ProxyOption proxy, ClientTls tls) {
    this(proxy, tls, System.getenv());
  }

  WebClient(ProxyOption proxy, ClientTls tls, Map<String, String> environment) {
    this.proxy = proxy;
    this.tls = tls;
    this.environment = environment;
  }

  /** Takes over a request, which {@link Exchange#send} then sends. */
  public Exchange exchange(WebRequest request) {
    return new Exchange(this, request);
  }

  Route route(URL url) throws HttpException {
    String host = url.getHost().replace("[", "").replace("]", "");
    return proxy.route(
        new Url(url.getProtocol(), "", host, url.getPort(), "", ""),
        new ProxyVariables(environment));
  }

  /** Connects, and first passes each connection to {@code opened}, so that it can be aborted. */
  HttpURLConnection connect(WebRequest request, Route route, Consumer<HttpURLConnection> opened)
      throws IOException {
    if (request.url().getProtocol().equals("https")) {
      return connectTls(request, route, opened);
    }
    HttpURLConnection http = request.open(route);
    if (!route.login().isEmpty()) {
      http.setRequestProperty("Proxy-Authorization", WebRequest.basic(route.login()));
    }
    opened.accept(http);
    http.connect();
    return http;
  }

  private HttpURLConnection connectTls(
      WebRequest request, Route route, Consumer<HttpURLConnection> opened) throws IOException {
    List<SSLSocketFactory> factories = socketFactories();
    List<SSLHandshakeException> failures = new ArrayList<>();
    for (SSLSocketFactory factory : factories) {
      HttpsURLConnection https = (HttpsURLConnection) request.open(route);
      https.setSSLSocketFactory(factory);
      if (tls.insecure()) {
        https.setHostnameVerifier((host, session) -> true);
      }
      opened.accept(https);
      try {
        proxy.tunnelLogin().connect(https, route.login());
        if (!failures.isEmpty()) {
          prefer(factory);
        }
        return https;
      } catch (SSLHandshakeException e) {
        failures.add(e);
        if (!(e.getCause() instanceof CertificateException)) {
          break;
        }
      }
    }
    throw failures.get(0);
  }

  private synchronized List<SSLSocketFactory> socketFactories() throws IOException {
    if (socketFactories.isEmpty()) {
      socketFactories = tls.socketFactories(environment);
    }
    return socketFactories;
  }

  private synchronized void prefer(SSLSocketFactory factory) {
    socketFactories =
        Stream.concat(Stream.of(factory), socketFactories.stream()).distinct().toList();
  }
}
