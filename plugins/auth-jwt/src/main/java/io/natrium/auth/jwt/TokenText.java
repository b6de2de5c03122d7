package io.natrium.auth.jwt;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the JWT in the text of a file. Stateless. */
final class TokenText {

  /** A token between lines of dashes, as nsc writes it. */
  private static final Pattern DECORATED =
      Pattern.compile("---\\h*\\R\\s*+([\\w\\-.=]++)\\h*\\R\\s*+---");

  private TokenText() {}

  static String of(String text) {
    Matcher decorated = DECORATED.matcher(text);
    return decorated.find() ? decorated.group(1) : text.strip();
  }
}
