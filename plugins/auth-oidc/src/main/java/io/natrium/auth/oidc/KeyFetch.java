package io.natrium.auth.oidc;

import static io.natrium.auth.oidc.RefusedException.shown;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.natrium.shared.http.Authorities;
import io.natrium.shared.http.ClientTls;
import io.natrium.shared.http.Exchange;
import io.natrium.shared.http.WebClient;
import io.natrium.shared.http.WebRequest;
import io.natrium.spi.config.TextFile;
import io.natrium.spi.config.Url;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.text.ParseException;
import java.util.Map;
import java.util.Optional;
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

  private final KeySource source;
  private volatile @Nullable Exchange current;
  private volatile boolean isAborted;

  KeyFetch(KeySource source) {
    this.source = source;
  }

  /** Reads the files of the source, and uses no network. */
  void checkFiles() throws IOException {
    if (source.kind() == KeySource.Kind.FILE) {
      run().requireUsable("key_file " + source.location());
    }
    authorities();
    if (!source.bearerTokenFile().isEmpty()) {
      bearerToken();
    }
  }

  SigningKeys run() throws IOException {
    if (source.kind() == KeySource.Kind.FILE) {
      String text = read("key_file", source.location());
      return parse("key_file " + source.location(), text, !text.strip().startsWith("{"));
    }
    WebClient client = new WebClient(source.proxy(), ClientTls.trusting(authorities()));
    Url url = Url.parse(source.location());
    url = source.kind() == KeySource.Kind.DISCOVERY ? discover(client, url) : url;
    return parse(url.toString(), get(client, url), false);
  }

  private static SigningKeys parse(String origin, String text, boolean isPem) throws IOException {
    try {
      return isPem ? SigningKeys.ofPem(text) : SigningKeys.ofJwks(text);
    } catch (IOException e) {
      throw new IOException(origin + ": " + e.getMessage(), e);
    }
  }

  private Url discover(WebClient client, Url url) throws IOException {
    try {
      Map<String, Object> document = JSONObjectUtils.parse(get(client, url));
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

  /** Follows no redirect, which would lead to an address that is not configured. */
  private String get(WebClient client, Url url) throws IOException {
    WebRequest request =
        new WebRequest("GET", url.toUri().toURL(), (int) source.timeout().toMillis())
            .header("Accept", "application/json, application/jwk-set+json");
    if (!source.bearerTokenFile().isEmpty()) {
      request.header("Authorization", "Bearer " + bearerToken());
    }
    Exchange exchange = client.exchange(request);
    current = exchange;
    if (isAborted) {
      exchange.abort();
    }
    try (exchange) {
      int status = exchange.send();
      if (status != Exchange.OK) {
        throw new IOException("HTTP status " + status);
      }
      return new String(exchange.body(MAX_BYTES), UTF_8);
    } catch (IOException | RuntimeException e) { // an abort can make the JDK fail in any way
      String hint =
          e.getCause() instanceof CertificateException ? " (a private CA needs ca_file)" : "";
      throw new IOException(
          url + ": " + (isAborted ? "no complete answer in time" : e + hint) + exchange.proxyNote(),
          e);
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
    Exchange exchange = current;
    if (exchange != null) {
      exchange.abort();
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

  private Optional<Authorities> authorities() throws IOException {
    try {
      return Authorities.ofFile(source.caFile(), LOG::debug);
    } catch (IOException e) {
      throw unreadable("ca_file", source.caFile(), e);
    }
  }

  private static IOException unreadable(String key, String path, Exception cause) {
    String why = cause instanceof NoSuchFileException ? "there is no such file" : cause.toString();
    return new IOException(key + " " + path + " cannot be read: " + why, cause);
  }
}
