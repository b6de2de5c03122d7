package io.natrium.auth.oidc;

import static io.natrium.auth.oidc.RefusedException.shown;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.natrium.spi.config.TextFile;
import io.natrium.spi.config.Url;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.text.ParseException;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One read of an issuer's keys. Files are read every time, because Kubernetes replaces them. Owner:
 * a thread that may block; any other may {@link #abort}.
 */
final class KeyFetch {

  private static final Logger LOG = LoggerFactory.getLogger(KeyFetch.class);
  private static final int MAX_BYTES = 1 << 20;

  /** Connecting cannot be aborted, so it ends before the server stops waiting for the thread. */
  private static final int MAX_CONNECT_MILLIS = 3000;

  private final KeySource source;
  private volatile @Nullable HttpURLConnection current;
  private volatile boolean isAborted;

  KeyFetch(KeySource source) {
    this.source = source;
  }

  /** Reads the files of the source, and uses no network. */
  void checkFiles() throws IOException {
    if (source.kind() == KeySource.Kind.FILE) {
      run().requireUsable("key_file " + source.location());
    }
    if (!source.caFile().isEmpty()) {
      sockets();
    }
    if (!source.bearerTokenFile().isEmpty()) {
      bearerToken();
    }
  }

  SigningKeys run() throws IOException {
    if (source.kind() == KeySource.Kind.FILE) {
      String text = read("key_file", source.location());
      return parse("key_file " + source.location(), text, !text.strip().startsWith("{"));
    }
    Url url = Url.parse(source.location());
    url = source.kind() == KeySource.Kind.DISCOVERY ? discover(url) : url;
    return parse(url.toString(), get(url), false);
  }

  private static SigningKeys parse(String origin, String text, boolean isPem) throws IOException {
    try {
      return isPem ? SigningKeys.ofPem(text) : SigningKeys.ofJwks(text);
    } catch (IOException e) {
      throw new IOException(origin + ": " + e.getMessage(), e);
    }
  }

  private Url discover(Url url) throws IOException {
    try {
      Map<String, Object> document = JSONObjectUtils.parse(get(url));
      if (!source.issuer().equals(document.get("issuer"))) {
        throw new IOException(url + " describes the issuer " + shown(document.get("issuer")));
      }
      Url keys = Url.parse(String.valueOf(document.get("jwks_uri")));
      if (!mayFollow(url, keys)) {
        throw new IOException(
            url + " names keys at another address, " + shown(keys) + "; write that as jwks_url");
      }
      return keys;
    } catch (ParseException | IllegalArgumentException e) {
      throw new IOException(url + " is not an OpenID configuration with a jwks_uri", e);
    }
  }

  /** Google keeps its keys on another host. A bearer token is for the configured one alone. */
  private boolean mayFollow(Url from, Url to) {
    if (to.scheme().equals(from.scheme())
        && to.host().equalsIgnoreCase(from.host())
        && to.portOr(0) == from.portOr(0)) {
      return true;
    }
    return source.bearerTokenFile().isEmpty()
        && to.credentials().isEmpty()
        && (to.scheme().equals("https") || (isLocalHttp(from) && isLocalHttp(to)));
  }

  static boolean isLocalHttp(Url url) {
    return url.scheme().equals("http") && url.host().matches("localhost|127(\\.\\d+){3}|::1");
  }

  private String get(Url url) throws IOException {
    HttpURLConnection http = (HttpURLConnection) url.toUri().toURL().openConnection();
    if (http instanceof HttpsURLConnection https && !source.caFile().isEmpty()) {
      https.setSSLSocketFactory(sockets());
    }
    int millis = (int) source.timeout().toMillis();
    http.setConnectTimeout(Math.min(millis, MAX_CONNECT_MILLIS));
    http.setReadTimeout(millis);
    http.setInstanceFollowRedirects(false); // they lead to addresses that are not configured
    http.setRequestProperty("Accept", "application/json, application/jwk-set+json");
    http.setRequestProperty("Connection", "close");
    if (!source.bearerTokenFile().isEmpty()) {
      http.setRequestProperty("Authorization", "Bearer " + bearerToken());
    }
    current = http;
    try {
      http.connect();
      if (isAborted) {
        throw new IOException("the request is aborted");
      }
      if (http.getResponseCode() != HttpURLConnection.HTTP_OK) {
        throw new IOException("HTTP status " + http.getResponseCode());
      }
      try (InputStream body = http.getInputStream()) {
        return new String(bounded(body), UTF_8);
      }
    } catch (IOException e) {
      throw new IOException(url + ": " + (isAborted ? "no complete answer in time" : e), e);
    } finally {
      http.disconnect();
    }
  }

  private byte[] bounded(InputStream in) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    byte[] piece = new byte[8192];
    for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
      all.write(piece, 0, count);
      if (isAborted || all.size() > MAX_BYTES) {
        throw new IOException("it has more than " + MAX_BYTES + " bytes");
      }
    }
    return all.toByteArray();
  }

  /** Ends a request that runs, and prevents the next one. */
  void abort() {
    isAborted = true;
    HttpURLConnection http = current;
    if (http != null) {
      http.disconnect();
    }
  }

  private String bearerToken() throws IOException {
    String token = read("bearer_token_file", source.bearerTokenFile()).strip();
    if (!token.matches("[!-~]+")) { // the JDK would put it into its own message
      throw new IOException("bearer_token_file " + source.bearerTokenFile() + " is not one token");
    }
    return token;
  }

  private String read(String key, String path) throws IOException {
    try (InputStream in = Files.newInputStream(Path.of(path))) {
      return TextFile.of(bounded(in)).text();
    } catch (IOException | InvalidPathException e) {
      throw unreadable(key, path, e);
    }
  }

  private SSLSocketFactory sockets() throws IOException {
    try {
      KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
      authorities.load(null, null);
      for (Certificate each : TextFile.readCertificates(Path.of(source.caFile()), LOG::debug)) {
        authorities.setCertificateEntry("ca" + authorities.size(), each);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(authorities);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (IOException | GeneralSecurityException | InvalidPathException e) {
      throw unreadable("ca_file", source.caFile(), e);
    }
  }

  private static IOException unreadable(String key, String path, Exception cause) {
    String why = cause instanceof NoSuchFileException ? "there is no such file" : cause.toString();
    return new IOException(key + " " + path + " cannot be read: " + why, cause);
  }
}
