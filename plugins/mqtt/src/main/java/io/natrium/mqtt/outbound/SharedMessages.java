package io.natrium.mqtt.outbound;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.stream.LoopPublisher;
import io.natrium.spi.Registration;
import java.util.concurrent.TimeUnit;

/**
 * Tells the consumers of groups what becomes of the messages that one client has. Owned by the
 * loop, unless a method says otherwise.
 */
final class SharedMessages {
  private static final byte[] ACK = {};
  private static final byte[] IN_PROGRESS = "+WPI".getBytes(US_ASCII);
  private static final byte[] NAK = "-NAK".getBytes(US_ASCII);
  private static final byte[] NAK_WITH_DELAY = "-NAK {\"delay\": 100000000}".getBytes(US_ASCII);

  private final MqttClient client;
  private final Deliveries deliveries;
  private final LoopPublisher streams;
  private Registration timer;

  SharedMessages(MqttClient client, Deliveries deliveries) {
    this.client = client;
    this.deliveries = deliveries;
    this.streams = client.streams();
    reportProgress();
  }

  /** A worker may take its time. Its messages go to others only if this server falls silent. */
  private void reportProgress() {
    tellAll(IN_PROGRESS);
    long every = client.accounts().options().sessions().ackWait().toNanos() / 3;
    timer = client.connection().loop().schedule(this::reportProgress, every, TimeUnit.NANOSECONDS);
  }

  /** The client has acknowledged a message. */
  void settle(String share) {
    streams.publish(share, ACK);
  }

  /** Nobody needs a message any more. Thread: any. */
  void settleLater(String share) {
    tellLater(share, ACK);
  }

  /** Another member is to get a message. Thread: any. */
  void giveBackLater(String share) {
    tellLater(share, NAK_WITH_DELAY);
  }

  private void tellLater(String share, byte[] word) {
    client
        .connection()
        .loop()
        .execute(
            () -> {
              streams.publish(share, word);
              streams.flush();
            });
  }

  /** The client is gone: others get what it has not acknowledged. */
  void end() {
    timer.close();
    tellAll(NAK);
  }

  private void tellAll(byte[] word) {
    deliveries.shares().forEach(share -> streams.publish(share, word));
    streams.flush();
  }
}
