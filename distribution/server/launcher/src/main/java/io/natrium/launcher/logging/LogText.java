package io.natrium.launcher.logging;

import io.natrium.spi.wire.Quoted;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.helpers.MessageFormatter;

/**
 * Keeps text from peers from forging lines or steering a terminal, whoever logs it and whether or
 * not they have quoted it. Pure.
 */
final class LogText {

  /** Controls, invisible formatting such as a change of direction, and separators of lines. */
  private static final String UNSAFE = "[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}&&[^\\t]]";

  /** The frames of a stack keep their lines. */
  private static final Pattern IN_VALUE = Pattern.compile("(?!\\n {4}at )" + UNSAFE);

  private static final Pattern IN_LINES = Pattern.compile("(?!\\n)" + UNSAFE);
  private static final Pattern UNINDENTED = Pattern.compile("\\n(?=[^ \\t])");

  private LogText() {}

  /** Fills a pattern of SLF4J. */
  static String format(String pattern, Object[] arguments) {
    if (arguments == null || arguments.length == 0) {
      return lines(pattern);
    }
    Object[] escaped = new Object[arguments.length];
    for (int i = 0; i < arguments.length; i++) {
      escaped[i] = value(MessageFormatter.basicArrayFormat("{}", new Object[] {arguments[i]}));
    }
    return MessageFormatter.basicArrayFormat(lines(pattern), escaped);
  }

  /** A text that has to stay within its line. */
  static String value(String text) {
    return isPlain(text) ? text : escape(IN_VALUE, text);
  }

  /** A text that may have several lines. */
  static String lines(String text) {
    return isPlain(text) ? text : escape(IN_LINES, text.replace("\r\n", "\n"));
  }

  /** Indents all lines but the first, so that none passes for an entry of the log. */
  static String indented(String text) {
    return text.indexOf('\n') < 0 ? text : UNINDENTED.matcher(text).replaceAll("\n  ");
  }

  private static boolean isPlain(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
        return false;
      }
    }
    return true;
  }

  private static String escape(Pattern unsafe, String text) {
    return unsafe
        .matcher(text)
        .replaceAll(
            found -> {
              byte[] bytes = found.group().getBytes(StandardCharsets.UTF_8);
              return Matcher.quoteReplacement(Quoted.escaped(bytes, 0, bytes.length));
            });
  }
}
