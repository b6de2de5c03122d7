package io.natrium.mqtt.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.codec.PacketType;
import io.natrium.mqtt.codec.PacketWriter;
import io.natrium.mqtt.codec.Property;
import io.natrium.mqtt.codec.PublishProperties;
import io.natrium.mqtt.codec.Utf8;
import io.natrium.mqtt.time.MessageAges;
import io.natrium.mqtt.time.WallClock;
import io.natrium.mqtt.topic.Topics;
import io.natrium.spi.session.Message;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Pattern;

/** Writes messages as PUBLISH packets. Guarded by the lock of whoever uses it. */
public final class PublishEncoder {

  private static final int RETAIN = 1;
  private static final int LONGEST_VALUE = 0xffff;
  private static final Pattern SENDER = Pattern.compile("(?iu)\\W*natrium-sender(-account)?\\W*");

  private final PacketWriter packet = new PacketWriter(512);
  private final PacketWriter properties = new PacketWriter(64);
  private byte[] subject = new byte[128];
  private byte[] topic = new byte[128];
  private int subjectLength;

  /** Of the topic that stands for {@link #subject}; 0 if none can. */
  private int topicLength;

  private boolean certificate;
  private boolean death;
  private int idAt;

  /** One bit for each property that the packet has; it may have each only once. */
  private int written;

  /**
   * Writes a message to {@link #packet}.
   *
   * @param prefix how many bytes of its subject come before those that stand for the topic
   * @param identifiers of the subscriptions by which it comes, up to the first 0
   * @param stored when a stream stored it, in ms since 1970; 0 for a live message
   * @return false if the message has expired, or no topic can stand for its subject
   */
  public boolean write(
      Message message,
      int prefix,
      int version,
      int qos,
      boolean retain,
      int[] identifiers,
      long stored) {
    translate(message, prefix);
    boolean bare = (version < 5 && stored == 0) || MessageOrigin.isBare(message);
    long expiry = bare ? PublishProperties.NEVER : MessageOrigin.expiry(message);
    long age =
        expiry == PublishProperties.NEVER || stored == 0
            ? 0
            : MessageAges.SYSTEM.ageOf(stored) / 1000;
    if (topicLength == 0 || (age > 0 && age >= expiry)) {
      return false;
    }
    packet.begin().writeData(topic, 0, topicLength);
    idAt = packet.position();
    if (qos > 0) {
      packet.writeShort(0);
    }
    if (version == 5) {
      beginProperties(identifiers, expiry - age);
      if (!bare) {
        lines(message);
      }
      if (stored == 0 && message.replyLength() > 0) {
        responseTopic(
            Topics.topicOf(message.buffer(), message.replyOffset(), message.replyLength()));
      }
      packet.writeProperties(properties);
    }
    if (death && message.payloadLength() > 0) {
      byte[] stamped = Sparkplug.withTimestamp(message.payload(), WallClock.millis());
      packet.write(stamped, 0, stamped.length);
    } else {
      packet.write(message.buffer(), message.payloadOffset(), message.payloadLength());
    }
    packet.end(PacketType.PUBLISH | qos << 1 | (retain || certificate ? RETAIN : 0));
    return true;
  }

  /** Finds the topic, unless the last message had the same subject. */
  private void translate(Message message, int prefix) {
    int start = message.subjectOffset() + prefix;
    int length = message.subjectLength() - prefix;
    if (Arrays.equals(subject, 0, subjectLength, message.buffer(), start, start + length)) {
      return;
    }
    if (subject.length < length) {
      subject = new byte[length * 2];
      topic = new byte[length * 2];
    }
    System.arraycopy(message.buffer(), start, subject, 0, length);
    subjectLength = length;
    int end = Topics.toTopic(subject, 0, length, topic, 0);
    topicLength = end <= LONGEST_VALUE && Topics.isName(topic, 0, end) ? end : 0;
    certificate = Sparkplug.isCertificate(message, prefix);
    death = Sparkplug.isDeath(message, prefix);
  }

  /** The last packet, valid until the next one. */
  public PacketWriter packet() {
    return packet;
  }

  /** Where in the array of the last packet its identifier is to be. */
  public int idAt() {
    return idAt;
  }

  private void beginProperties(int[] identifiers, long expiry) {
    properties.begin();
    written = 0;
    for (int i = 0; identifiers[i] != 0; i++) {
      properties.writeByte(Property.SUBSCRIPTION_ID).writeVariable(identifiers[i]);
    }
    if (expiry != PublishProperties.NEVER) {
      properties.writeByte(Property.MESSAGE_EXPIRY).writeInt(expiry);
    }
  }

  private boolean isFirst(int property) {
    boolean first = (written & 1 << property) == 0;
    written |= 1 << property;
    return first;
  }

  private void responseTopic(byte[] name) {
    if (Topics.isName(name, 0, name.length)) {
      data(Property.RESPONSE_TOPIC, name);
    }
  }

  /** Writes what the headers say. */
  private void lines(Message message) {
    String block =
        new String(message.buffer(), message.headerOffset(), message.headerLength(), ISO_8859_1);
    int at = block.indexOf("\r\n") + 2;
    for (int end = block.indexOf("\r\n", at); at > 1 && end > at; end = block.indexOf("\r\n", at)) {
      int colon = block.indexOf(':', at);
      if (colon > at && colon < end) {
        String name = block.substring(at, colon);
        line(name, block.substring(colon + 1, end));
      }
      at = end + 2;
    }
  }

  private void line(String name, String value) {
    switch (name) {
      case Headers.CONTENT_TYPE -> text(Property.CONTENT_TYPE, value.strip());
      case Headers.ESCAPED_TYPE -> data(Property.CONTENT_TYPE, Headers.unescape(value));
      case Headers.FORMAT, Headers.BINARY -> {
        if (isFirst(Property.PAYLOAD_FORMAT)) {
          properties
              .writeByte(Property.PAYLOAD_FORMAT)
              .writeByte(name.equals(Headers.FORMAT) ? 1 : 0);
        }
      }
      case Headers.RESPONSE -> responseTopic(Headers.unescape(value.strip()));
      case Headers.CORRELATION -> {
        try {
          data(Property.CORRELATION_DATA, Base64.getDecoder().decode(value.strip()));
        } catch (IllegalArgumentException notOurs) {
          pair(name.getBytes(ISO_8859_1), value.getBytes(ISO_8859_1));
        }
      }
      case Headers.USER -> {
        int equals = value.indexOf('=');
        if (equals >= 0 && !isSender(Headers.unescape(value.substring(0, equals)))) {
          pair(
              Headers.unescape(value.substring(0, equals)),
              Headers.unescape(value.substring(equals + 1)));
        }
      }
      default -> {
        if (!Headers.isInternal(name)) {
          pair(name.getBytes(ISO_8859_1), withoutBlank(value).getBytes(ISO_8859_1));
        }
      }
    }
  }

  /** The server never escapes a verified sender, and the kernel does not look into escapes. */
  private static boolean isSender(byte[] name) {
    return SENDER.matcher(new String(name, UTF_8)).matches();
  }

  /** NATS clients write a blank behind the colon. */
  private static String withoutBlank(String value) {
    return value.startsWith(" ") ? value.substring(1) : value;
  }

  private void text(int property, String latin) {
    data(property, latin.getBytes(ISO_8859_1));
  }

  private void data(int property, byte[] value) {
    boolean binary = property == Property.CORRELATION_DATA;
    if (value.length <= LONGEST_VALUE
        && (binary || Utf8.isText(value, 0, value.length))
        && isFirst(property)) {
      properties.writeByte(property).writeData(value, 0, value.length);
    }
  }

  private void pair(byte[] name, byte[] value) {
    byte[] key = readable(name);
    byte[] text = readable(value);
    if (key.length <= LONGEST_VALUE && text.length <= LONGEST_VALUE) {
      properties.writeByte(Property.USER);
      properties.writeData(key, 0, key.length).writeData(text, 0, text.length);
    }
  }

  /** Headers of NATS may have any bytes, properties may not. */
  private static byte[] readable(byte[] bytes) {
    return Utf8.isText(bytes, 0, bytes.length)
        ? bytes
        : new String(bytes, UTF_8).replace('\0', ' ').getBytes(UTF_8);
  }
}
