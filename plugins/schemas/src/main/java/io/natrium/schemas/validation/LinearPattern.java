package io.natrium.schemas.validation;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import com.networknt.schema.regex.RegularExpression;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;

/**
 * An ECMA-262 pattern that RE2/J matches in linear time, within the current {@link Budget}. It has
 * no lookaround and no backreferences. Thread: any.
 */
final class LinearPattern implements RegularExpression {

  private static final int MAX_SIZE = 10_000;
  private static final int MAX_NESTING = 50;

  /** A Unicode property has hundreds of ranges. */
  private static final int PROPERTY_SIZE = 50;

  private static final String SPACES = "\\t-\\r\\p{Z}\\x{feff}";
  private static final String NOT_SPACES =
      "\\x00-\\x08\\x0e-\\x1f!-\\x9f\\xa1-\\x{167f}\\x{1681}-\\x{1fff}\\x{200b}-\\x{2027}"
          + "\\x{202a}-\\x{202e}\\x{2030}-\\x{205e}\\x{2060}-\\x{2fff}\\x{3001}-\\x{fefe}"
          + "\\x{ff00}-\\x{10ffff}";

  private static final Map<String, String> CATEGORIES =
      Map.of(
          "Letter", "L",
          "Uppercase_Letter", "Lu",
          "Lowercase_Letter", "Ll",
          "Mark", "M",
          "Number", "N",
          "Decimal_Number", "Nd",
          "digit", "Nd",
          "Punctuation", "P",
          "Symbol", "S",
          "Separator", "Z");

  /** An escape, the start of a group, a counted repetition, an empty class, or one character. */
  private static final java.util.regex.Pattern TOKEN =
      java.util.regex.Pattern.compile(
          "\\\\(?:u[dD][89abAB]\\p{XDigit}{2}\\\\u[dD][c-fC-F]\\p{XDigit}{2}|u\\p{XDigit}{4}"
              + "|[upP]\\{[\\w=]{1,64}}|c[a-zA-Z]|.)"
              + "|\\(\\?(?::|<\\w{1,64}>)?|\\{\\d{1,9}(?:,\\d{0,9})?}|\\[\\^?]|.",
          java.util.regex.Pattern.DOTALL);

  private final Pattern pattern;
  private final int size;

  /** Throws a {@link Rejection} if the pattern is invalid, unsupported or too large. */
  LinearPattern(String source) {
    Translation translation = new Translation(source);
    size = (int) translation.total + 1;
    try {
      pattern = Pattern.compile(translation.out.toString());
    } catch (PatternSyntaxException e) {
      throw new Rejection(e.getDescription());
    }
  }

  /** About the instructions of its program. */
  int size() {
    return size;
  }

  @Override
  public boolean matches(String value) {
    Budget budget = Budget.CURRENT.get();
    long work = (long) value.length() * size;
    if (work > 16 * Budget.UNITS_PER_LOOK) {
      return pattern.matcher(new Metered(value, budget, size)).find();
    }
    budget.spend(work + size);
    return pattern.matcher(value).find();
  }

  /** A text whose reader pays for each character. */
  private record Metered(String text, Budget budget, int price) implements CharSequence {
    @Override
    public int length() {
      return text.length();
    }

    @Override
    public char charAt(int index) {
      budget.spend(price);
      return text.charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /** Rewrites a pattern for RE2/J, and bounds its size, since that unrolls repetitions. */
  private static final class Translation {
    final StringBuilder out = new StringBuilder();
    long total;

    /** The totals at which the open groups began. */
    private final Deque<Long> groups = new ArrayDeque<>();

    private long lastAtom;
    private boolean isInClass;

    Translation(String source) {
      Matcher tokens = TOKEN.matcher(source);
      for (int at = 0; at < source.length() && tokens.find(at); ) {
        String token = tokens.group();
        if (token.charAt(0) == '\\') {
          escape(token);
        } else if (isInClass) {
          token = source.substring(at, source.offsetByCodePoints(at, 1));
          isInClass = !token.equals("]");
          out.append(token.equals("[") ? "\\[" : token);
        } else {
          syntax(token);
        }
        at += token.length();
        if (total > MAX_SIZE || out.length() > 10 * MAX_SIZE || groups.size() > MAX_NESTING) {
          throw new Rejection("it is too large");
        }
      }
    }

    private void atom(String text, long size) {
      out.append(text);
      total += size;
      lastAtom = size;
    }

    private void syntax(String token) {
      switch (token) {
        case "(?" -> throw new Rejection("lookaround and flags are not supported");
        case ")" -> {
          lastAtom = total - (groups.isEmpty() ? 0 : groups.pop()) + 1;
          total++;
          out.append(token);
        }
        case "*", "+", "?" -> {
          out.append(token);
          total++;
          lastAtom++;
        }
        case "." -> atom("[^\\n\\r\\x{2028}\\x{2029}]", 1);
        case "[]" -> atom("[^\\x00-\\x{10ffff}]", 1);
        case "[^]" -> atom("[\\x00-\\x{10ffff}]", 1);
        case "[" -> {
          isInClass = true;
          atom(token, 1);
        }
        default -> {
          if (token.charAt(0) == '(') {
            groups.push(total);
            out.append("(?:");
          } else if (token.charAt(0) == '{' && token.length() > 1) {
            repeat(token);
          } else {
            atom(token.equals("{") ? "\\{" : token, 1);
          }
        }
      }
    }

    private void repeat(String token) {
      long times = 1;
      for (String bound : token.substring(1, token.length() - 1).split(",", -1)) {
        times = bound.isEmpty() ? times : Math.max(times, Long.parseLong(bound));
      }
      total -= lastAtom;
      atom(token, (lastAtom + 1) * times);
    }

    private void escape(String token) {
      char kind = token.length() > 1 ? token.charAt(1) : '\\';
      if ((kind >= '1' && kind <= '9') || kind == 'k') {
        throw new Rejection("backreferences are not supported");
      }
      String text =
          switch (kind) {
            case 's' -> isInClass ? SPACES : '[' + SPACES + ']';
            case 'S' -> isInClass ? NOT_SPACES : '[' + NOT_SPACES + ']';
            case 'b' -> isInClass ? "\\x08" : token;
            case 'c' -> token.length() == 3 ? codePoint(token.charAt(2) % 32) : token;
            case 'u' -> unicode(token);
            case 'p', 'P' -> property(token);
            case 'A', 'C', 'E', 'Q', 'z' -> throw new Rejection("invalid escape sequence");
            default -> token;
          };
      out.append(text);
      total += kind == 'p' || kind == 'P' ? PROPERTY_SIZE : isInClass ? 0 : 1;
      lastAtom = 1; // the copies of a class share its ranges
    }

    private static String unicode(String token) {
      if (token.endsWith("}") || token.length() == 2) {
        return "\\x" + token.substring(2);
      }
      char first = (char) HexFormat.fromHexDigits(token, 2, 6);
      return codePoint(
          token.length() == 6
              ? first
              : Character.toCodePoint(first, (char) HexFormat.fromHexDigits(token, 8, 12)));
    }

    private static String codePoint(int value) {
      return "\\x{" + Integer.toHexString(value) + '}';
    }

    private static String property(String token) {
      if (token.length() == 2) {
        return token;
      }
      String name = token.substring(Math.max(2, token.indexOf('=')) + 1, token.length() - 1);
      return token.substring(0, 3) + CATEGORIES.getOrDefault(name, name) + '}';
    }
  }
}
