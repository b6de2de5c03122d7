package io.natrium.mqtt.outbound;

import io.natrium.mqtt.account.Encoders;
import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.message.MessageOrigin;
import io.natrium.mqtt.message.PublishedMessage;
import io.natrium.mqtt.session.TopicSubscription;
import io.natrium.mqtt.stream.StoredPlace;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.wire.Quoted;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes a client's share of the messages that the consumer of a group delivers. Thread: any. */
final class SharedMember implements MessageSink {
  private static final Logger LOG = LoggerFactory.getLogger(SharedMember.class);
  private static final int PREFIX = PublishedMessage.STORED.length();

  /** After so many deliveries, no member is likely to be able to take a message. */
  private static final int MOST_REFUSALS = 100;

  private final MqttClient client;
  private final Deliveries deliveries;
  private final SharedMessages shares;
  private final TopicSubscription subscription;
  private final StoredPlace place = new StoredPlace();

  SharedMember(
      MqttClient client,
      Deliveries deliveries,
      SharedMessages shares,
      TopicSubscription subscription) {
    this.client = client;
    this.deliveries = deliveries;
    this.shares = shares;
    this.subscription = subscription;
  }

  @Override
  public synchronized void onMessage(Message message) {
    if (message.subjectLength() > PREFIX && place.read(message)) {
      Encoders.Encoder encoder = client.accounts().encoders().mine();
      synchronized (encoder) {
        deliver(message, encoder);
      }
    }
  }

  private void deliver(Message message, Encoders.Encoder encoder) {
    String reply = message.reply();
    int start = message.subjectOffset() + PREFIX;
    int length = message.subjectLength() - PREFIX;
    int stored = MessageOrigin.storedQos(message, client.sender());
    int qos = Math.min(subscription.qos(), stored);
    encoder.matched().only(subscription);
    if (stored == 0
        || !subscription.matches(message.buffer(), start, length)
        || !encoder.write(message, PREFIX, client.version(), qos, place.time())) {
      shares.settleLater(reply);
    } else if (!deliveries.fits(encoder.packets())
        || !client.rights().mayReceive(message.buffer(), start, length)) {
      refuse(reply);
    } else if (qos == 0) {
      deliveries.send(encoder.packets());
      shares.settleLater(reply);
    } else if (deliveries.isFull() || !deliveries.send(encoder.packets(), 0, reply)) {
      shares.giveBackLater(reply);
    }
  }

  private void refuse(String reply) {
    if (place.deliveries() < MOST_REFUSALS) {
      shares.giveBackLater(reply);
    } else {
      LOG.warn(
          "No member of {} can take message {}",
          Quoted.of(subscription.filter()),
          place.sequence());
      shares.settleLater(reply);
    }
  }

  @Override
  public boolean onBatchEnd() {
    client.wire().flush();
    return true;
  }
}
