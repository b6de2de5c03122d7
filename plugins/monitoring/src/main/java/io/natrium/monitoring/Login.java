package io.natrium.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Objects;

/**
 * Who may read: everybody, or whoever shows a user with its password, or a token. Secrets may be
 * bcrypt hashes. Immutable; comparisons do not tell how much of a guess is right, and may take a
 * while.
 *
 * @param user empty for none
 * @param password of the user
 * @param token empty for none
 */
record Login(String user, String password, String token) {

  static final Login NONE = new Login("", "", "");

  private static final String BASIC = "basic ";
  private static final String BEARER = "bearer ";
  private static final String HASH = "$2";

  Login {
    Objects.requireNonNull(user, "user");
    Objects.requireNonNull(password, "password");
    Objects.requireNonNull(token, "token");
  }

  boolean isAsked() {
    return !user.isEmpty() || !token.isEmpty();
  }

  /** Whether the header {@code Authorization} of a request lets it in. */
  boolean admits(String authorization) {
    if (!isAsked()) {
      return true;
    }
    if (starts(authorization, BEARER)) {
      return !token.isEmpty() && matches(token, authorization.substring(BEARER.length()).strip());
    }
    if (!starts(authorization, BASIC)) {
      return false;
    }
    String shown = decode(authorization.substring(BASIC.length()).strip());
    int colon = shown.indexOf(':');
    if (colon < 0) {
      return false;
    }
    String guess = shown.substring(colon + 1);
    return !user.isEmpty() && isSame(user, shown.substring(0, colon)) && matches(password, guess)
        || !token.isEmpty() && matches(token, guess); // tools that can send nothing but Basic
  }

  /** The user whom a header names; empty for any other, since those can only try the token. */
  String userOf(String authorization) {
    boolean named =
        starts(authorization, BASIC)
            && decode(authorization.substring(BASIC.length()).strip()).startsWith(user + ':');
    return named ? user : "";
  }

  private static boolean starts(String text, String beginning) {
    return text.regionMatches(true, 0, beginning, 0, beginning.length());
  }

  private static String decode(String base64) {
    try {
      return new String(Base64.getDecoder().decode(base64), UTF_8);
    } catch (IllegalArgumentException malformed) {
      return "";
    }
  }

  private static boolean matches(String secret, String guess) {
    return secret.startsWith(HASH)
        ? BCrypt.verifyer(null, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A))
            .verify(guess.getBytes(UTF_8), secret.getBytes(UTF_8))
            .verified
        : isSame(secret, guess);
  }

  private static boolean isSame(String secret, String guess) {
    return MessageDigest.isEqual(secret.getBytes(UTF_8), guess.getBytes(UTF_8));
  }

  @Override
  public String toString() {
    return "Login[user=" + user + ", secrets hidden]";
  }
}
