package io.natrium.auth.basic;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/**
 * A password or token as the configuration holds it: in clear or as a bcrypt hash. Immutable.
 * Comparisons take a time that does not tell how much of a guess is right.
 */
final class Secret {

  private static final Pattern BCRYPT = Pattern.compile("(?s)\\$2[abxy]\\$\\d\\d\\$.*");

  /** The cost with the salt but for its last digit, that digit, and the hash. */
  private static final Pattern SOUND =
      Pattern.compile(
          "...(\\$(?:0[4-9]|[12]\\d|3[01])\\$[./\\p{Alnum}]{21})([./\\p{Alnum}])([./\\p{Alnum}]{31})");

  private static final String DIGITS =
      "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

  private final List<String> accepted;

  private Secret(List<String> accepted) {
    this.accepted = accepted;
  }

  /** Takes a secret as it was written. A hash that cannot be read matches nothing. */
  static Secret of(String written) {
    return new Secret(List.of(written));
  }

  /** Takes a password and the second one of a rotation, which is empty for none. */
  static Secret of(String first, String second) {
    return second.isEmpty() ? of(first) : new Secret(List.of(first, second));
  }

  /** Whether a comparison takes long, so that it must not run on a loop. */
  boolean isHashed() {
    return accepted.stream().anyMatch(Secret::isHash);
  }

  /** Whether the configuration holds it in clear. */
  boolean isPlain() {
    return !accepted.stream().allMatch(Secret::isHash);
  }

  /** Whether a guess is right. */
  boolean matches(String guess) {
    byte[] bytes = guess.getBytes(UTF_8);
    return accepted.stream().anyMatch(written -> matches(written, bytes));
  }

  private static boolean isHash(String written) {
    return BCRYPT.matcher(written).matches();
  }

  private static boolean matches(String written, byte[] bytes) {
    if (!isHash(written)) {
      return MessageDigest.isEqual(written.getBytes(UTF_8), bytes);
    }
    Matcher hash = SOUND.matcher(written);
    if (!hash.lookingAt()) {
      return false;
    }
    // nats-server ignores the version, the four spare bits of the salt, and any trailing text.
    char last = DIGITS.charAt(DIGITS.indexOf(hash.group(2)) & ~0xf);
    return OpenBSDBCrypt.checkPassword(
        "$2a" + hash.group(1) + last + hash.group(3),
        new String(bytes, UTF_8).toCharArray()); // without lone surrogates, which it rejects
  }

  @Override
  public String toString() {
    return "Secret[hidden]";
  }
}
