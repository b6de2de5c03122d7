package io.natrium.jetstream.index;

import io.natrium.spi.subject.Subjects;
import java.util.Arrays;

/** A subject that may have wildcards, cut into tokens. Immutable. */
public final class SubjectPattern {

  private final byte[] text;

  /** Where each token begins, and one more than where the last ends. A final {@code >} is none. */
  private final int[] starts;

  private final boolean isOpen;
  private final boolean isLiteral;

  /** Takes a text, which must not change afterwards. */
  public SubjectPattern(byte[] text) {
    this.text = text;
    int[] found = new int[text.length + 1];
    int tokens = 0;
    int at = 0;
    while (at < text.length && !(text[at] == '>' && at + 1 == text.length)) {
      at = Subjects.tokenEnd(text, at, text.length) + 1;
      found[++tokens] = at;
    }
    starts = Arrays.copyOf(found, tokens + 1);
    isOpen = at < text.length;
    isLiteral = !Subjects.hasWildcard(text, 0, text.length);
  }

  /** Whether it has no wildcard. */
  public boolean isLiteral() {
    return isLiteral;
  }

  byte[] text() {
    return text;
  }

  /** Whether it ends with {@code >}. */
  boolean isOpen() {
    return isOpen;
  }

  /** The number of tokens without a final {@code >}. */
  int tokens() {
    return starts.length - 1;
  }

  int start(int token) {
    return starts[token];
  }

  int length(int token) {
    return starts[token + 1] - starts[token] - 1;
  }

  /** Whether a token is {@code *}. */
  boolean isAny(int token) {
    return length(token) == 1 && text[starts[token]] == '*';
  }

  /** Whether it matches a subject. */
  public boolean matches(byte[] subject, int offset, int length) {
    int end = offset + length;
    int at = offset;
    for (int token = 0; token < tokens(); token++) {
      if (at >= end) {
        return false;
      }
      if (isAny(token)) {
        at = Subjects.tokenEnd(subject, at, end) + 1;
        continue;
      }
      for (int own = starts[token]; own < starts[token + 1] - 1; own++) {
        if (at == end || subject[at++] != text[own]) {
          return false;
        }
      }
      if (at < end && subject[at] != '.') {
        return false;
      }
      at++;
    }
    return isOpen == at < end;
  }
}
