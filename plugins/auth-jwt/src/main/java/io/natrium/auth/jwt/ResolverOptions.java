package io.natrium.auth.jwt;

import io.natrium.shared.http.Authorities;
import io.natrium.shared.http.ProxyOption;
import io.natrium.spi.config.TlsOptions;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Where the tokens of accounts come from, as {@code resolver} says. Immutable. */
sealed interface ResolverOptions {

  /** Time to ask others for a token. */
  Duration FETCH_TIMEOUT = Duration.ofMillis(1900);

  /** From nowhere. */
  record None() implements ResolverOptions {}

  /** From {@code resolver_preload} alone. */
  record Memory() implements ResolverOptions {}

  /**
   * From a web server, each at the address followed by the account's key.
   *
   * @param base without credentials, since it appears in the log
   * @param login {@code user:password}, empty for none
   * @param tls how it is encrypted, where {@code resolver_tls} says so
   * @param authorities those of the resolver's own {@code ca_file}
   */
  record Url(
      URI base,
      String login,
      Optional<TlsOptions> tls,
      Optional<Authorities> authorities,
      ProxyOption proxy)
      implements ResolverOptions {
    @Override
    public String toString() {
      return "Url[" + base + ']';
    }
  }

  /**
   * From a directory that holds the tokens of all accounts, or of those that were needed.
   *
   * @param limit most tokens in it, 0 for any number
   * @param full whether all accounts are kept
   * @param allowDelete whether operators may delete accounts by request
   * @param hardDelete whether nothing stays of them; their files are renamed otherwise
   * @param lifetime how long a token is kept that was needed, zero for as long as there is room
   * @param interval how often servers compare what they have
   * @param timeout time to ask others for a token
   */
  record Directory(
      Path directory,
      long limit,
      boolean full,
      boolean allowDelete,
      boolean hardDelete,
      Duration lifetime,
      Duration interval,
      Duration timeout)
      implements ResolverOptions {}
}
