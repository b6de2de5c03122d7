package io.natrium.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.SignedToken;
import io.natrium.spi.config.TlsOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;

/** Gets tokens from a web server (AUTH-09). Thread: any; requests block threads of its executor. */
final class UrlResolver implements AccountResolver {
  private static final int TIMEOUT_MILLIS = (int) ResolverOptions.FETCH_TIMEOUT.toMillis();
  private static final int CHUNK = 8192;

  private record Server(URI base, String login, Optional<ResolverTls> tls) {}

  private final Executor executor;
  private volatile Server server;

  UrlResolver(ResolverOptions.Url options, Executor executor) throws IOException {
    this.executor = executor;
    follow(options);
  }

  /**
   * Takes the address and the certificates of a configuration.
   *
   * @throws IOException if certificates cannot be read; the former ones stay
   */
  void follow(ResolverOptions.Url options) throws IOException {
    Optional<TlsOptions> tls = options.tls();
    server =
        new Server(
            options.base(),
            options.login(),
            tls.isEmpty() ? Optional.empty() : Optional.of(new ResolverTls(tls.get())));
  }

  /** Finds out whether the server answers at all. May block for some seconds. */
  void probe() throws IOException {
    get("", deadline() + TimeUnit.SECONDS.toNanos(10)); // a JVM's first handshake is slow
  }

  private static long deadline() {
    return System.nanoTime() + ResolverOptions.FETCH_TIMEOUT.toNanos();
  }

  @Override
  public CompletionStage<Optional<String>> fetch(String account) {
    long deadline = deadline();
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return Optional.of(get(account, deadline));
          } catch (IOException failed) {
            throw new CompletionException(new BadTokenException(failed.getMessage()));
          }
        },
        executor);
  }

  @Override
  public AccountResolver local() {
    return AccountResolver.none();
  }

  private String get(String account, long deadline) throws IOException {
    Server asked = server;
    String address = asked.base() + account;
    HttpURLConnection http = (HttpURLConnection) URI.create(address).toURL().openConnection();
    http.setConnectTimeout(TIMEOUT_MILLIS);
    http.setReadTimeout(TIMEOUT_MILLIS);
    http.setRequestProperty("Accept", "*/*");
    http.setRequestProperty("Connection", "close"); // the JDK's idle connections outlive a plugin
    if (!asked.login().isEmpty()) {
      byte[] login = asked.login().getBytes(UTF_8);
      http.setRequestProperty(
          "Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
    }
    if (http instanceof HttpsURLConnection encrypted) {
      asked.tls().ifPresent(tls -> tls.applyTo(encrypted));
    }
    try {
      checkTime(deadline);
      if (http.getResponseCode() != HttpURLConnection.HTTP_OK) {
        throw new IOException(http.getResponseCode() + " " + http.getResponseMessage());
      }
      return body(http.getInputStream(), deadline);
    } catch (IOException failed) {
      throw new IOException(
          "could not fetch <\"" + address + "\">: " + failed.getMessage(), failed);
    } finally {
      http.disconnect();
    }
  }

  private static String body(InputStream in, long deadline) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    byte[] chunk = new byte[CHUNK];
    for (int read = in.read(chunk); read >= 0; read = in.read(chunk)) {
      checkTime(deadline);
      body.write(chunk, 0, read);
      if (body.size() > SignedToken.LONGEST) {
        throw new IOException("the answer is longer than a token may be");
      }
    }
    return body.toString(UTF_8).strip();
  }

  private static void checkTime(long deadline) throws IOException {
    if (System.nanoTime() - deadline > 0) {
      throw new SocketTimeoutException("no answer in time");
    }
  }
}
