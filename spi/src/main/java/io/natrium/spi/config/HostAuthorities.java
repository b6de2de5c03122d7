package io.natrium.spi.config;

import io.natrium.spi.Stable;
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
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The CAs that this host trusts beyond Java's trust store, for TLS without a {@code ca_file}.
 * Immutable.
 *
 * <p>Each read looks at the files again. One that is unreadable or damaged is skipped and fails no
 * read. The places where a system keeps its CAs may grow with a release. Stable since SPI 1.3.
 */
@Stable
public final class HostAuthorities {
  /** Where Go looks on Linux and the BSDs. The first file counts, and all directories do. */
  private static final List<String> BUNDLES =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem",
          "/etc/pki/tls/cacert.pem",
          "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
          "/etc/ssl/cert.pem",
          "/usr/local/etc/ssl/cert.pem",
          "/etc/openssl/certs/ca-certificates.crt");

  private static final List<String> DIRECTORIES = List.of("/etc/ssl/certs", "/etc/pki/tls/certs");
  private static final Pattern PEM_BLOCK =
      Pattern.compile("-----BEGIN CERTIFICATE-----([^-]+)-----END");
  private static final System.Logger LOG = System.getLogger(HostAuthorities.class.getName());

  private final String file;
  private final List<String> directories;
  private final boolean withWindowsRoots;

  private HostAuthorities(String file, List<String> directories, boolean withWindowsRoots) {
    this.file = file;
    this.directories = directories;
    this.withWindowsRoots = withWindowsRoots;
  }

  /** Those of {@code SSL_CERT_FILE} and {@code SSL_CERT_DIR} alone. */
  public static HostAuthorities ofVariables(Map<String, String> environment) {
    return new HostAuthorities(
        environment.getOrDefault("SSL_CERT_FILE", ""),
        Stream.of(environment.getOrDefault("SSL_CERT_DIR", "").split(File.pathSeparator, -1))
            .filter(name -> !name.isEmpty())
            .toList(),
        false);
  }

  /**
   * Those for outgoing connections. The system's file and directories stand in for the variable
   * that is not set, unless the JVM was given a trust store. Blocks.
   */
  public static HostAuthorities ofSystem(Map<String, String> environment) {
    HostAuthorities named = ofVariables(environment);
    if (System.getProperty("javax.net.ssl.trustStore") != null
        || Files.exists(Path.of(System.getProperty("java.home"), "lib/security/jssecacerts"))) {
      return named;
    }
    // On Windows any user may create \etc.
    return File.separatorChar == '/'
        ? named.orElse(BUNDLES, DIRECTORIES)
        : new HostAuthorities(named.file, named.directories, true);
  }

  HostAuthorities orElse(List<String> bundles, List<String> folders) {
    return new HostAuthorities(
        file.isEmpty() ? readable(bundles).findFirst().orElse("") : file,
        directories.isEmpty() ? readable(folders).toList() : directories,
        withWindowsRoots);
  }

  private static Stream<String> readable(List<String> names) {
    return names.stream().filter(name -> Files.isReadable(Path.of(name)));
  }

  /** Reads them together with Java's; empty if only Java's apply. Blocks. */
  public List<X509Certificate> read(Consumer<String> warnings) throws GeneralSecurityException {
    Set<X509Certificate> found = new LinkedHashSet<>();
    Set<Path> seen = new HashSet<>();
    if (!file.isEmpty()) {
      addFile(file, seen, found, warnings);
    }
    for (String directory : directories) {
      try (Stream<Path> files = Files.list(Path.of(directory))) {
        for (Path each : files.filter(Files::isRegularFile).toList()) {
          addFile(each.toString(), seen, found, HostAuthorities::debug);
        }
      } catch (IOException | InvalidPathException unreadable) {
        warnings.accept("The CA directory " + directory + " is ignored: " + unreadable);
      }
    }
    if (withWindowsRoots) {
      try {
        KeyStore roots = KeyStore.getInstance("Windows-ROOT");
        roots.load(null, null);
        found.addAll(issuers(roots));
      } catch (IOException | GeneralSecurityException unreadable) {
        warnings.accept("The CAs of Windows are ignored: " + unreadable);
      }
    }
    if (!found.isEmpty()) {
      found.addAll(issuers(null));
    }
    return List.copyOf(found);
  }

  /** Trust managers for them and Java's. Blocks. */
  public TrustManager[] trustManagers(Consumer<String> warnings)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (X509Certificate each : read(warnings)) {
      store.setCertificateEntry("ca" + store.size(), each);
    }
    return managersOf(store.size() == 0 ? null : store);
  }

  /** Skips keys, CRLs, comments and damaged certificates, as Go does in these files. */
  private static void addFile(
      String name, Set<Path> seen, Set<X509Certificate> found, Consumer<String> warnings)
      throws CertificateException {
    List<MatchResult> blocks;
    try {
      Path path = Path.of(name);
      if (Files.isRegularFile(path) && !seen.add(path.toRealPath())) {
        return; // a system has several links to each
      }
      blocks =
          PEM_BLOCK.matcher(TextFile.readKeys(path, HostAuthorities::debug)).results().toList();
    } catch (IOException | InvalidPathException unreadable) {
      warnings.accept("The CA file " + name + " is ignored: " + unreadable);
      return;
    }
    if (blocks.isEmpty()) {
      warnings.accept("The CA file " + name + " holds no certificate in PEM form");
    }
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    for (MatchResult block : blocks) {
      try {
        byte[] der = Base64.getMimeDecoder().decode(block.group(1));
        found.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(der)));
      } catch (CertificateException | IllegalArgumentException damaged) {
        warnings.accept("A damaged certificate in " + name + " is ignored: " + damaged);
      }
    }
  }

  private static void debug(String text) {
    LOG.log(System.Logger.Level.DEBUG, text);
  }

  private static List<X509Certificate> issuers(KeyStore store) throws GeneralSecurityException {
    return Stream.of(managersOf(store))
        .filter(X509TrustManager.class::isInstance)
        .flatMap(manager -> Stream.of(((X509TrustManager) manager).getAcceptedIssuers()))
        .toList();
  }

  /** Null stands for Java's trust store. */
  private static TrustManager[] managersOf(KeyStore store) throws GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }
}
