package io.natrium.kernel.options;

import io.natrium.spi.config.TlsOptions;
import java.util.Objects;

/**
 * Where and how clients connect. Immutable.
 *
 * @param host the address to bind
 * @param port the port; -1 takes any free one
 * @param clientAdvertise the host and perhaps port told to clients instead; empty for none
 * @param tls TLS for clients, or null for none
 * @param allowNonTls true accepts plain connections beside TLS
 */
public record ListenerOptions(
    String host, int port, String clientAdvertise, TlsOptions tls, boolean allowNonTls) {

  public ListenerOptions {
    Objects.requireNonNull(host, "host");
    Objects.requireNonNull(clientAdvertise, "clientAdvertise");
  }

  /** What a server without configuration uses. */
  public static ListenerOptions defaults() {
    return new ListenerOptions("0.0.0.0", 4222, "", null, false);
  }

  public ListenerOptions withHost(String host) {
    return new ListenerOptions(host, port, clientAdvertise, tls, allowNonTls);
  }

  public ListenerOptions withPort(int port) {
    return new ListenerOptions(host, port, clientAdvertise, tls, allowNonTls);
  }
}
