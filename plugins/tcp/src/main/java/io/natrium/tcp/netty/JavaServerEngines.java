package io.natrium.tcp.netty;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

/**
 * Java's engines for the server's side. Netty's context for them would first read the platform's
 * authorities and encrypt a sample key, which doubles the time of a start. Immutable. Thread: any.
 */
final class JavaServerEngines implements TlsContext.Engines {

  /** Netty's defaults, which the native engine has too, in the order of preference. */
  private static final List<String> DEFAULT_SUITES =
      List.of(
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
          "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
          "TLS_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_RSA_WITH_AES_128_CBC_SHA",
          "TLS_RSA_WITH_AES_256_CBC_SHA",
          "TLS_AES_128_GCM_SHA256",
          "TLS_AES_256_GCM_SHA384");

  private final SSLContext context = SSLContext.getInstance("TLS");
  private final ClientAuth clientAuth;
  private final String[] protocols;
  private final String[] suites;

  /**
   * Makes it.
   *
   * @param named the cipher suites; empty for those of the defaults that this Java has
   */
  JavaServerEngines(
      KeyManager keys,
      TrustManager trust,
      ClientAuth clientAuth,
      List<String> protocols,
      List<String> named)
      throws GeneralSecurityException {
    context.init(new KeyManager[] {keys}, new TrustManager[] {trust}, null);
    this.clientAuth = clientAuth;
    this.protocols = protocols.toArray(String[]::new);
    List<String> supported = List.of(context.getSupportedSSLParameters().getCipherSuites());
    suites =
        (named.isEmpty() ? DEFAULT_SUITES.stream().filter(supported::contains) : named.stream())
            .toArray(String[]::new);
  }

  @Override
  public SSLEngine make(ByteBufAllocator allocator, String host, int port) {
    SSLEngine engine = context.createSSLEngine();
    engine.setEnabledCipherSuites(suites);
    engine.setEnabledProtocols(protocols);
    engine.setUseClientMode(false);
    if (clientAuth == ClientAuth.REQUIRE) {
      engine.setNeedClientAuth(true);
    } else {
      engine.setWantClientAuth(clientAuth == ClientAuth.OPTIONAL);
    }
    return engine;
  }
}
