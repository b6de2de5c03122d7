package io.natrium.mqtt.session;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.function.Predicate;

/**
 * The user to whom a session belongs. Immutable.
 *
 * @param user its name or public key, empty if the client had no user
 * @param tokenName the issuer and the name of its JWT, which outlast a new key; empty for none
 * @param configured whether it was a user of the configuration file
 * @param anonymous whether no login has proven the name, as without passwords or with a token
 */
public record SessionOwner(String user, String tokenName, boolean configured, boolean anonymous) {

  /** What stands for the server's token, which all its clients share. */
  private static final String TOKEN = "[REDACTED]";

  /** An owner of whom only the name is known. */
  public static SessionOwner named(String user) {
    return new SessionOwner(user, "", false, false);
  }

  /**
   * Whether another user may resume the session: it has no owner, its owner has left the
   * configuration, or the other one is the owner with a new key.
   *
   * @param isConfigured whether the configuration has a user now
   */
  public boolean yieldsTo(SessionOwner other, Predicate<String> isConfigured) {
    return anonymous
        || user.isEmpty()
        || user.equals(TOKEN)
        || (configured && !isConfigured.test(user))
        || (!tokenName.isEmpty() && tokenName.equals(other.tokenName));
  }

  /**
   * Whether the JWTs of two users have the same name, whichever keys of the account signed them.
   */
  public boolean hasNameOf(SessionOwner other) {
    return !tokenName.isEmpty() && nameInToken().equals(other.nameInToken());
  }

  private String nameInToken() {
    return tokenName.substring(tokenName.indexOf(' ') + 1);
  }

  static SessionOwner read(JsonObject session) {
    return new SessionOwner(
        session.text("user"),
        session.text("token_name"),
        session.flag("configured"),
        session.flag("anonymous"));
  }

  void write(JsonOut session) {
    session
        .optional("user", user)
        .optional("token_name", tokenName)
        .optional("configured", configured)
        .optional("anonymous", anonymous && !user.isEmpty());
  }
}
