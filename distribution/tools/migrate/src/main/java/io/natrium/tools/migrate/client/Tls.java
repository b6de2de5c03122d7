package io.natrium.tools.migrate.client;

import io.natrium.spi.config.HostAuthorities;
import io.natrium.spi.config.Pem;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Secures the sockets of one side. Owner: the thread that connects. */
final class Tls {

  private final Settings settings;

  Tls(Settings settings) {
    this.settings = settings;
  }

  boolean isFirst() {
    return Boolean.parseBoolean(settings.get(Setting.TLSFIRST));
  }

  boolean isRequired() {
    return settings.has(Setting.TLSCA) || hasIdentity();
  }

  String flag(Setting setting) {
    return settings.flag(setting);
  }

  boolean hasIdentity() {
    return settings.has(Setting.TLSCERT) || settings.has(Setting.TLSKEY);
  }

  Socket secure(Socket plain, ServerUrl server) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            context()
                .getSocketFactory()
                .createSocket(plain, server.certified(), server.port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  /** Reads the files for each connection, since they may have been renewed. */
  private SSLContext context() throws IOException {
    try {

      KeyStore own = emptyStore();
      if (hasIdentity()) {
        List<X509Certificate> chain = certificates(Setting.TLSCERT);
        own.setKeyEntry(
            "client",
            key(chain.get(0).getPublicKey()),
            new char[0],
            chain.toArray(Certificate[]::new));
      }
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(own, new char[0]);
      SSLContext created = SSLContext.getInstance("TLS");
      created.init(keys.getKeyManagers(), trust(), null);
      return created;
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new MigrationException(
          "%s, %s or %s cannot be used"
              .formatted(flag(Setting.TLSCA), flag(Setting.TLSCERT), flag(Setting.TLSKEY)),
          e);
    }
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }

  private TrustManager[] trust() throws GeneralSecurityException, IOException {
    if (!settings.has(Setting.TLSCA)) {
      return HostAuthorities.ofSystem(System.getenv())
          .trustManagers(
              text -> System.getLogger(Tls.class.getName()).log(System.Logger.Level.WARNING, text));
    }
    KeyStore store = emptyStore();
    for (Certificate each : certificates(Setting.TLSCA)) {
      store.setCertificateEntry("ca" + store.size(), each);
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    return trust.getTrustManagers();
  }

  private List<X509Certificate> certificates(Setting setting) {
    try {
      return Pem.certificates(text(setting));
    } catch (GeneralSecurityException e) {
      throw settings.invalid(setting, "it " + e.getMessage());
    }
  }

  private PrivateKey key(PublicKey certified) {
    try {
      return Pem.privateKey(text(Setting.TLSKEY), certified);
    } catch (GeneralSecurityException e) {
      throw settings.invalid(Setting.TLSKEY, "it " + e.getMessage());
    }
  }

  private String text(Setting setting) {
    if (!settings.has(setting)) {
      throw settings.invalid(setting, "it must name a file in PEM form");
    }
    return settings.file(setting);
  }
}
