package io.natrium.auth.jwt;

import io.natrium.shared.http.Authorities;
import io.natrium.shared.http.ClientTls;
import io.natrium.spi.config.CertificatePair;
import io.natrium.spi.config.Pem;
import io.natrium.spi.config.TextFile;
import io.natrium.spi.config.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How connections to the resolver's web server are encrypted. Thread: any that may read files. */
final class ResolverTls {

  private static final Logger LOG = LoggerFactory.getLogger(ResolverTls.class);
  private static final char[] NO_PASSWORD = {};

  private ResolverTls() {}

  /** Reads the certificates of {@code resolver_tls}. */
  static ClientTls of(ResolverOptions.Url resolver) throws IOException {
    if (resolver.tls().isEmpty()) {
      return ClientTls.trusting(resolver.authorities());
    }
    TlsOptions options = resolver.tls().get();
    try {
      // With insecure, the tokens still need the signature of an operator.
      Optional<Authorities> authorities =
          options.insecure() ? Optional.empty() : Authorities.ofFile(options.caFile(), LOG::warn);
      return new ClientTls(
          authorities.or(resolver::authorities), keys(options), options.insecure(), false);
    } catch (GeneralSecurityException | IllegalArgumentException unusable) {
      throw new IOException("resolver_tls cannot be used: " + unusable.getMessage(), unusable);
    }
  }

  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, NO_PASSWORD);
    return store;
  }

  private static List<KeyManager> keys(TlsOptions options)
      throws IOException, GeneralSecurityException {
    if (options.certificates().isEmpty()) {
      return List.of();
    }
    KeyStore store = emptyStore();
    for (CertificatePair pair : options.certificates()) {
      Certificate[] chain =
          TextFile.readCertificates(Path.of(pair.certFile()), LOG::warn)
              .toArray(Certificate[]::new);
      if (chain.length == 0) {
        throw new GeneralSecurityException(pair.certFile() + " holds no certificate");
      }
      store.setKeyEntry("key" + store.size(), key(pair.keyFile(), chain[0]), NO_PASSWORD, chain);
    }
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, NO_PASSWORD);
    return List.of(factory.getKeyManagers());
  }

  private static PrivateKey key(String file, Certificate certificate)
      throws IOException, GeneralSecurityException {
    try {
      return Pem.privateKey(
          TextFile.readKeys(Path.of(file), LOG::warn), certificate.getPublicKey());
    } catch (GeneralSecurityException e) {
      throw new GeneralSecurityException(file + " " + e.getMessage(), e);
    }
  }
}
