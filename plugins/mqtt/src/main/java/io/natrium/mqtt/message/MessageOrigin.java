package io.natrium.mqtt.message;

import io.natrium.mqtt.codec.ConnectProperties;
import io.natrium.mqtt.codec.PublishProperties;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.Arrays;

/** What the headers of a message say of the publish that it was. Thread: any. */
public final class MessageOrigin {

  /** The header with the correlation data, in Base64. */
  public static final String CORRELATION = Headers.CORRELATION;

  private static final int DIGIT = Headers.BEGIN.length;
  private static final byte[] REPUBLISHED = Headers.bytes("\nNats-Stream:");

  /** Length of the shortest headers of a publish. */
  private static final int BARE = DIGIT + 5;

  private MessageOrigin() {}

  /** The QoS with which a message was published; 0 for one that does not come from MQTT. */
  public static int qos(Message message) {
    int digit = isPublish(message) ? message.buffer()[message.headerOffset() + DIGIT] - '0' : 0;
    return digit >= 0 && digit <= 2 ? digit : 0;
  }

  /** Whether it was published as one to be retained. */
  public static boolean isRetained(Message message) {
    if (!isPublish(message)) {
      return false;
    }
    int flags = Character.digit(message.buffer()[message.headerOffset() + DIGIT + 1], 16);
    return flags > 0 && (flags & 1) == 1;
  }

  /** For how many seconds it is of use, {@link PublishProperties#NEVER} for ever. */
  public static long expiry(Message message) {
    String seconds =
        isBare(message) ? null : HeaderBlock.value(HeaderBlock.of(message), Headers.EXPIRY);
    boolean valid =
        seconds != null
            && !seconds.isEmpty()
            && seconds.length() <= 10
            && seconds.chars().allMatch(each -> each >= '0' && each <= '9');
    return valid
        ? Math.min(Long.parseLong(seconds), ConnectProperties.FOR_EVER)
        : PublishProperties.NEVER;
  }

  /**
   * The highest QoS for a message that a consumer brings, 0 if it reaches the client by another
   * way. An application's stream is the source only of messages that are not {@linkplain
   * #isOriginal original}, and the stream of another account's devices only of theirs.
   */
  public static int storedQos(Message message, Sender client) {
    String source =
        isBare(message) ? null : HeaderBlock.value(HeaderBlock.of(message), "Nats-Stream-Source");
    if (source == null) {
      return client.isForeign(message) ? 0 : qos(message);
    }
    if (source.startsWith("$MQTT_msgs:")) {
      return isOriginal(message) ? qos(message) : 0;
    }
    return isOriginal(message) ? 0 : 2;
  }

  /** Whether its publisher was told that the stream of its subject has refused it. */
  public static boolean isRefused(Message message) {
    return !isBare(message) && HeaderBlock.value(HeaderBlock.of(message), "Nmqtt-Refused") != null;
  }

  /** Whether the headers say nothing but how and by whom it was published. */
  static boolean isBare(Message message) {
    int second = secondHeader(message);
    int rest = message.headerOffset() + message.headerLength() - second - Headers.LINE_END.length;
    return second < 0
        ? message.headerLength() == 0
        : rest == 0 || (rest == Sender.LENGTH && Sender.find(message) >= 0);
  }

  /** Where the line behind {@code Nmqtt-Pub} begins, -1 for a message without that header. */
  static int secondHeader(Message message) {
    int behind = message.headerOffset() + DIGIT + 1;
    return isPublish(message) ? behind + (message.buffer()[behind] == '\r' ? 2 : 3) : -1;
  }

  /**
   * Whether it is the publish of an MQTT client itself, which is stored for sessions. A copy that a
   * stream republishes has the same headers, and those of the stream behind them.
   */
  public static boolean isOriginal(Message message) {
    if (!isPublish(message)) {
      return false;
    }
    byte[] bytes = message.buffer();
    int last = message.headerOffset() + message.headerLength() - REPUBLISHED.length;
    for (int at = message.headerOffset() + DIGIT; at < last; at++) {
      if (bytes[at] == '\n'
          && Arrays.equals(
              bytes, at, at + REPUBLISHED.length, REPUBLISHED, 0, REPUBLISHED.length)) {
        return false;
      }
    }
    return true;
  }

  /** Whether an MQTT client published the message. */
  public static boolean isPublish(Message message) {
    int start = message.headerOffset();
    return message.headerLength() >= BARE
        && Arrays.equals(
            message.buffer(), start, start + DIGIT, Headers.BEGIN, 0, Headers.BEGIN.length);
  }
}
