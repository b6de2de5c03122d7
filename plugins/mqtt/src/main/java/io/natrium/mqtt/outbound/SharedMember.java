package io.natrium.mqtt.outbound;

import io.natrium.mqtt.account.Encoders;
import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.group.GroupMember;
import io.natrium.mqtt.message.MessageOrigin;
import io.natrium.mqtt.message.PublishedMessage;
import io.natrium.mqtt.session.TopicSubscription;
import io.natrium.spi.session.Message;
import java.util.function.Supplier;

/** Takes the messages of a group for which a client has room. Thread: any. */
final class SharedMember implements GroupMember {
  private static final int PREFIX = PublishedMessage.STORED.length();

  private final MqttClient client;
  private final Deliveries deliveries;
  private final Supplier<TopicSubscription> current;

  SharedMember(MqttClient client, Deliveries deliveries, Supplier<TopicSubscription> current) {
    this.client = client;
    this.deliveries = deliveries;
    this.current = current;
  }

  @Override
  public Outcome offer(Message delivery, long stored) {
    if (room() == 0) {
      return Outcome.NO_ROOM;
    }
    Encoders.Encoder encoder = client.accounts().encoders().mine();
    synchronized (encoder) {
      Outcome outcome = deliver(delivery, stored, encoder);
      encoder.release();
      return outcome;
    }
  }

  private Outcome deliver(Message message, long time, Encoders.Encoder encoder) {
    TopicSubscription subscription = current.get();
    int start = message.subjectOffset() + PREFIX;
    int length = message.subjectLength() - PREFIX;
    int stored = MessageOrigin.storedQos(message, client.sender());
    int qos = Math.min(subscription.qos(), stored);
    encoder.matched().only(subscription);
    if (stored == 0
        || !subscription.matches(message.buffer(), start, length)
        || !encoder.write(message, PREFIX, client.version(), qos, time)) {
      return Outcome.SETTLED;
    }
    if (!deliveries.fits(encoder.packets())
        || !client.rights().mayReceive(message.buffer(), start, length)) {
      return Outcome.REFUSED;
    }
    if (!deliveries.sendShared(encoder.packets(), message.reply())) {
      return Outcome.NO_ROOM;
    }
    return qos == 0 ? Outcome.SETTLED : Outcome.TAKEN;
  }

  @Override
  public int room() {
    return deliveries.room();
  }

  @Override
  public int inFlight() {
    return deliveries.sharedInFlight();
  }

  @Override
  public void flush() {
    client.wire().flush();
  }
}
