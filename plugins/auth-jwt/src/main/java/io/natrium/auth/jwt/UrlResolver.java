package io.natrium.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.http.Exchange;
import io.natrium.shared.http.HttpException;
import io.natrium.shared.http.WebClient;
import io.natrium.shared.http.WebRequest;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.SignedToken;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Gets tokens from a web server (AUTH-09). Thread: any; requests block threads of its executor. */
final class UrlResolver implements AccountResolver {
  private static final int TIMEOUT_MILLIS = (int) ResolverOptions.FETCH_TIMEOUT.toMillis();

  private static final Set<Integer> NO_SUCH_ACCOUNT = Set.of(204, 400, 403, 404, 410);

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
    try {
      get("", deadline() + TimeUnit.SECONDS.toNanos(10)); // a JVM's first handshake is slow
    } catch (BadTokenException refused) {
      throw new IOException(refused.getMessage(), refused);
    }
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
          } catch (BadTokenException | IOException failed) {
            throw new CompletionException(failed);
          }
        },
        executor);
  }

  @Override
  public AccountResolver local() {
    return AccountResolver.none();
  }

  /**
   * Fetches a token.
   *
   * @throws BadTokenException if the web server says that it has none, or sends something else
   * @throws IOException if it says nothing about the account
   */
  private String get(String account, long deadline) throws BadTokenException, IOException {
    Server asked = server;
    String address = asked.base() + account;
    WebRequest request =
        new WebRequest("GET", URI.create(address).toURL(), TIMEOUT_MILLIS)
            .login(asked.login())
            .deadline(deadline)
            .following(WebRequest.Redirects.SAME_SCHEME);
    Exchange exchange = asked.client().exchange(request);
    String failure = "could not fetch <\"" + address + "\">: ";
    try (exchange) {
      int status = exchange.send();
      if (NO_SUCH_ACCOUNT.contains(status)) {
        throw new BadTokenException(failure + exchange.statusText() + exchange.proxyNote());
      }
      if (status != Exchange.OK) {
        throw new IOException(exchange.statusText());
      }
      return new String(exchange.body(SignedToken.LONGEST), UTF_8).strip();
    } catch (HttpException.TooLong noToken) {
      throw new BadTokenException(failure + noToken.getMessage());
    } catch (IOException failed) {
      throw new IOException(failure + failed.getMessage() + exchange.proxyNote(), failed);
    }
  }
}
