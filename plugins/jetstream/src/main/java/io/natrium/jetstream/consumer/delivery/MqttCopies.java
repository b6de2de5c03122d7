package io.natrium.jetstream.consumer.delivery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.ingest.MqttHeaders;
import io.natrium.jetstream.ingest.PublishHeader;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Makes the copies that MQTT sessions get of the messages of an application's stream. Owner: the
 * shard.
 */
final class MqttCopies {

  /** Seconds for which a refused message waits for the devices that were connected. */
  private static final long REFUSED_EXPIRY = 60;

  private static final long FOR_EVER = Long.MAX_VALUE;

  private final PublishHeaders headers = new PublishHeaders();

  /**
   * The copy of a message, which is the message itself if nothing has to change. Null if it has
   * expired, or if no NATS client has published it to this stream.
   *
   * @param age in ns
   */
  @Nullable Message of(Message message, StreamConfig stream, long age) {
    try {
      headers.read(message);
      if (!isPublish(message, stream)) {
        return null;
      }
      long lifetime = lifetime(stream);
      long left = lifetime == FOR_EVER ? FOR_EVER : lifetime - TimeUnit.NANOSECONDS.toSeconds(age);
      if (left <= 0) {
        return null;
      }
      return left == FOR_EVER && !headers.has(PublishHeader.MSG_ID)
          ? message
          : withExpiry(message, left);
    } finally {
      headers.release();
    }
  }

  /**
   * What is kept of a publish that the stream has refused; null for nothing. If the publisher has
   * been told, it is only for the devices that are connected, as it is for other subscribers. With
   * a message ID it is for none, because the publisher relies on a single delivery of its retry.
   */
  @Nullable Message ofRefused(Message publish, boolean isAnswered) {
    boolean hasId = headers.read(publish).has(PublishHeader.MSG_ID);
    headers.release();
    if (!isAnswered) {
      return publish.copy().reply(0, 0);
    }
    if (hasId) {
      return null;
    }
    Message marked = with(publish, HeaderBlock.of(publish), "Nmqtt-Refused", "1");
    return with(marked, HeaderBlock.of(marked), "Nats-TTL", Long.toString(REFUSED_EXPIRY));
  }

  /** Sessions have the publishes of devices already, and a dead letter keeps its first subject. */
  private boolean isPublish(Message message, StreamConfig stream) {
    if (headers.has(PublishHeader.STREAM_SOURCE)
        || headers.has(PublishHeader.MARKER_REASON)
        || MqttHeaders.isOfDevice(message)) {
      return false;
    }
    boolean mayBeForeign =
        stream.subjectTransform().isPresent()
            || (headers.has(PublishHeader.MSG_ID)
                && HeaderBlock.value(HeaderBlock.of(message), "Natrium-Reason") != null);
    return !mayBeForeign || stream.subjects().stream().anyMatch(own -> matches(own, message));
  }

  private static boolean matches(String subject, Message message) {
    return Subjects.matches(
        subject.getBytes(UTF_8),
        message.buffer(),
        message.subjectOffset(),
        message.subjectLength());
  }

  /** In seconds, rounded up. */
  private long lifetime(StreamConfig stream) {
    long ttl = headers.ttl();
    long byStream =
        stream.maxAge().isZero() || ttl == PublishHeaders.NEVER
            ? FOR_EVER
            : stream.maxAge().minusNanos(1).toSeconds() + 1;
    long byExpiry = headers.has(PublishHeader.MQTT_EXPIRY) ? MqttHeaders.ttl(headers) - 1 : 0;
    return Math.min(
        byStream, Math.min(ttl > 0 ? ttl : FOR_EVER, byExpiry > 0 ? byExpiry : FOR_EVER));
  }

  /** The stream has dropped duplicates already, and its IDs would collide with those of others. */
  private static Message withExpiry(Message message, long seconds) {
    String block = HeaderBlock.of(message).replaceAll("(?md)^Nats-(Msg-Id|TTL):.*\n", "");
    return seconds == FOR_EVER
        ? Message.of(message.subject(), null, block.getBytes(ISO_8859_1), message.payload())
        : with(message, block, "Nmqtt-Expiry", Long.toString(seconds));
  }

  private static Message with(Message message, String block, String header, String value) {
    return Message.of(
        message.subject(), null, HeaderBlock.with(block, header, value), message.payload());
  }
}
