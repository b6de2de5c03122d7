package io.natrium.shared.http;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.HostAuthorities;
import io.natrium.spi.config.TextFile;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The CA certificates that a client trusts. Immutable; the factory methods read files. */
public record Authorities(List<X509Certificate> certificates) {
  private static final Logger LOG = LoggerFactory.getLogger(Authorities.class);

  /** Reads a {@code ca_file}; empty if its name is empty. */
  public static Optional<Authorities> ofFile(String caFile, Consumer<String> warnings)
      throws IOException {
    if (caFile.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new Authorities(
              TextFile.readCertificates(Path.of(caFile), warnings).stream()
                  .map(X509Certificate.class::cast)
                  .toList()));
    } catch (CertificateException | InvalidPathException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Reads the file that a key names, and reports it if it has no certificates. */
  public static Optional<Authorities> read(ConfigFields fields, String key) {
    try {
      Optional<Authorities> read =
          ofFile(
              fields.text(key).orElse(""),
              warning -> fields.problems().advice(fields.positionOf(key), warning));
      if (read.isPresent() && read.get().certificates.isEmpty()) {
        fields.error(key, key + " holds no certificate");
      }
      return read;
    } catch (IOException e) {
      fields.error(key, key + " cannot be read: " + e);
      return Optional.empty();
    }
  }

  /**
   * Those of {@code SSL_CERT_FILE} and {@code SSL_CERT_DIR} together with Java's; empty if the
   * variables name none.
   */
  public static Optional<Authorities> ofEnvironment(Map<String, String> environment)
      throws GeneralSecurityException {
    return of(HostAuthorities.ofVariables(environment));
  }

  /** The same with the system's CAs, which outgoing connections trust. */
  public static Optional<Authorities> ofSystem(Map<String, String> environment)
      throws GeneralSecurityException {
    return of(HostAuthorities.ofSystem(environment));
  }

  private static Optional<Authorities> of(HostAuthorities host) throws GeneralSecurityException {
    List<X509Certificate> found = host.read(LOG::warn);
    return found.isEmpty() ? Optional.empty() : Optional.of(new Authorities(found));
  }

  TrustManager[] trustManagers() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (X509Certificate each : certificates) {
      store.setCertificateEntry("ca" + store.size(), each);
    }

    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }
}
