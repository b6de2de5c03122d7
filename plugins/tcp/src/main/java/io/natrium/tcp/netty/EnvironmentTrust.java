package io.natrium.tcp.netty;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The authorities of {@code SSL_CERT_FILE} and {@code SSL_CERT_DIR}, which count where no {@code
 * ca_file} is set. Thread: any that may block.
 */
final class EnvironmentTrust {

  private static final Logger LOG = LoggerFactory.getLogger(EnvironmentTrust.class);

  private EnvironmentTrust() {}

  /** These authorities and those of Java; empty if the variables name none. */
  static Optional<X509Certificate[]> authorities(Map<String, String> environment)
      throws TlsMaterialException {
    Set<X509Certificate> found = new LinkedHashSet<>();
    String file = environment.getOrDefault("SSL_CERT_FILE", "");
    if (!file.isEmpty()) {
      try {
        found.addAll(List.of(PemFiles.certificates(file)));
      } catch (TlsMaterialException | InvalidPathException unusable) {
        LOG.warn("SSL_CERT_FILE is ignored: {}", unusable.getMessage());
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
    found.addAll(List.of(PemFiles.authoritiesOfPlatform()));
    return Optional.of(found.toArray(X509Certificate[]::new));
  }

  private static void addDirectory(String directory, Set<X509Certificate> found) {
    try (Stream<Path> files = Files.list(Path.of(directory))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        try {
          found.addAll(List.of(PemFiles.certificates(file.toString())));
        } catch (TlsMaterialException otherFile) {
          LOG.debug("SSL_CERT_DIR: {}", otherFile.getMessage());
        }
      }
    } catch (IOException | InvalidPathException unreadable) {
      LOG.warn("{} of SSL_CERT_DIR is ignored: {}", directory, unreadable.toString());
    }
  }
}
