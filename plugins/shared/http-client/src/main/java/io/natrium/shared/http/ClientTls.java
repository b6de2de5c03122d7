package io.natrium.shared.http;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * How a client sets up TLS. Immutable.
 *
 * @param authorities those of a {@code ca_file}; empty for those of Java and the host
 * @param keys client certificates
 * @param insecure whether any server certificate is accepted
 * @param abortableWrites whether an abort ends a blocked upload, at the price that every connection
 *     closes with a reset
 */
public record ClientTls(
    Optional<Authorities> authorities,
    List<KeyManager> keys,
    boolean insecure,
    boolean abortableWrites) {
  private static final String KEY_STORE = "javax.net.ssl.keyStore";

  /** Verifies servers, and has no client certificate of its own. */
  public static ClientTls trusting(Optional<Authorities> authorities) {
    return new ClientTls(authorities, List.of(), false, false);
  }

  /** The same settings for large uploads. */
  public ClientTls withAbortableWrites() {
    return new ClientTls(authorities, keys, insecure, true);
  }

  /** The factories to try in turn until one trusts the server. Reads files. */
  List<SSLSocketFactory> socketFactories(Map<String, String> environment) throws IOException {
    try {
      boolean isConfigured = insecure || authorities.isPresent() || !keys.isEmpty();
      List<SSLSocketFactory> factories =
          isConfigured ? List.of(configured(environment)) : defaults(environment);
      return abortableWrites
          ? factories.stream().<SSLSocketFactory>map(AbortableSockets::new).toList()
          : factories;
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS cannot be set up: " + e.getMessage(), e);
    }
  }

  private SSLSocketFactory configured(Map<String, String> environment)
      throws IOException, GeneralSecurityException {
    if (insecure) {
      return factory(keys, new TrustManager[] {new AnyServer()});
    }
    Optional<Authorities> trusted =
        authorities.isPresent() ? authorities : Authorities.ofSystem(environment);
    return factory(keys, trusted.isPresent() ? trusted.get().trustManagers() : null);
  }

  private static List<SSLSocketFactory> defaults(Map<String, String> environment)
      throws IOException, GeneralSecurityException {
    SSLSocketFactory jvm = HttpsURLConnection.getDefaultSSLSocketFactory();
    boolean isReplaced = !SSLContext.getDefault().getProtocol().equals("Default");
    Optional<Authorities> named = Authorities.ofEnvironment(environment);
    Optional<Authorities> trusted = isReplaced ? named : Authorities.ofSystem(environment);
    if (trusted.isEmpty()) {
      return List.of(jvm);
    }
    // An embedding application may have replaced the JVM's factory, whose trust cannot be read
    // and merged. So it stays a candidate, and goes first if it is known to be replaced or
    // no variable names a CA.
    SSLSocketFactory merged = factory(keysOfJvm(), trusted.get().trustManagers());
    return isReplaced || named.isEmpty() ? List.of(jvm, merged) : List.of(merged, jvm);
  }

  /** The JDK applies its key store properties only to its default context. */
  private static List<KeyManager> keysOfJvm() throws IOException, GeneralSecurityException {
    String file = System.getProperty(KEY_STORE, "");
    if (file.isEmpty()) {
      return List.of();
    }
    String type = System.getProperty(KEY_STORE + "Type", KeyStore.getDefaultType());
    String provider = System.getProperty(KEY_STORE + "Provider", "");
    String secret = System.getProperty(KEY_STORE + "Password", "");
    char[] password = secret.isEmpty() ? null : secret.toCharArray();
    KeyStore store =
        provider.isEmpty() ? KeyStore.getInstance(type) : KeyStore.getInstance(type, provider);
    try (InputStream in = file.equals("NONE") ? null : Files.newInputStream(Path.of(file))) {
      store.load(in, password);
    }
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, password);
    return List.of(factory.getKeyManagers());
  }

  private static SSLSocketFactory factory(List<KeyManager> keys, TrustManager @Nullable [] trust)
      throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.toArray(KeyManager[]::new), trust, null);
    return context.getSocketFactory();
  }

  private static final class AnyServer implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("an HTTP client has no clients");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
