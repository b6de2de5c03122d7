package io.natrium.tools.migrate.client;

import io.natrium.spi.config.HostAuthorities;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Secures the sockets of one side. Owner: the thread that connects. */
final class Tls {
  private static final Pattern KEY =
      Pattern.compile("BEGIN (RSA |EC |)PRIVATE KEY-----([\\w+/=\\s]+)-----END");
  private static final Pattern CERTIFICATE =
      Pattern.compile("BEGIN CERTIFICATE-----([\\w+/=\\s]+)-----END");

  private final Settings settings;
  private @Nullable SSLContext context;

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
    if (context == null) {
      context = context();
    }
    SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(plain, server.certified(), server.port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private SSLContext context() throws IOException {
    try {

      KeyStore own = emptyStore();
      if (hasIdentity()) {
        List<Certificate> chain = certificates(Setting.TLSCERT);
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
          "%s, %s or %s is damaged, or the key is not the certificate's"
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

  private List<Certificate> certificates(Setting setting) throws GeneralSecurityException {
    List<Certificate> all = new ArrayList<>();
    Matcher found = CERTIFICATE.matcher(settings.has(setting) ? settings.file(setting) : "");
    while (found.find()) {
      byte[] der = Base64.getMimeDecoder().decode(found.group(1));
      all.add(
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(der)));
    }
    if (all.isEmpty()) {
      throw settings.invalid(setting, "it must name a certificate in PEM form");
    }
    return all;
  }

  private PrivateKey key(PublicKey certified) throws GeneralSecurityException {
    Matcher found = KEY.matcher(settings.has(Setting.TLSKEY) ? settings.file(Setting.TLSKEY) : "");
    if (!found.find()) {
      throw settings.invalid(Setting.TLSKEY, "it must name an unencrypted key in PEM form");
    }
    byte[] der = Base64.getMimeDecoder().decode(found.group(2));
    return KeyFactory.getInstance(certified.getAlgorithm())
        .generatePrivate(
            new PKCS8EncodedKeySpec(
                found.group(1).isEmpty() ? der : pkcs8(der, certified.getEncoded())));
  }

  /** Java reads only PKCS #8, which is an older key behind the algorithm of its public key. */
  private static byte[] pkcs8(byte[] key, byte[] publicKey) {
    int algorithm = 2 + (publicKey[1] < 0 ? publicKey[1] & 0x7f : 0);
    ByteArrayOutputStream fields = new ByteArrayOutputStream();
    fields.writeBytes(element(0x02, new byte[1]));
    fields.write(publicKey, algorithm, 2 + publicKey[algorithm + 1]);
    fields.writeBytes(element(0x04, key));
    return element(0x30, fields.toByteArray());
  }

  private static byte[] element(int tag, byte[] content) {
    ByteArrayOutputStream der = new ByteArrayOutputStream();
    der.write(tag);
    if (content.length > 0xff) {
      der.write(0x82);
      der.write(content.length >> 8);
    } else if (content.length > 0x7f) {
      der.write(0x81);
    }
    der.write(content.length);
    der.writeBytes(content);
    return der.toByteArray();
  }
}
