package io.natrium.spi.config;

import io.natrium.spi.Stable;
import io.natrium.spi.compat.Spi01;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * A {@code tls {}} block: file names and switches; nothing is loaded. Immutable.
 *
 * <p>Shared by every part of the server that has such a block, so that all read the same keys.
 *
 * @param certificates the server's certificates, tried in order
 * @param caFile the PEM file of trusted authorities; empty for the platform's
 * @param verify true demands and verifies a certificate of the peer
 * @param verifyAndMap true also takes the user from it
 * @param checkKnownUrls true also demands that it names a configured URL (routes, gateways)
 * @param insecure true does not verify the server's certificate when dialling
 * @param cipherSuites the allowed suites in order of preference; empty for the defaults
 * @param curvePreferences the key exchange groups in order of preference; empty for the defaults
 * @param minVersion the lowest protocol version, 1.2 or 1.3
 * @param timeout how long a handshake may take
 * @param handshakeFirst true starts TLS before INFO
 * @param handshakeFirstFallback how long to wait for it before INFO is sent after all; zero for
 *     never
 * @param pinnedCerts the accepted peer keys as lower-case hex SHA-256 of their
 *     SubjectPublicKeyInfo; empty for all
 * @param connectionRateLimit the most new TLS connections in a second; 0 for no limit
 * @param ocspPeer revocation checks of peers
 * @param verifyOptional true asks for a certificate of the peer, and verifies it if there is one
 */
@Stable
public record TlsOptions(
    List<CertificatePair> certificates,
    String caFile,
    boolean verify,
    boolean verifyAndMap,
    boolean checkKnownUrls,
    boolean insecure,
    List<String> cipherSuites,
    List<String> curvePreferences,
    String minVersion,
    Duration timeout,
    boolean handshakeFirst,
    Duration handshakeFirstFallback,
    Set<String> pinnedCerts,
    long connectionRateLimit,
    OcspPeerOptions ocspPeer,
    boolean verifyOptional) {

  /** Checks and copies. */
  public TlsOptions {
    certificates = Spi01.certificates(certificates);
    Objects.requireNonNull(caFile, "caFile");
    cipherSuites = List.copyOf(cipherSuites);
    curvePreferences = List.copyOf(curvePreferences);
    Objects.requireNonNull(minVersion, "minVersion");
    Objects.requireNonNull(timeout, "timeout");
    Objects.requireNonNull(handshakeFirstFallback, "handshakeFirstFallback");
    pinnedCerts = Set.copyOf(pinnedCerts);
    Objects.requireNonNull(ocspPeer, "ocspPeer");
  }

  /**
   * Reads a {@code tls {}} block with nats-server's checks and texts.
   *
   * @param block the entry that holds the block
   * @param problems where errors go
   * @param forClients true for blocks that serve clients, where {@code
   *     verify_cert_and_check_known_urls} is refused
   * @return the options; not to be used after an error
   */
  public static TlsOptions read(ConfigMap.Entry block, Problems problems, boolean forClients) {
    return new TlsReader(problems, forClients).read(block);
  }

  /** True if the peer is asked for a certificate, which it may or may not have to show. */
  public boolean asksForCertificate() {
    return verify || verifyAndMap || verifyOptional;
  }

  /** The same for connections in which both sides show a certificate. */
  public TlsOptions mutual() {
    return new TlsOptions(
        certificates,
        caFile,
        true,
        verifyAndMap,
        checkKnownUrls,
        insecure,
        cipherSuites,
        curvePreferences,
        minVersion,
        timeout,
        handshakeFirst,
        handshakeFirstFallback,
        pinnedCerts,
        connectionRateLimit,
        ocspPeer,
        false);
  }

  /** The same for a listener whose clients show no certificates. */
  public TlsOptions withoutClientCertificates() {
    return new TlsOptions(
        certificates,
        caFile,
        false,
        false,
        false,
        insecure,
        cipherSuites,
        curvePreferences,
        minVersion,
        timeout,
        handshakeFirst,
        handshakeFirstFallback,
        Set.of(),
        connectionRateLimit,
        OcspPeerOptions.NONE,
        false);
  }

  /**
   * @deprecated SPI 0.1; use the canonical constructor.
   */
  @Deprecated
  public TlsOptions(
      List<CertificatePair> certificates,
      String caFile,
      boolean verify,
      boolean verifyAndMap,
      boolean checkKnownUrls,
      boolean insecure,
      List<String> cipherSuites,
      List<String> curvePreferences,
      String minVersion,
      Duration timeout,
      boolean handshakeFirst,
      Duration handshakeFirstFallback,
      Set<String> pinnedCerts,
      long connectionRateLimit,
      OcspPeerOptions ocspPeer) {
    this(
        certificates,
        caFile,
        verify,
        verifyAndMap,
        checkKnownUrls,
        insecure,
        cipherSuites,
        curvePreferences,
        minVersion,
        timeout,
        handshakeFirst,
        handshakeFirstFallback,
        pinnedCerts,
        connectionRateLimit,
        ocspPeer,
        false);
  }

  /**
   * @deprecated SPI 0.1; use {@link #read} or the constructor.
   */
  @Deprecated
  public static TlsOptions defaults() {
    return Spi01.defaultTls();
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public TlsOptions withCertificates(List<CertificatePair> certificates) {
    return Spi01.with(this, "certificates", certificates);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public TlsOptions withCaFile(String caFile) {
    return Spi01.with(this, "caFile", caFile);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public TlsOptions withVerify(boolean verify) {
    return Spi01.with(this, "verify", verify);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public TlsOptions withVerifyAndMap(boolean verifyAndMap) {
    return Spi01.with(this, "verifyAndMap", verifyAndMap);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public TlsOptions withCheckKnownUrls(boolean checkKnownUrls) {
    return Spi01.with(this, "checkKnownUrls", checkKnownUrls);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public TlsOptions withInsecure(boolean insecure) {
    return Spi01.with(this, "insecure", insecure);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public TlsOptions withCipherSuites(List<String> cipherSuites) {
    return Spi01.with(this, "cipherSuites", cipherSuites);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public TlsOptions withCurvePreferences(List<String> curvePreferences) {
    return Spi01.with(this, "curvePreferences", curvePreferences);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public TlsOptions withMinVersion(String minVersion) {
    return Spi01.with(this, "minVersion", minVersion);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public TlsOptions withTimeout(Duration timeout) {
    return Spi01.with(this, "timeout", timeout);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public TlsOptions withHandshakeFirst(boolean handshakeFirst) {
    return Spi01.with(this, "handshakeFirst", handshakeFirst);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public TlsOptions withHandshakeFirstFallback(Duration handshakeFirstFallback) {
    return Spi01.with(this, "handshakeFirstFallback", handshakeFirstFallback);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public TlsOptions withPinnedCerts(Set<String> pinnedCerts) {
    return Spi01.with(this, "pinnedCerts", pinnedCerts);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public TlsOptions withConnectionRateLimit(long connectionRateLimit) {
    return Spi01.with(this, "connectionRateLimit", connectionRateLimit);
  }

  /**
   * @deprecated SPI 0.1; use the constructor.
   */
  @Deprecated
  public TlsOptions withOcspPeer(OcspPeerOptions ocspPeer) {
    return Spi01.with(this, "ocspPeer", ocspPeer);
  }
}
