package io.natrium.jetstream.ingest;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** What the stream of MQTT needs to know of its messages. Pure. */
@NullMarked
public final class MqttHeaders {

  private static final long MAX_EXPIRY = 0xffff_ffffL;

  private static final byte[] PUBLISHED = "NATS/1.0\r\nNmqtt-Pub:".getBytes(US_ASCII);

  private MqttHeaders() {}

  /**
   * The seconds for which a message is kept, 0 for ever. That is one more than its expiry interval,
   * so that no server begins to deliver it while it is removed.
   */
  public static long ttl(PublishHeaders headers) {
    return Math.min(MAX_EXPIRY, headers.number(PublishHeader.MQTT_EXPIRY)) + 1;
  }

  /** Whether a device has published a message, and no stream or NATS client has passed it on. */
  public static boolean isOfDevice(Message message) {
    int start = message.headerOffset();
    return message.headerLength() > PUBLISHED.length
        && Arrays.equals(
            message.buffer(), start, start + PUBLISHED.length, PUBLISHED, 0, PUBLISHED.length)
        && !HeaderBlock.of(message).contains("\nNats-Stream:");
  }

  /** Whether a session may get a message with QoS 2, as it may any message of a source. */
  public static boolean allowsQos2(Message message) {
    String block = HeaderBlock.of(message);
    return !block.startsWith("NATS/1.0\r\nNmqtt-Pub:1")
        || HeaderBlock.value(block, "Nats-Stream-Source") != null;
  }
}
