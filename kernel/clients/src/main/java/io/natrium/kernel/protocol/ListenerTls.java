package io.natrium.kernel.protocol;

import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.ConnectionRate;
import java.time.Duration;
import java.util.Optional;

/**
 * The current TLS settings of the client listener. Immutable; a reload makes others.
 *
 * @param spec certificates and rules, empty where nothing is encrypted
 * @param optional whether a client may also go on in clear
 * @param rate how many may begin TLS
 */
public record ListenerTls(Optional<TlsOptions> spec, boolean optional, ConnectionRate rate) {

  public static final ListenerTls NONE =
      new ListenerTls(Optional.empty(), false, new ConnectionRate(0));

  /** Whether a client begins with TLS and not with waiting for INFO. */
  public boolean first() {
    return spec.isPresent() && spec.get().handshakeFirst();
  }

  /** How long a client has for that before INFO is sent after all; zero for no such limit. */
  public Duration fallback() {
    return spec.map(TlsOptions::handshakeFirstFallback).orElse(Duration.ZERO);
  }

  boolean required() {
    return spec.isPresent() && !optional;
  }

  boolean available() {
    return spec.isPresent() && optional;
  }

  boolean verifies() {
    return spec.isPresent() && (spec.get().verify() || spec.get().verifyAndMap());
  }
}
