package io.natrium.auth.basic;

import io.natrium.spi.account.UserSpec;
import io.natrium.spi.auth.Permissions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What the configuration says of who may connect. Immutable. Its text form hides secrets.
 *
 * @param user the single user, empty for none
 * @param password its password in clear or as a bcrypt hash
 * @param secondPassword one that is accepted too during a rotation, empty for none
 * @param token the single token, in clear or as a bcrypt hash, empty for none
 * @param permissions those of the single user and the token, also of a listener's own
 * @param users the users of the list, with the default permissions in place
 * @param timeout time for a peer to be let in
 * @param noAuthUser the user of peers that show nothing, empty for none
 * @param proxyRequired whether every user has to come through a trusted proxy
 * @param declared whether the block was written at all
 */
record AuthorizationOptions(
    String user,
    String password,
    String secondPassword,
    String token,
    Optional<Permissions> permissions,
    List<UserSpec> users,
    Optional<Duration> timeout,
    String noAuthUser,
    boolean proxyRequired,
    boolean declared) {

  static final AuthorizationOptions NONE = none("");

  AuthorizationOptions {
    Objects.requireNonNull(user, "user");
    Objects.requireNonNull(password, "password");
    Objects.requireNonNull(token, "token");
    users = List.copyOf(users);
    Objects.requireNonNull(timeout, "timeout");
    Objects.requireNonNull(noAuthUser, "noAuthUser");
  }

  static AuthorizationOptions none(String noAuthUser) {
    return new AuthorizationOptions(
        "", "", "", "", Optional.empty(), List.of(), Optional.empty(), noAuthUser, false, false);
  }

  /** Whether the block itself asks for credentials. */
  boolean required() {
    return !user.isEmpty() || !token.isEmpty() || !users.isEmpty();
  }

  @Override
  public String toString() {
    return "AuthorizationOptions[user=" + user + ", users=" + users + ", secrets hidden]";
  }
}
