package io.natrium.kernel.json;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Reads the objects that nearly every peer sends: flat ones of plain texts, whole numbers and
 * words. Leaves all others to Jackson, wrong ones included. That spares the first login the setup
 * of Jackson; decisions.md has the figure. Used once, by one thread.
 */
final class FlatObject {

  /** Far below the limits that Jackson has for texts and names. */
  private static final int LONGEST = 32 * 1024;

  private static final int MOST_DIGITS = 18;
  private static final Object OTHER = new Object();

  private final String text;
  private int at;

  private FlatObject(String text) {
    this.text = text;
  }

  /** The members of an object, or null if this is not a flat one. */
  static Map<String, Object> read(String text) {
    return text.length() > LONGEST ? null : new FlatObject(text).members();
  }

  private Map<String, Object> members() {
    Map<String, Object> members = new LinkedHashMap<>();
    if (!next('{')) {
      return null;
    }
    if (!next('}')) {
      do {
        Object name = next('"') ? plainText() : OTHER;
        Object value = name != OTHER && next(':') ? value() : OTHER;
        if (value == OTHER) {
          return null;
        }
        members.put((String) name, value);
      } while (next(','));
      if (!next('}')) {
        return null;
      }
    }
    blanks();
    return at == text.length() ? members : null;
  }

  private Object value() {
    if (next('"')) {
      return plainText();
    }
    if (word("true")) {
      return true;
    }
    if (word("false")) {
      return false;
    }
    return word("null") ? null : number();
  }

  /** Without escapes; the quote before it is read. */
  private Object plainText() {
    int begin = at;
    while (at < text.length()) {
      char c = text.charAt(at++);
      if (c == '"') {
        return text.substring(begin, at - 1);
      }
      if (c == '\\' || c < ' ') {
        return OTHER;
      }
    }
    return OTHER;
  }

  private Object number() {
    int begin = at;
    long number = 0;
    while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
      number = number * 10 + text.charAt(at++) - '0';
    }
    int digits = at - begin;
    // What follows a number other than a comma or a brace is found by the caller.
    return digits == 0 || digits > MOST_DIGITS || (digits > 1 && text.charAt(begin) == '0')
        ? OTHER
        : (Object) number;
  }

  private boolean word(String word) {
    boolean there = text.startsWith(word, at);
    at += there ? word.length() : 0;
    return there;
  }

  /** Takes a character and the blanks before it, if it is there. */
  private boolean next(char wanted) {
    blanks();
    boolean there = at < text.length() && text.charAt(at) == wanted;
    at += there ? 1 : 0;
    return there;
  }

  private void blanks() {
    while (at < text.length() && isBlank(text.charAt(at))) {
      at++;
    }
  }

  private static boolean isBlank(char c) {
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
  }
}
