package io.natrium.shared.http;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.TextFile;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The CA certificates that a client trusts. Immutable; the factory methods read files. */
public record Authorities(List<X509Certificate> certificates) {
  private static final Logger LOG = LoggerFactory.getLogger(Authorities.class);
  private static final Pattern PEM_BLOCK =
      Pattern.compile("-----BEGIN CERTIFICATE-----([^-]+)-----END");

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
    Set<X509Certificate> found = new LinkedHashSet<>();
    String file = environment.getOrDefault("SSL_CERT_FILE", "");
    if (!file.isEmpty()) {
      try {
        found.addAll(pemBlocks(Path.of(file)));
      } catch (IOException | InvalidPathException unusable) {
        LOG.warn("SSL_CERT_FILE is ignored: {}", unusable.toString());
      }
    }
    for (String directory :
        environment.getOrDefault("SSL_CERT_DIR", "").split(File.pathSeparator, -1)) {
      if (!directory.isEmpty()) {
        addDirectory(directory, found);
      }
    }
    if (found.isEmpty()) {
      return Optional.empty();
    }
    for (TrustManager manager : trustManagers(null)) {
      if (manager instanceof X509TrustManager platform) {
        found.addAll(List.of(platform.getAcceptedIssuers()));
      }
    }
    return Optional.of(new Authorities(List.copyOf(found)));
  }

  private static void addDirectory(String directory, Set<X509Certificate> found) {
    try (Stream<Path> files = Files.list(Path.of(directory))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        try {
          found.addAll(pemBlocks(file));
        } catch (IOException otherFile) {
          LOG.debug("SSL_CERT_DIR: {}", otherFile.getMessage());
        }
      }
    } catch (IOException | InvalidPathException unreadable) {
      LOG.warn("{} of SSL_CERT_DIR is ignored: {}", directory, unreadable.toString());
    }
  }

  /** Skips keys, CRLs and comments, as OpenSSL does in these files. */
  private static List<X509Certificate> pemBlocks(Path file) throws IOException {
    List<X509Certificate> found = new ArrayList<>();
    Matcher block = PEM_BLOCK.matcher(TextFile.readKeys(file, LOG::debug));
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      while (block.find()) {
        byte[] der = Base64.getMimeDecoder().decode(block.group(1));
        found.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(der)));
      }
    } catch (CertificateException | IllegalArgumentException e) {
      throw new IOException(file + " holds a damaged certificate: " + e.getMessage(), e);
    }
    if (found.isEmpty()) {
      throw new IOException(file + " holds no certificate in PEM form");
    }
    return found;
  }

  TrustManager[] trustManagers() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (X509Certificate each : certificates) {
      store.setCertificateEntry("ca" + store.size(), each);
    }
    return trustManagers(store);
  }

  private static TrustManager[] trustManagers(@Nullable KeyStore store)
      throws GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }
}
