package io.natrium.shared.http;

import io.natrium.spi.config.Url;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URL;
import java.net.URLConnection;

/** The way that one request takes. Immutable. */
sealed interface Route {
  /** What a connection error should add; see {@link Exchange#proxyNote}. */
  String note();

  URLConnection open(URL url) throws IOException;

  /** The {@code user:password} for an HTTP proxy; empty for none. */
  default String login() {
    return "";
  }

  /** Wherever the JVM's proxy selector leads. */
  record OfJvm(String note) implements Route {
    @Override
    public URLConnection open(URL url) throws IOException {
      return url.openConnection();
    }
  }

  /** Without a proxy. */
  record Direct(String note) implements Route {
    @Override
    public URLConnection open(URL url) throws IOException {
      return url.openConnection(Proxy.NO_PROXY);
    }
  }

  /** Through an HTTP or SOCKS proxy. */
  record Via(Url proxy, String note) implements Route {
    private static final int SOCKS_PORT = 1080;

    @Override
    public URLConnection open(URL url) throws IOException {
      Proxy.Type type = proxy.isHttp() ? Proxy.Type.HTTP : Proxy.Type.SOCKS;
      return url.openConnection(
          new Proxy(
              type, InetSocketAddress.createUnresolved(proxy.host(), proxy.portOr(SOCKS_PORT))));
    }

    @Override
    public String login() {
      return proxy.isHttp() ? proxy.decodedCredentials() : "";
    }
  }
}
