package io.natrium.spi.config;

import io.natrium.spi.Stable;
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
 * @param caFile the PEM file of trusted authorities; if empty, a listener {@linkplain
 *     #trustsNoClient() trusts nobody}, and outgoing connections the platform's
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
    certificates = List.copyOf(certificates);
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

  /**
   * True if a listener asks for certificates and accepts none, because it has no {@code ca_file}.
   * The platform's CAs sell certificates to anybody, so they count only beside pinned keys or known
   * URLs. Since SPI 1.5.
   */
  public boolean trustsNoClient() {
    return asksForCertificate() && caFile.isEmpty() && !checkKnownUrls && pinnedCerts.isEmpty();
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
}
