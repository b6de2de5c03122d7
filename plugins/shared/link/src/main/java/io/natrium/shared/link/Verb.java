package io.natrium.shared.link;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;

/** The operations between servers that are no messages. */
public enum Verb {
  RS_PLUS("RS+"),
  RS_MINUS("RS-"),
  LS_PLUS("LS+"),
  LS_MINUS("LS-"),
  A_PLUS("A+"),
  A_MINUS("A-"),
  PING("PING"),
  PONG("PONG"),
  INFO("INFO"),
  CONNECT("CONNECT"),
  OK("+OK"),
  ERROR("-ERR");

  private static final Verb[] ALL = values();

  private final byte[] text;

  Verb(String text) {
    this.text = text.getBytes(US_ASCII);
  }

  /** The verb of that text, null if there is none. */
  static Verb of(byte[] buffer, int start, int end) {
    for (Verb verb : ALL) {
      if (Arrays.equals(buffer, start, end, verb.text, 0, verb.text.length)) {
        return verb;
      }
    }
    return null;
  }

  @Override
  public String toString() {
    return new String(text, US_ASCII);
  }
}
