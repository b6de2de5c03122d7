package io.natrium.jetstream.consumer.protocol;

import io.natrium.spi.config.GoDuration;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;

/** What a client says about a message that it got. */
public enum Acknowledgement {
  /** It is dealt with. */
  ACK,
  /** It is to be delivered again. */
  NAK,
  /** It takes longer. */
  PROGRESS,
  /** It is dealt with, and more may come. */
  NEXT,
  /** It is not to be delivered again. */
  TERM,
  /** The stream of dead letters has it, or says why not; see {@code DeadLetters}. */
  STORED,
  /** Nothing that a consumer knows. */
  UNKNOWN;

  private static final int VERB = 4;

  /** Reads the payload of a message. */
  public static Acknowledgement of(Message message) {
    byte[] bytes = message.buffer();
    int at = message.payloadOffset();
    int length = message.payloadLength();
    if (length == 0) {
      // A stream that turns a dead letter away answers on this subject, with a status alone.
      return message.headerLength() > 0 && HeaderBlock.of(message).startsWith("NATS/1.0 503")
          ? UNKNOWN
          : ACK;
    }
    if (length < VERB) {
      return length == 3 && bytes[at] == '+' && bytes[at + 1] == 'O' && bytes[at + 2] == 'K'
          ? ACK
          : UNKNOWN;
    }
    int verb =
        bytes[at] << 24
            | (bytes[at + 1] & 0xFF) << 16
            | (bytes[at + 2] & 0xFF) << 8
            | bytes[at + 3] & 0xFF;
    return switch (verb) {
      case '+' << 24 | 'A' << 16 | 'C' << 8 | 'K' -> length == VERB ? ACK : UNKNOWN;
      case '-' << 24 | 'N' << 16 | 'A' << 8 | 'K' -> NAK;
      case '+' << 24 | 'W' << 16 | 'P' << 8 | 'I' -> length == VERB ? PROGRESS : UNKNOWN;
      case '+' << 24 | 'N' << 16 | 'X' << 8 | 'T' -> NEXT;
      case '+' << 24 | 'T' << 16 | 'E' << 8 | 'R' ->
          length > VERB && bytes[at + VERB] == 'M' ? TERM : UNKNOWN;
      default -> bytes[at] == '{' ? STORED : UNKNOWN;
    };
  }

  /** What stands behind the word: a delay, a reason, a request. */
  public String argument(Message message) {
    int word = this == TERM ? VERB + 1 : this == STORED ? 0 : VERB;
    return message.payloadLength() <= word
        ? ""
        : new String(
                message.buffer(),
                message.payloadOffset() + word,
                message.payloadLength() - word,
                java.nio.charset.StandardCharsets.UTF_8)
            .strip();
  }

  /** The delay that a NAK asks for in ns, 0 for none or one that cannot be read. */
  public static long delay(String argument) {
    if (argument.isEmpty()) {
      return 0;
    }
    try {
      return argument.startsWith("{")
          ? JsonObject.read(argument).number("delay")
          : GoDuration.parse(argument).toNanos();
    } catch (JsonException | IllegalArgumentException e) {
      return 0; // delivered again at once, as without a delay
    }
  }
}
