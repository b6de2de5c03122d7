package io.natrium.mqtt.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.account.Encoders;
import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.message.MessageOrigin;
import io.natrium.mqtt.session.Matched;
import io.natrium.mqtt.session.SessionFilters;
import io.natrium.mqtt.session.TopicSubscription;
import io.natrium.mqtt.stream.StreamSources;
import io.natrium.mqtt.stream.StreamSubject;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Subscription;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * One subscription in the router. It sends messages as they are published, except those that a
 * consumer brings. Owned by the loop; messages come on the threads of publishers.
 */
final class LiveSubscription implements MessageSink, StreamSources.Subscriber {
  private static final Overlap NO_STREAMS = new Overlap(0, List.of());

  private final MqttClient client;
  private final Deliveries deliveries;
  private final SessionFilters filters;
  private volatile TopicSubscription subscription;
  private volatile boolean independent;
  private Subscription ofSubject;
  private Subscription ofParent;
  private volatile Overlap overlap = NO_STREAMS;

  /** The subjects of streams that overlap the filter, at one version of the streams. */
  private record Overlap(int version, List<StreamSubject> subjects) {}

  LiveSubscription(
      MqttClient client,
      Deliveries deliveries,
      SessionFilters filters,
      TopicSubscription subscription) {
    this.client = client;
    this.deliveries = deliveries;
    this.filters = filters;
    this.subscription = subscription;
  }

  TopicSubscription subscription() {
    return subscription;
  }

  /**
   * Subscribes, or takes new options without a gap in the messages.
   *
   * @throws SecurityException if the client may not subscribe
   */
  void open(TopicSubscription wanted) {
    subscription = wanted;
    if (ofSubject != null && ofSubject.isActive()) {
      return;
    }
    close();
    ClientSession session = client.connection().session();
    byte[] group = subscription.isShared() ? subscription.group().getBytes(UTF_8) : null;
    byte[] parent = subscription.parent();
    ofSubject = session.subscribe(subscription.subject(), group, this);
    // The permission for "a.>" is enough for "a/#", which then leaves out "a".
    if (parent != null && client.rights().mayReceive(parent, 0, parent.length)) {
      ofParent = session.subscribe(parent, group, this);
    }
  }

  /** See {@link SessionFilters#areIndependent}. */
  void independent(boolean now) {
    independent = now;
  }

  /** Whether a consumer keeps messages for it. */
  boolean hasConsumer() {
    return subscription.isShared() || (client.isLasting() && subscription.qos() > 0);
  }

  /** Has the consumer get what NATS clients publish to streams. */
  CompletionStage<?> sourceStreams(boolean isNew) {
    StreamSources streams = client.account().applicationStreams().sources();
    streams.add(this);
    return streams.source(streams.select(this::overlaps), since(), isNew);
  }

  @Override
  public boolean overlaps(byte[] subject) {
    return hasConsumer() && subscription.overlaps(subject);
  }

  @Override
  public long since() {
    return subscription.since();
  }

  /** Ends {@link #sourceStreams}. The account would otherwise keep the whole client in memory. */
  void leaveSources() {
    client.account().applicationStreams().sources().remove(this);
  }

  void close() {
    leaveSources();
    ClientSession session = client.connection().session();
    if (ofSubject != null) {
      session.unsubscribe(ofSubject, 0);
    }
    if (ofParent != null) {
      session.unsubscribe(ofParent, 0);
    }
  }

  @Override
  public void onMessage(Message message) {
    Encoders.Encoder encoder = client.accounts().encoders().mine();
    synchronized (encoder) {
      Matched matched = encoder.matched();
      if (!delivers(message, matched)) {
        return;
      }
      int qos = matched.qos();
      if (qos > 0 || subscription.isShared()) {
        boolean original = MessageOrigin.isOriginal(message);
        boolean isOwn = original && !client.sender().isForeign(message);
        boolean hasCopy = !isOwn && isBroughtBySource(message, original);
        int published = hasCopy && !original ? 2 : MessageOrigin.qos(message);
        boolean stored = published > 0 && (isOwn || hasCopy);
        if (stored && hasConsumer()) {
          return;
        }
        qos = Math.min(qos, published);
      }
      if (encoder.write(message, 0, client.version(), qos, 0)) {
        deliveries.send(encoder.packets());
        encoder.release();
      }
    }
  }

  /** Of the subscriptions that match a message, one delivers it for all. */
  private boolean delivers(Message message, Matched matched) {
    if (subscription.startsWithWildcard() && ServerTraffic.includes(message)) {
      return false;
    }
    byte[] bytes = message.buffer();
    if (subscription.isShared()) {
      matched.only(subscription);
      return subscription.matches(bytes, message.subjectOffset(), message.subjectLength());
    }
    if (independent) {
      matched.only(subscription);
      return !subscription.hides(bytes[message.subjectOffset()]);
    }
    boolean own = filters.hasNoLocal() && client.sender().published(message);
    filters.match(
        bytes, message.subjectOffset(), message.subjectLength(), own, Long.MAX_VALUE, matched);
    return subscription.equals(matched.strongest());
  }

  private boolean isBroughtBySource(Message message, boolean isOfDevice) {
    List<StreamSubject> stored = storedSubjects();
    for (int i = 0; i < stored.size(); i++) {
      if (stored.get(i).brings(message, isOfDevice)) {
        return true;
      }
    }
    return false;
  }

  private List<StreamSubject> storedSubjects() {
    StreamSources streams = client.account().applicationStreams().sources();
    Overlap known = overlap;
    if (known.version() != streams.version()) {
      known = new Overlap(streams.version(), streams.select(subscription::overlaps));
      overlap = known;
      List<StreamSubject> stored = known.subjects();
      if (hasConsumer() && !stored.isEmpty()) {
        client.connection().later(() -> streams.source(stored, subscription.since(), false));
      }
    }
    return known.subjects();
  }

  @Override
  public boolean onBatchEnd() {
    client.wire().flush();
    return subscription.qos() == 0 || hasConsumer() || !deliveries.isFull();
  }

  @Override
  public boolean awaitRoom(Runnable resume) {
    return deliveries.awaitRoom(resume);
  }
}
