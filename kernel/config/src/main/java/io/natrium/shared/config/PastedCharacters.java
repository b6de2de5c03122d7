package io.natrium.shared.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Warns of the invisible characters and look-alike quotes that web pages, chats and word processors
 * put into text. A warning quotes nothing around the character, which may be a password. Owner: the
 * thread that parses one configuration with its includes.
 */
final class PastedCharacters {
  /** So that an indentation of no-break spaces cannot crowd out one wrong quote. */
  private static final int MAX_PER_CODE_POINT = 20;

  private static final int MAX_WARNINGS = 100;

  /** Takes a suspect character and its place, counted as in a {@link Token}. */
  @FunctionalInterface
  interface Listener {
    void found(int codePoint, int line, int column);
  }

  /** Compiled only for a text that is not plain ASCII. */
  private static final class Classes {
    /** Controls, format characters and spaces, then the other default-ignorable or blank ones. */
    static final Pattern INVISIBLE =
        Pattern.compile(
            "[\\p{Cc}\\p{Cf}\\p{Z}\\u034F\\u115F\\u1160\\u17B4\\u17B5\\u180B-\\u180F\\u2065"
                + "\\u2800\\u3164\\uFE00-\\uFE0F\\uFFA0\\uFFF0-\\uFFFC\\x{E0000}-\\x{E0FFF}]");

    /** Quotation marks of all scripts, primes, and accents that stand alone. */
    static final Pattern QUOTE =
        Pattern.compile(
            "[\\p{Pi}\\p{Pf}`\\u00B4\\u02B9-\\u02BF\\u02C8\\u02CA\\u02CB\\u02DD\\u02EE"
                + "\\u02F4-\\u02F6\\u0374\\u0384\\u055A\\u05F3\\u05F4\\u1FBD\\u1FBF\\u1FEF\\u1FFD"
                + "\\u1FFE\\u201A\\u201E\\u2032-\\u2037\\u275B-\\u2760\\u276E\\u276F\\u2E42\\u3003"
                + "\\u300C-\\u300F\\u301D-\\u301F\\uA78B\\uA78C\\uFE41-\\uFE44\\uFF02\\uFF07"
                + "\\uFF40\\uFF62\\uFF63\\x{1F676}-\\x{1F678}]");

    private Classes() {}
  }

  private final Set<String> warnings = new LinkedHashSet<>();
  private final Map<Integer, Integer> counts = new HashMap<>();
  private long omitted;

  static boolean isSuspect(int c) {
    if (c < 0x7F) {
      return c == '`' || (c < ' ' && c != '\t' && c != '\n' && c != '\r');
    }
    return isQuote(c) || Classes.INVISIBLE.matcher(Character.toString(c)).matches();
  }

  static boolean isQuote(int c) {
    return Classes.QUOTE.matcher(Character.toString(c)).matches();
  }

  void add(int codePoint, String place) {
    if (warnings.size() >= MAX_WARNINGS
        || counts.getOrDefault(codePoint, 0) >= MAX_PER_CODE_POINT) {
      omitted++;
    } else if (warnings.add(place + ": " + describe(codePoint))) {
      counts.merge(codePoint, 1, Integer::sum);
    }
  }

  private static String describe(int c) {
    String name = Objects.requireNonNullElse(Character.getName(c), "unassigned");
    String advice =
        isQuote(c)
            ? "looks like a quote but is read as text; replace it with \" or '"
            : "is an invisible character; delete it, or replace it with a plain space";
    return "U+%04X (%s) %s".formatted(c, name.toLowerCase(Locale.ROOT), advice);
  }

  List<String> warnings() {
    List<String> all = new ArrayList<>(warnings);
    if (omitted > 0) {
      all.add("invisible characters or look-alike quotes are in " + omitted + " more place(s)");
    }
    return all;
  }
}
