package io.natrium.spi.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.spi.Stable;
import io.natrium.spi.wire.Quoted;
import java.util.Base64;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a peer showed to be let in; empty text where it showed nothing. Its text form hides secrets.
 *
 * @param user user name
 * @param password password in clear
 * @param token token in clear
 * @param jwt user JWT
 * @param nkey public key of the user
 * @param signature signature of the nonce
 * @param proxySignature signature of the nonce by the proxy that the peer comes through
 */
@Stable
public record Credentials(
    String user,
    String password,
    String token,
    String jwt,
    String nkey,
    String signature,
    String proxySignature) {

  /** Nothing shown. */
  public static final Credentials NONE = new Credentials("", "", "", "", "", "");

  private static final String REDACTED = "[REDACTED]";

  /** A JSON object in Base64, as at the beginning of a JWT. */
  private static final Pattern JSON_IN_BASE64 = Pattern.compile("e(?:yJ|yA|wo|w0)[\\w-]{13,}+");

  /** Credentials of a peer that comes without a proxy. */
  public Credentials(
      String user, String password, String token, String jwt, String nkey, String signature) {
    this(user, password, token, jwt, nkey, signature, "");
  }

  public Credentials {
    Objects.requireNonNull(user, "user");
    Objects.requireNonNull(password, "password");
    Objects.requireNonNull(token, "token");
    Objects.requireNonNull(jwt, "jwt");
    Objects.requireNonNull(nkey, "nkey");
    Objects.requireNonNull(signature, "signature");
    Objects.requireNonNull(proxySignature, "proxySignature");
  }

  /**
   * Who the peer says it is, as monitoring and logs may show it: its key, its user name, or that it
   * showed a token, also in place of a name; empty if it says nothing.
   */
  public String shownAs() {
    if (!nkey.isEmpty()) {
      return nkey.startsWith("SU") || containsJwt(nkey) ? REDACTED : nkey; // SU begins a seed
    }
    return !user.isEmpty() || token.isEmpty() ? shownUser() : REDACTED;
  }

  /** A leaf node sends the token of its URL as the user name too. */
  private String shownUser() {
    boolean isToken = !user.isEmpty() && user.equals(token) && password.isEmpty();
    return isToken || containsJwt(user) ? REDACTED : user;
  }

  /** Whether a text has a JWT in it, so that logs and monitoring must not show it. */
  public static boolean containsJwt(String text) {
    for (Matcher found = JSON_IN_BASE64.matcher(text); found.find(); ) {
      String wholeBytes = found.group().substring(0, found.group().length() / 4 * 4);
      if (new String(Base64.getUrlDecoder().decode(wholeBytes), ISO_8859_1).contains("\"alg\"")) {
        return true;
      }
    }
    return false;
  }

  /**
   * The same with its kind, as lines of the log have it: {@code User "ann"}; empty if the peer says
   * nothing. What would end the quotes or the line is escaped.
   */
  public String described() {
    if (!nkey.isEmpty()) {
      return "Nkey " + Quoted.of(shownAs());
    }
    if (!user.isEmpty()) {
      return "User " + Quoted.of(shownUser());
    }
    return token.isEmpty() ? "" : "Token \"[REDACTED]\"";
  }

  @Override
  public String toString() {
    return "Credentials[user="
        + shownUser()
        + ", nkey="
        + (nkey.isEmpty() ? "" : shownAs())
        + ", secrets hidden]";
  }
}
