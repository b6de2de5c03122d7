package io.natrium.tcp.netty;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.spi.config.OcspPeerOptions;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.TlsInfo;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslCertificateCompressionConfig;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import io.netty.util.ReferenceCountUtil;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** One side's TLS settings, ready for any number of connections. Immutable. Thread: any. */
public final class TlsContext {

  private static final List<String> SUITES_1_3 =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");
  private static final X509Certificate[] NOBODY = {};

  /** A host name without dots, for which neither Java nor Netty sends SNI by itself. */
  private static final Pattern SINGLE_LABEL =
      Pattern.compile("(?!\\d+$)[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?");

  private final Engines engines;
  private final boolean client;
  private final List<String> groups;
  private final PeerRules peers;
  private final Optional<Instant> expiry;

  /**
   * What peers have to keep to after the handshake. Holds no spec, by which contexts are found.
   *
   * @param pinnedKeys keys of which a peer has to hold one, empty for any
   * @param revocation whether and how certificates are asked for
   * @param authorities where certificates lead to, if they are asked for
   */
  record PeerRules(
      Set<String> pinnedKeys, OcspPeerOptions revocation, List<X509Certificate> authorities) {}

  /** Makes the engine of a connection. Thread: any. */
  interface Engines {
    /** Host and port are those of the server that a client connects to; servers ignore them. */
    SSLEngine make(ByteBufAllocator allocator, String host, int port);
  }

  private TlsContext(
      Engines engines,
      boolean client,
      List<String> groups,
      PeerRules peers,
      Optional<Instant> expiry) {
    this.engines = engines;
    this.expiry = expiry;
    this.client = client;
    this.groups = groups;
    this.peers = peers;
  }

  /** Checks that all of a spec can be met. */
  static TlsContext of(TlsOptions spec, boolean client, TlsEngine engine, TlsMaterial material)
      throws TlsMaterialException {
    List<String> protocols = protocols(spec);
    List<String> suites = spec.cipherSuites().isEmpty() ? List.of() : suites(spec, engine);
    List<String> groups = NamedGroups.checked(spec.curvePreferences(), engine);
    try {
      Engines engines;
      if (!client && engine == TlsEngine.JDK) {
        engines =
            new JavaServerEngines(
                new CertificateChoice(material),
                clientTrust(material, engine),
                clientAuth(spec),
                protocols,
                suites);
      } else {
        SslContextBuilder builder = client ? forClient(material) : forNativeServer(material);
        builder.sslProvider(engine.provider()).protocols(protocols);
        if (!suites.isEmpty()) {
          builder.ciphers(suites, IdentityCipherSuiteFilter.INSTANCE);
        }
        if (!groups.isEmpty() && engine == TlsEngine.NATIVE) {
          builder.option(OpenSslContextOption.GROUPS, groups.toArray(String[]::new));
        }
        if (engine == TlsEngine.NATIVE) {
          // Netty's default would inflate certificates for peers that have not logged in.
          builder.option(
              OpenSslContextOption.CERTIFICATE_COMPRESSION_ALGORITHMS,
              OpenSslCertificateCompressionConfig.newBuilder().build());
        }
        engines = enginesOf(builder.build(), spec);
      }
      List<String> perEngine = engine == TlsEngine.JDK ? groups : List.of();
      TlsContext made =
          new TlsContext(
              engines, client, perEngine, rules(spec, client, material), material.expiry());
      ReferenceCountUtil.release(made.tune(engines.make(ByteBufAllocator.DEFAULT, null, -1)));
      return made;
    } catch (SSLException | GeneralSecurityException | IllegalArgumentException e) {
      throw new TlsMaterialException("TLS cannot be set up: " + e.getMessage(), e);
    }
  }

  private static Engines enginesOf(SslContext context, TlsOptions spec) {
    if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
      sessions.setSessionCacheEnabled(!spec.asksForCertificate());
    }
    return context.isClient()
        ? context::newEngine
        : (allocator, host, port) -> context.newEngine(allocator);
  }

  /** When the certificate that this side shows expires; empty if it shows none. */
  public Optional<Instant> expiry() {
    return expiry;
  }

  private static ClientAuth clientAuth(TlsOptions spec) {
    if (spec.verify() || spec.verifyAndMap()) {
      return ClientAuth.REQUIRE;
    }
    return spec.verifyOptional() ? ClientAuth.OPTIONAL : ClientAuth.NONE;
  }

  private static ClientTrust clientTrust(TlsMaterial material, TlsEngine engine)
      throws TlsMaterialException {
    // Whom the platform trusts takes long to read, and matters only where clients are asked.
    TlsOptions spec = material.spec();
    return ClientTrust.of(
        spec.asksForCertificate() && !spec.trustsNoClient() ? material.named(false) : NOBODY,
        engine);
  }

  private static SslContextBuilder forNativeServer(TlsMaterial material)
      throws TlsMaterialException {
    KeyManagerFactory keys = new KeyManagerFactoryWrapper(new CertificateChoice(material));
    // Without a cache BoringSSL parses and checks the key for each handshake.
    return SslContextBuilder.forServer(new OpenSslCachingX509KeyManagerFactory(keys))
        .enableOcsp(material.hasStaples())
        .trustManager(clientTrust(material, TlsEngine.NATIVE))
        .clientAuth(clientAuth(material.spec()));
  }

  private static SslContextBuilder forClient(TlsMaterial material) throws TlsMaterialException {
    SslContextBuilder builder = SslContextBuilder.forClient();
    if (!material.identities().isEmpty()) {
      builder.keyManager(new CertificateChoice(material));
    }
    if (material.spec().insecure()) {
      return builder
          .trustManager(InsecureTrustManagerFactory.INSTANCE)
          .endpointIdentificationAlgorithm(null);
    }
    X509Certificate[] authorities = material.named(true);
    return authorities == null ? builder : builder.trustManager(authorities);
  }

  private static PeerRules rules(TlsOptions spec, boolean client, TlsMaterial material)
      throws TlsMaterialException {
    if (!spec.ocspPeer().verify()) {
      return new PeerRules(spec.pinnedCerts(), spec.ocspPeer(), List.of());
    }
    if (!client && !spec.verify() && !spec.verifyAndMap()) {
      throw new TlsMaterialException(
          "OCSP peer verification for client connections requires TLS verify (mTLS) to be enabled");
    }
    return new PeerRules(spec.pinnedCerts(), spec.ocspPeer(), material.trusted(client));
  }

  private static List<String> protocols(TlsOptions spec) throws TlsMaterialException {
    return switch (spec.minVersion()) {
      case "1.2" -> List.of("TLSv1.3", "TLSv1.2");
      case "1.3" -> List.of("TLSv1.3");
      default ->
          throw new TlsMaterialException(
              "TLS version "
                  + spec.minVersion()
                  + " is not supported: set min_version to 1.2 or 1.3");
    };
  }

  /** The list governs TLS 1.2; the suites of 1.3 are always on, unless the list names some. */
  private static List<String> suites(TlsOptions spec, TlsEngine engine)
      throws TlsMaterialException {
    List<String> suites = new ArrayList<>(spec.cipherSuites());
    if (suites.stream().noneMatch(SUITES_1_3::contains)) {
      suites.addAll(0, SUITES_1_3);
    }
    try {
      Set<String> supported =
          Set.of(SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites());
      for (String suite : suites) {
        if (!engine.has(suite, supported)) {
          throw new TlsMaterialException(
              "cipher suite " + suite + " is unknown to this Java: take it out of cipher_suites");
        }
      }
    } catch (NoSuchAlgorithmException e) {
      throw new TlsMaterialException("this Java has no TLS", e);
    }
    return suites;
  }

  boolean isClient() {
    return client;
  }

  PeerRules peers() {
    return peers;
  }

  /** Whether a peer may have to wait after its handshake until others are asked about it. */
  public boolean asksOthers() {
    return peers.revocation().verify();
  }

  private SSLEngine tune(SSLEngine engine) {
    if (!groups.isEmpty()) {
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setNamedGroups(groups.toArray(String[]::new));
      engine.setSSLParameters(parameters);
    }
    return engine;
  }

  public SslHandler newHandler(
      ByteBufAllocator allocator, Executor executor, String host, int port) {
    SSLEngine engine = engines.make(allocator, host, port);
    if (client && host != null && SINGLE_LABEL.matcher(host).matches()) {
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setServerNames(List.of(new SNIHostName(host.getBytes(US_ASCII))));
      engine.setSSLParameters(parameters);
    }
    return new SslHandler(tune(engine), false, executor);
  }

  /** What a finished handshake agreed on. */
  public static TlsInfo info(SSLSession session) {
    List<X509Certificate> chain = new ArrayList<>();
    try {
      for (Certificate certificate : session.getPeerCertificates()) {
        chain.add((X509Certificate) certificate);
      }
    } catch (SSLPeerUnverifiedException none) {
      chain.clear();
    }
    List<X509Certificate> verified = ClientTrust.verified(session);
    return new TlsInfo(
        session.getProtocol(),
        session.getCipherSuite(),
        chain,
        verified.isEmpty() ? List.of() : List.of(verified));
  }
}
