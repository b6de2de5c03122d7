package io.natrium.http.route;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.http.wire.Problem;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.regex.Pattern;

/** The path and query of a request, still encoded. Immutable. */
record Target(String path, String query) {
  /** Leaves room in a control line for the API's prefix and a reply subject. */
  private static final int MAX_SUBJECT_BYTES = 2048;

  private static final Pattern AUTHORITY = Pattern.compile("^(?i)https?://[^/?]*");
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

  static Target of(String uri) {
    String[] parts =
        (uri.startsWith("/") ? uri : AUTHORITY.matcher(uri).replaceFirst("")).split("\\?", 2);
    return new Target(parts[0], parts.length == 1 ? "" : parts[1]);
  }

  /**
   * Unlike a form's decoder, it keeps the plus of a time or token, and replaces no byte that is not
   * UTF-8.
   */
  static String decode(String encoded) {
    if (isPlain(encoded)) {
      return encoded;
    }
    try {
      byte[] bytes =
          URLDecoder.decode(encoded.replace("+", "%2B"), ISO_8859_1).getBytes(ISO_8859_1);
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (IllegalArgumentException | CharacterCodingException malformed) {
      throw new Problem(400, "the URL is not percent-encoded UTF-8");
    }
  }

  /** Whether a text is printable ASCII without blanks and escapes, as nearly all are. */
  private static boolean isPlain(String text) {
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (next <= ' ' || next > '~' || next == '%') {
        return false;
      }
    }
    return true;
  }

  /** Checks a subject, which may have wildcards. */
  static String filter(String text) {
    if (text.getBytes(UTF_8).length > MAX_SUBJECT_BYTES) {
      throw new Problem(414, "a subject has at most " + MAX_SUBJECT_BYTES + " bytes");
    }
    if ((!isPlain(text) && text.chars().anyMatch(c -> c <= ' ' || c == 0x7f))
        || !Subjects.isValid(text)) {
      throw new Problem(400, Quoted.of(text) + " is not a valid subject");
    }
    return text;
  }

  static String subject(String text) {
    if (!Subjects.isValidLiteral(filter(text))) {
      throw new Problem(400, Quoted.of(text) + " must not have wildcards");
    }
    return text;
  }

  static long sequence(String what, String text) {
    if (!NUMBER.matcher(text).matches()) {
      throw new Problem(400, what + " must be a sequence number");
    }
    return Long.parseLong(text);
  }
}
