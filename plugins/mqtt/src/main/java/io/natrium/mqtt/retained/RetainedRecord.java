package io.natrium.mqtt.retained;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.codec.PublishProperties;
import io.natrium.mqtt.message.MessageOrigin;
import io.natrium.mqtt.time.MessageAges;
import io.natrium.mqtt.topic.Topics;
import io.natrium.shared.jetstream.StoredPlace;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;

/** Retained messages as nats-server stores them, with the properties of MQTT 5 behind. */
final class RetainedRecord {
  private static final String LINE_END = "\r\n";
  private static final String FLAGS = "Nmqtt-RFlags";
  private static final String SERVER = "Nmqtt-ROrigin";
  private static final String USER = "Nmqtt-RSource";

  /** A record stays at least so long, so that every server sees it replace the former one. */
  private static final long SHORTEST_SECONDS = 60;

  private RetainedRecord() {}

  static Message of(Message live, int qos, String user, String server) {
    boolean gone = live.payloadLength() == 0;
    long expiry = gone ? 0 : MessageOrigin.expiry(live);
    byte[] topic = Topics.topicOf(live.buffer(), live.subjectOffset(), live.subjectLength());
    StringBuilder headers = new StringBuilder(256).append("NATS/1.0");
    line(headers, "Nmqtt-RTopic").append(new String(topic, ISO_8859_1));
    line(headers, FLAGS).append(gone ? "-" : "").append(1 + 2 * qos);
    line(headers, SERVER).append(server);
    if (!user.isEmpty()) {
      String name = new String(user.getBytes(UTF_8), ISO_8859_1);
      line(headers, USER).append(name.replace('\r', ' ').replace('\n', ' '));
    }
    if (expiry != PublishProperties.NEVER) {
      line(headers, "Nats-TTL").append(Math.max(SHORTEST_SECONDS, expiry)).append('s');
    }
    String block = HeaderBlock.of(live);
    for (int at = block.indexOf(LINE_END), end; at >= 0; at = end) {
      end = block.indexOf(LINE_END, at + 2);
      if (end > at + 2 && !block.startsWith("Nmqtt-Pub:", at + 2)) {
        headers.append(block, at, end);
      }
    }
    byte[] all = headers.append(LINE_END + LINE_END).toString().getBytes(ISO_8859_1);
    return live.copyAs(RetainedMessages.PREFIX + live.subject(), null, all);
  }

  private static StringBuilder line(StringBuilder headers, String name) {
    return headers.append(LINE_END).append(name).append(':');
  }

  /** When the stream drops a record at the earliest, as a time of {@link MessageAges}. */
  static long dropped(Message retained, StoredPlace place) {
    long expiry = retained.payloadLength() == 0 ? 0 : MessageOrigin.expiry(retained);
    return expiry == PublishProperties.NEVER
        ? Long.MAX_VALUE
        : MessageAges.SYSTEM.storedAt(place.time()) + Math.max(SHORTEST_SECONDS, expiry) * 1000;
  }

  static RetainedEntry entry(Message retained, StoredPlace place, String server) {
    String headers = HeaderBlock.of(retained);
    long expiry = MessageOrigin.expiry(retained);
    return new RetainedEntry(
        place.sequence(),
        place.time(),
        expiry == PublishProperties.NEVER
            ? Long.MAX_VALUE
            : MessageAges.SYSTEM.storedAt(place.time()) + expiry * 1000,
        server.equals(HeaderBlock.value(headers, SERVER))
            ? HeaderBlock.value(headers, USER)
            : null);
  }

  /** The QoS with which a retained message was published. */
  static int qos(Message retained) {
    String flags = HeaderBlock.value(HeaderBlock.of(retained), FLAGS);
    int digit = flags == null || flags.isEmpty() ? 0 : Character.digit(flags.charAt(0), 16);
    return digit < 0 ? 0 : digit >> 1 & 3;
  }
}
