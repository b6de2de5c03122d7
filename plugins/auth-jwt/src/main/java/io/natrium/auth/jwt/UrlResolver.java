package io.natrium.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.http.Exchange;
import io.natrium.shared.http.WebClient;
import io.natrium.shared.http.WebRequest;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.SignedToken;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Gets tokens from a web server (AUTH-09). Thread: any; requests block threads of its executor. */
final class UrlResolver implements AccountResolver {
  private static final int TIMEOUT_MILLIS = (int) ResolverOptions.FETCH_TIMEOUT.toMillis();

  private record Server(URI base, String login, WebClient client) {}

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
    server =
        new Server(
            options.base(),
            options.login(),
            new WebClient(options.proxy(), ResolverTls.of(options)));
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
    WebRequest request =
        new WebRequest("GET", URI.create(address).toURL(), TIMEOUT_MILLIS)
            .login(asked.login())
            .deadline(deadline)
            .following(WebRequest.Redirects.SAME_SCHEME);
    Exchange exchange = asked.client().exchange(request);
    try (exchange) {
      if (exchange.send() != Exchange.OK) {
        throw new IOException(exchange.statusText());
      }
      return new String(exchange.body(SignedToken.LONGEST), UTF_8).strip();
    } catch (IOException failed) {
      throw new IOException(
          "could not fetch <\"" + address + "\">: " + failed.getMessage() + exchange.proxyNote(),
          failed);
    }
  }
}
