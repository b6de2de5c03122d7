package io.natrium.spi.config;

import io.natrium.spi.Stable;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The typographic quotes and invisible characters that web pages, chats and word processors put
 * into text. Since SPI 1.5. Thread: any.
 */
@Stable
public final class LookAlikes {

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

    /** Spares an apostrophe inside a token, and the joiners and selectors of scripts and emoji. */
    static final Pattern IN_RULE =
        Pattern.compile(
            "(?<![^. ])%1$s|%1$s(?![^. ])|(?![ \\t]|(?<=\\P{ASCII})[\\u200C\\u200D\\uFE0E\\uFE0F])%2$s"
                .formatted(QUOTE.pattern(), INVISIBLE.pattern()));

    private Classes() {}
  }

  private LookAlikes() {}

  /** Whether a code point is a typographic quote, or is invisible and no ordinary white space. */
  public static boolean isSuspect(int c) {
    if (c < 0x7F) {
      return c == '`' || (c < ' ' && c != '\t' && c != '\n' && c != '\r');
    }
    return isQuote(c) || Classes.INVISIBLE.matcher(Character.toString(c)).matches();
  }

  /** Whether a code point looks like a quote, but is none in a configuration. */
  public static boolean isQuote(int c) {
    return Classes.QUOTE.matcher(Character.toString(c)).matches();
  }

  /** Names a suspect code point, and says what to write in its place. */
  public static String describe(int c) {
    String name = Objects.requireNonNullElse(Character.getName(c), "unassigned");
    String advice =
        isQuote(c)
            ? "looks like a quote but is read as text; replace it with \" or '"
            : "is an invisible character; delete it, or replace it with a plain space";
    return "U+%04X (%s) %s".formatted(c, name.toLowerCase(Locale.ROOT), advice);
  }

  /**
   * Reports an error if a subject or name in an access rule has such a character, because the rule
   * would not match what it seems to.
   */
  public static void refuseInRule(String rule, Position position, Problems problems) {
    if (rule.codePoints().anyMatch(LookAlikes::isSuspect)) {
      Classes.IN_RULE
          .matcher(rule)
          .results()
          .findFirst()
          .map(MatchResult::group)
          .map(found -> describe(found.codePointAt(0)))
          .ifPresent(what -> problems.error(position, "this rule would not match: " + what));
    }
  }
}
