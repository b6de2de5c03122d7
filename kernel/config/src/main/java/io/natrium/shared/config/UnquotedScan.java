package io.natrium.shared.config;

import io.natrium.spi.config.LookAlikes;

/**
 * Follows the lexer, which alone knows where strings and comments are, and searches the text
 * between them for {@link PastedCharacters}. Owner: the thread of the lexer.
 */
final class UnquotedScan {
  private final char[] text;
  private final PastedCharacters.Listener listener;
  private int scanned;
  private int lastSkipStart;

  // Lines are counted only up to a finding, so a clean text does not pay for it.
  private int counted;
  private int line = 1;
  private int lineStart;

  UnquotedScan(char[] text, PastedCharacters.Listener listener) {
    this.text = text;
    this.listener = listener;
  }

  /** Scans up to a string or comment, and leaves that out. */
  void skip(int from, int to) {
    scanTo(from);
    lastSkipStart = from;
    scanned = to;
  }

  /** Reports only the first of a run of equal characters. */
  void scanTo(int end) {
    int previous = -1;
    while (scanned < end) {
      int c = text[scanned];
      if (c < ' ' || c > '~' || c == '`') { // no call for most characters, as in the lexer
        c = Character.codePointAt(text, scanned);
        if (c != previous && LookAlikes.isSuspect(c)) {
          report(c, scanned);
        }
      }
      previous = c;
      scanned += c > Character.MAX_VALUE ? 2 : 1;
    }
  }

  /**
   * Explains a syntax error right after a string. If a look-alike was meant to close that string,
   * it has run on to the opening quote of the next.
   */
  void failedAt(int offset) {
    if (offset == scanned + 1 && (text[scanned] == '"' || text[scanned] == '\'')) {
      for (int at = lastSkipStart; at < scanned; at++) {
        if (LookAlikes.isQuote(text[at])) {
          report(text[at], at);
        }
      }
    }
  }

  private void report(int codePoint, int offset) {
    for (; counted < offset; counted++) {
      if (text[counted] == '\n') {
        line++;
        lineStart = counted;
      }
    }
    listener.found(codePoint, line, offset - lineStart);
  }
}
