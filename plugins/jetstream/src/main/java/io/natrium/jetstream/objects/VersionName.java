package io.natrium.jetstream.objects;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An object name that stands for versions of another object.
 *
 * @param object the encoded name of that object
 * @param objectText its name
 * @param text the whole name
 * @param number of the version, 0 for a list
 */
record VersionName(Kind kind, String object, String objectText, String text, long number) {

  enum Kind {
    /** {@code NAME@versions} */
    LIST,
    /** {@code NAME@version=N} */
    VERSION,
    /** {@code NAME@restore=N} */
    RESTORE
  }

  private static final Pattern ENCODED = Pattern.compile("[A-Za-z0-9+/_-]+={0,2}");
  private static final Pattern SUFFIX =
      Pattern.compile("@(?:versions|(version|restore)=([1-9][0-9]{0,17}))");

  /** Whether the end of a description's subject is a name as clients encode it. */
  static boolean isEncoded(String token) {
    return token.length() % 4 == 0 && ENCODED.matcher(token).matches();
  }

  /** Reads an encoded name; null if it is an ordinary one. */
  static @Nullable VersionName parse(String token) {
    if (!isEncoded(token)) {
      return null;
    }
    // The Java client uses the standard alphabet, the others that for URLs. Where a name shows no
    // difference between them, no prefix of it does.
    boolean isStandard = token.indexOf('+') >= 0 || token.indexOf('/') >= 0;
    byte[] bytes = Base64.getUrlDecoder().decode(token.replace('+', '-').replace('/', '_'));
    String raw = new String(bytes, ISO_8859_1);
    int at = raw.lastIndexOf('@');
    Matcher suffix = SUFFIX.matcher(raw.substring(Math.max(0, at)));
    if (at <= 0 || !suffix.matches()) {
      return null;
    }
    byte[] object = raw.substring(0, at).getBytes(ISO_8859_1);
    String word = suffix.group(1);
    return new VersionName(
        word == null ? Kind.LIST : word.equals("version") ? Kind.VERSION : Kind.RESTORE,
        (isStandard ? Base64.getEncoder() : Base64.getUrlEncoder()).encodeToString(object),
        new String(object, UTF_8),
        new String(bytes, UTF_8),
        word == null ? 0 : Long.parseLong(suffix.group(2)));
  }
}
