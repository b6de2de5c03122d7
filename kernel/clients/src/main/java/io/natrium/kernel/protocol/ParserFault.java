package io.natrium.kernel.protocol;

import io.natrium.spi.wire.Quoted;

/** Describes unparsable bytes with the words and numbers of nats-server. Stateless. */
final class ParserFault {

  private static final int MOST_SHOWN = 32;
  private static final int PAYLOAD_END = 41;

  private static final String[] VERBS = {
    "+ok", "-err ", "connect", "hpub ", "pub ", "ping", "pong", "sub ", "unsub ", "info"
  };

  /** By verb the state of nats-server's parser after its first letter. */
  private static final int[] STATES = {1, 4, 10, 18, 29, 33, 36, 43, 59, 71};

  private ParserFault() {}

  /** A line that begins with no verb. */
  static String inVerb(byte[] buffer, int start, int line, int end) {
    int state = 0;
    int longest = 0;
    for (int i = 0; i < VERBS.length; i++) {
      int known = matching(VERBS[i], buffer, line, end);
      if (known > longest) {
        longest = known;
        state = STATES[i] + known - 1;
      }
    }
    return describe(state, buffer, start, line + longest, end);
  }

  private static int matching(String verb, byte[] buffer, int line, int end) {
    int count = 0;
    while (count < verb.length()
        && line + count < end
        && (buffer[line + count] | 0x20) == verb.charAt(count)) {
      count++;
    }
    return count;
  }

  /** A payload without line end. */
  static String behindPayload(byte[] buffer, int start, int payloadEnd, int end) {
    int returned = buffer[payloadEnd] == '\r' ? 1 : 0;
    return describe(PAYLOAD_END + returned, buffer, start, payloadEnd + returned, end);
  }

  /** As in nats-server the last byte is missing where there are fewer than are shown. */
  private static String describe(int state, byte[] buffer, int start, int at, int end) {
    int length = Math.max(0, Math.min(MOST_SHOWN, end - at - 1));
    return "state="
        + state
        + ", i="
        + (at - start)
        + ": proto='"
        + Quoted.of(buffer, at, length)
        + "...'";
  }
}
