package io.natrium.monitoring;

import java.util.Objects;

/**
 * Where monitoring is served, and to whom. Immutable.
 *
 * @param host where to listen, empty for the host of the client listener
 * @param httpPort port in clear text, -1 for any free port, 0 for none
 * @param httpsPort port with TLS, likewise
 * @param basePath path of the root page; the other pages are below it
 * @param login who may read
 * @param certificates whether peers show a client certificate, as the block {@code tls} says
 * @param clients who may connect through the dashboard as a client
 * @param origins the pages of other sites that may read
 */
record MonitoringOptions(
    String host,
    int httpPort,
    int httpsPort,
    String basePath,
    Login login,
    boolean certificates,
    Clients clients,
    AllowedOrigins origins) {

  /** The values of {@code clients}. */
  enum Clients {
    /** Not set: only peers that the client port would take as well. */
    AS_CLIENT_PORT,
    ALL,
    NONE
  }

  static final MonitoringOptions NONE =
      new MonitoringOptions(
          "", 0, 0, "", Login.NONE, false, Clients.AS_CLIENT_PORT, AllowedOrigins.NONE);

  MonitoringOptions {
    Objects.requireNonNull(host, "host");
    Objects.requireNonNull(basePath, "basePath");
    Objects.requireNonNull(login, "login");
  }

  boolean listens() {
    return httpPort != 0 || httpsPort != 0;
  }

  /** Whether only what may change while it listens is different. */
  boolean listensAs(MonitoringOptions other) {
    return new MonitoringOptions(
            host,
            httpPort,
            httpsPort,
            basePath,
            other.login,
            certificates,
            other.clients,
            other.origins)
        .equals(other);
  }

  /** Whether every peer that gets an answer has shown a password, a token or a certificate. */
  boolean identifiesPeers() {
    return login.isAsked() || certificates;
  }

  boolean encrypted() {
    return httpsPort != 0;
  }

  int port() {
    return encrypted() ? httpsPort : httpPort;
  }
}
