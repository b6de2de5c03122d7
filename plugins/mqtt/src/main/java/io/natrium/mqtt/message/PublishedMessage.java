package io.natrium.mqtt.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.mqtt.codec.ConnectPacket;
import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.codec.PacketReader;
import io.natrium.mqtt.codec.PublishProperties;
import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.mqtt.topic.Topics;
import io.natrium.spi.session.Message;
import java.util.Arrays;
import java.util.Base64;

/**
 * A publish of MQTT as a message for subscribers, and as one for a stream: the same bytes, with a
 * prefix to the subject. Owned by one loop, which composes one after another; the messages are
 * valid until the next one.
 */
public final class PublishedMessage {

  /** What the subject begins with in the stream of messages. */
  public static final String STORED = "$MQTT.msgs.";

  /** The most bytes of headers that a message without properties has. */
  public static final int OWN_HEADERS = 64;

  private static final byte[] PREFIX = Headers.bytes(STORED);
  private static final int SMALL = 64 * 1024;

  private static final byte[] NONE = {};

  private final Message live = new Message();
  private final Message stored = new Message();
  private final StringBuilder lines = new StringBuilder();
  private byte[] bytes = NONE;
  private byte[] storedBytes = NONE;

  /** The message of a will. It has no reply subject, since no permission is checked for that. */
  public static Message of(ConnectPacket.Will will, Sender sender) throws PacketException {
    PublishProperties properties = new PublishProperties().clear();
    if (will.properties().length > 0) {
      properties.readWill(new PacketReader().on(will.properties(), 0, will.properties().length));
    }
    int flags = will.qos() << 1 | (will.retain() ? 1 : 0);
    PacketReader payload = new PacketReader().on(will.payload(), 0, will.payload().length);
    PublishedMessage message = new PublishedMessage();
    message.compose(flags, will.topic(), 0, will.topic().length, properties, sender, payload);
    return message.live.reply(0, 0).copy();
  }

  /**
   * Composes a message.
   *
   * @param first first byte of the packet
   * @param sender who publishes, null where nobody asks for it
   * @param payload what is left of the packet
   * @throws PacketException if no subject can stand for the topic
   */
  public void compose(
      int first,
      byte[] topic,
      int topicOffset,
      int topicLength,
      PublishProperties properties,
      Sender sender,
      PacketReader payload)
      throws PacketException {
    int payloadLength = payload.left();
    lines.setLength(0);
    if (!properties.isEmpty()) {
      describe(properties);
    }
    int reply = Topics.mostSubject(Math.max(0, properties.response().length()));
    int subject = Topics.mostSubject(topicLength);
    bytes = withRoom(bytes, subject + OWN_HEADERS + lines.length() + payloadLength + reply);
    int at = Topics.toSubject(topic, topicOffset, topicLength, bytes, 0);
    if (at == 0) {
      throw PacketException.violation("topic cannot be empty");
    }
    if (at < 0) {
      throw new PacketException(
          ReasonCode.TOPIC_NAME_INVALID,
          "the topic "
              + Topics.shown(topic, topicOffset, topicLength)
              + " of a publish has wildcards or control characters, or is too long");
    }
    int headers = at;
    at = put(Headers.BEGIN, at);
    bytes[at++] = (byte) ('0' + (first >> 1 & 3));
    if ((first & 1) == 1) {
      bytes[at++] = (byte) ('0' + (first & 7)); // the flags, of which one says that it is retained
    }
    at = put(Headers.LINE_END, at);
    if (sender != null) {
      at = put(sender.line(), at);
    }
    for (int i = 0; i < lines.length(); i++) {
      bytes[at++] = (byte) lines.charAt(i);
    }
    at = put(Headers.LINE_END, at);
    System.arraycopy(payload.bytes(), payload.position(), bytes, at, payloadLength);
    live.wrap(bytes).subject(0, headers);
    live.headers(headers, at - headers).payload(at, payloadLength);
    if (properties.response().isThere()) {
      reply(properties, at + payloadLength);
    }
  }

  /** A response topic is the reply subject, if it can be one. */
  private void reply(PublishProperties properties, int at) throws PacketException {
    PublishProperties.Place topic = properties.response();
    if (!Topics.isName(properties.bytes(), topic.offset(), topic.length())) {
      throw PacketException.violation(
          "the response topic "
              + Topics.shown(properties.bytes(), topic.offset(), topic.length())
              + " is empty or has wildcards");
    }
    int end = Topics.toSubject(properties.bytes(), topic.offset(), topic.length(), bytes, at);
    if (end > at && !Topics.isReserved(properties.bytes(), topic.offset(), topic.length())) {
      live.reply(at, end - at);
    }
  }

  private void describe(PublishProperties properties) {
    byte[] from = properties.bytes();
    if (properties.hasFormat()) {
      line(properties.isText() ? Headers.FORMAT : Headers.BINARY).append("1\r\n");
    }
    if (properties.expiry() != PublishProperties.NEVER) {
      line(Headers.EXPIRY).append(properties.expiry()).append("\r\n");
    }
    PublishProperties.Place type = properties.contentType();
    if (type.isThere()) {
      String text = new String(from, type.offset(), type.length(), ISO_8859_1);
      if (text.equals(text.strip()) && text.indexOf('\r') < 0 && text.indexOf('\n') < 0) {
        line(Headers.CONTENT_TYPE).append(text);
      } else {
        Headers.escape(from, type.offset(), type.length(), line(Headers.ESCAPED_TYPE));
      }
      lines.append("\r\n");
    }
    PublishProperties.Place response = properties.response();
    if (response.isThere()) {
      line(Headers.RESPONSE);
      Headers.escape(from, response.offset(), response.length(), lines);
      lines.append("\r\n");
    }
    PublishProperties.Place data = properties.correlation();
    if (data.isThere()) {
      byte[] copy = Arrays.copyOfRange(from, data.offset(), data.offset() + data.length());
      line(Headers.CORRELATION).append(Base64.getEncoder().encodeToString(copy)).append("\r\n");
    }
    for (int i = 0; i < properties.pairCount(); i++) {
      pair(properties, i);
    }
  }

  private void pair(PublishProperties properties, int number) {
    byte[] from = properties.bytes();
    int name = properties.pair(number, 0);
    int nameLength = properties.pair(number, 1);
    int value = properties.pair(number, 2);
    int valueLength = properties.pair(number, 3);
    if (Headers.isPlain(properties, number)) {
      lines.append(new String(from, name, nameLength, ISO_8859_1)).append(':');
      lines.append(new String(from, value, valueLength, ISO_8859_1));
    } else {
      line(Headers.USER);
      Headers.escape(from, name, nameLength, lines);
      lines.append('=');
      Headers.escape(from, value, valueLength, lines);
    }
    lines.append("\r\n");
  }

  private StringBuilder line(String name) {
    return lines.append(name).append(':');
  }

  private static byte[] withRoom(byte[] array, int most) {
    return most <= array.length ? array : new byte[most];
  }

  /** Ends the life of the messages, and frees the memory of large ones. */
  public void release() {
    if (bytes.length > SMALL) {
      bytes = NONE;
      live.wrap(NONE);
    }
    if (storedBytes.length > SMALL) {
      storedBytes = NONE;
      stored.wrap(NONE);
    }
    if (lines.capacity() > SMALL) {
      lines.setLength(0);
      lines.trimToSize();
    }
  }

  private int put(byte[] what, int at) {
    System.arraycopy(what, 0, bytes, at, what.length);
    return at + what.length;
  }

  /** The message for subscribers. */
  public Message live() {
    return live;
  }

  /** A message as the stream takes it; its subject begins with {@link #STORED}. */
  public Message stored(Message routed) {
    int headers = PREFIX.length + routed.subjectLength();
    int payload = headers + routed.headerLength();
    storedBytes = withRoom(storedBytes, payload + routed.payloadLength());
    byte[] from = routed.buffer();
    System.arraycopy(PREFIX, 0, storedBytes, 0, PREFIX.length);
    System.arraycopy(
        from, routed.subjectOffset(), storedBytes, PREFIX.length, routed.subjectLength());
    System.arraycopy(from, routed.headerOffset(), storedBytes, headers, routed.headerLength());
    System.arraycopy(from, routed.payloadOffset(), storedBytes, payload, routed.payloadLength());
    stored.wrap(storedBytes).subject(0, headers).headers(headers, routed.headerLength());
    return stored.payload(payload, routed.payloadLength());
  }
}
