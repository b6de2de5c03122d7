package io.natrium.mqtt.outbound;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.group.Membership;
import io.natrium.mqtt.session.TopicSubscription;
import io.natrium.mqtt.stream.LoopPublisher;
import io.natrium.spi.Registration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The groups of one client: joins and leaves them, and tells their consumers what becomes of the
 * messages that it has. Owned by the loop.
 */
final class SharedMessages {
  private static final byte[] ACK = {};
  private static final byte[] IN_PROGRESS = "+WPI".getBytes(US_ASCII);
  private static final byte[] NAK = "-NAK".getBytes(US_ASCII);

  private final MqttClient client;
  private final Deliveries deliveries;
  private final LoopPublisher streams;
  private final Map<String, Membership> byFilter = new HashMap<>();

  /** The groups take turns at being first for the room in the window. */
  private final ArrayDeque<Membership> turns = new ArrayDeque<>(1);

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

  /** Takes part in the group of a subscription, unless it does. */
  void join(LiveSubscription live) {
    TopicSubscription subscription = live.subscription();
    if (!byFilter.containsKey(subscription.filter())) {
      SharedMember member = new SharedMember(client, deliveries, live::subscription);
      Membership joined =
          client.account().groups().join(subscription, member, client.accounts().waiting().meter());
      byFilter.put(subscription.filter(), joined);
      turns.add(joined);
    }
  }

  /** Takes no more messages of a group. Those in flight stay with the client. */
  void leave(String filter) {
    Membership left = byFilter.remove(filter);
    if (left != null) {
      turns.remove(left);
      left.leave().forEach(share -> streams.publish(share, NAK));
    }
  }

  /** Fills the window with messages that wait for a member. */
  void offerRoom() {
    for (int left = turns.size(); left > 0 && deliveries.room() > 0; left--) {
      Membership next = turns.remove();
      turns.add(next);
      next.offerRoom();
    }
  }

  /** The client is gone: others get what it has not acknowledged, and then what has waited. */
  void end() {
    timer.close();
    List<String> unsettled = new ArrayList<>(deliveries.shares());
    turns.forEach(each -> unsettled.addAll(each.leave()));
    unsettled.forEach(share -> streams.publish(share, NAK));
    streams.flush();
  }

  private void tellAll(byte[] word) {
    deliveries.shares().forEach(share -> streams.publish(share, word));
    streams.flush();
  }
}
