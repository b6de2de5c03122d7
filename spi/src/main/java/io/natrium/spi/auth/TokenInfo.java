package io.natrium.spi.auth;

import io.natrium.spi.Stable;
import java.util.List;
import java.util.Objects;

/**
 * What a signed token says of an account or a user, for people and tools that look at the server.
 * Nothing is decided by it. Immutable.
 *
 * @param name name for people, empty for none
 * @param tags tags for people
 * @param issuer public key of whoever signed it
 * @param token the token itself
 */
@Stable
public record TokenInfo(String name, List<String> tags, String issuer, String token) {

  /** There is no token. */
  public static final TokenInfo NONE = new TokenInfo("", List.of(), "", "");

  public TokenInfo {
    Objects.requireNonNull(name, "name");
    tags = List.copyOf(tags);
    Objects.requireNonNull(issuer, "issuer");
    Objects.requireNonNull(token, "token");
  }

  /** Hides the token, which may be enough to connect. */
  @Override
  public String toString() {
    return "TokenInfo[name=" + name + ", issuer=" + issuer + ", token hidden]";
  }
}
