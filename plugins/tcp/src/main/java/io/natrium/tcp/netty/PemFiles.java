package io.natrium.tcp.netty;

import io.natrium.spi.config.CertificatePair;
import io.natrium.spi.config.Pem;
import io.natrium.spi.config.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Set;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads certificates and private keys from PEM files. Thread: any that may block. */
final class PemFiles {

  private static final Logger LOG = LoggerFactory.getLogger(PemFiles.class);
  private static final long MAX_SIZE = 4 * 1024 * 1024;
  private static final Set<String> ALGORITHMS = Set.of("RSA", "EC", "EdDSA", "Ed25519");

  /** A certificate chain, leaf first, with the key of the leaf. */
  record Identity(X509Certificate[] chain, PrivateKey key) {}

  private PemFiles() {}

  static Identity identity(CertificatePair files) throws TlsMaterialException {
    X509Certificate[] chain = certificates(files.certFile());
    PublicKey certified = chain[0].getPublicKey();
    if (!ALGORITHMS.contains(certified.getAlgorithm())) {
      throw new TlsMaterialException(
          files.certFile() + " certifies a key that is neither RSA, EC nor Ed25519");
    }
    try {
      return new Identity(chain, Pem.privateKey(read(files.keyFile()), certified));
    } catch (GeneralSecurityException e) {
      String other = e instanceof InvalidKeyException ? " in " + files.certFile() : "";
      throw new TlsMaterialException(files.keyFile() + " " + e.getMessage() + other, e);
    }
  }

  static X509Certificate[] certificates(String file) throws TlsMaterialException {
    try {
      return Pem.certificates(read(file)).toArray(X509Certificate[]::new);
    } catch (GeneralSecurityException e) {
      throw new TlsMaterialException(file + " " + e.getMessage(), e);
    }
  }

  /** Whom Java trusts where no file names authorities. */
  static X509Certificate[] authoritiesOfPlatform() throws TlsMaterialException {
    try {
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init((KeyStore) null);
      for (TrustManager manager : factory.getTrustManagers()) {
        if (manager instanceof X509TrustManager trust) {
          return trust.getAcceptedIssuers();
        }
      }
      return new X509Certificate[0];
    } catch (GeneralSecurityException e) {
      throw new TlsMaterialException("the authorities of Java cannot be read: " + e, e);
    }
  }

  private static String read(String file) throws TlsMaterialException {
    try {
      Path path = Path.of(file);
      if (Files.size(path) > MAX_SIZE) {
        throw new TlsMaterialException(file + " is too large for a PEM file");
      }
      return TextFile.readKeys(path, LOG::warn);
    } catch (TlsMaterialException e) {
      throw e;
    } catch (NoSuchFileException e) {
      throw new TlsMaterialException(file + " does not exist", e);
    } catch (IOException e) {
      throw new TlsMaterialException(file + " cannot be read: " + e.getMessage(), e);
    }
  }
}
