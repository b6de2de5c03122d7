package io.natrium.spi.auth;

import io.natrium.spi.Stable;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * As what a peer was let in. Immutable; the kernel keeps it for the life of the connection.
 *
 * @param account account whose subjects it sees
 * @param user name shown in monitoring, events and logs; a token is masked
 * @param permissions what it may do, empty for everything
 * @param limits what it may use
 * @param expires when the connection has to end
 * @param proxy public key of the trusted proxy it came through, empty for none; the connection ends
 *     when that proxy is trusted no longer
 * @param token the user's token, for people
 * @param isAnonymous whether the peer has not proven to be that user, as with a default user. Its
 *     messages then name no verified sender. Since SPI 1.3
 */
@Stable
public record Grant(
    String account,
    String user,
    Optional<Permissions> permissions,
    UserLimits limits,
    Optional<Instant> expires,
    String proxy,
    TokenInfo token,
    boolean isAnonymous) {

  /** The account of connections where no accounts are configured. */
  public static final String GLOBAL_ACCOUNT = "$G";

  public Grant {
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(user, "user");
    Objects.requireNonNull(permissions, "permissions");
    Objects.requireNonNull(limits, "limits");
    Objects.requireNonNull(expires, "expires");
    Objects.requireNonNull(proxy, "proxy");
    Objects.requireNonNull(token, "token");
  }

  /** A grant to a peer that has proven who it is. */
  public Grant(
      String account,
      String user,
      Optional<Permissions> permissions,
      UserLimits limits,
      Optional<Instant> expires,
      String proxy,
      TokenInfo token) {
    this(account, user, permissions, limits, expires, proxy, token, false);
  }

  /** A grant to a peer that came without a proxy. */
  public Grant(
      String account,
      String user,
      Optional<Permissions> permissions,
      UserLimits limits,
      Optional<Instant> expires) {
    this(account, user, permissions, limits, expires, "", TokenInfo.NONE);
  }

  /** A grant without restrictions. */
  public Grant(String account, String user) {
    this(account, user, Optional.empty(), UserLimits.NONE, Optional.empty());
  }

  /** A grant restricted by permissions alone. */
  public Grant(String account, String user, Optional<Permissions> permissions) {
    this(account, user, permissions, UserLimits.NONE, Optional.empty());
  }

  /** The same grant to a peer that came through a proxy. */
  public Grant through(String newProxy) {
    return new Grant(account, user, permissions, limits, expires, newProxy, token, isAnonymous);
  }

  /** The same grant with other permissions. */
  public Grant withPermissions(Optional<Permissions> newPermissions) {
    return new Grant(account, user, newPermissions, limits, expires, proxy, token, isAnonymous);
  }

  /** The same grant to a user of a token. */
  public Grant by(TokenInfo newToken) {
    return new Grant(account, user, permissions, limits, expires, proxy, newToken, isAnonymous);
  }

  /** The same grant to a peer that has not proven to be its user. Since SPI 1.3. */
  public Grant anonymous() {
    return new Grant(account, user, permissions, limits, expires, proxy, token, true);
  }
}
