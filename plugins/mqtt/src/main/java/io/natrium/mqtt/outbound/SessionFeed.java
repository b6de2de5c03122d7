package io.natrium.mqtt.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.account.Encoders;
import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.message.MessageOrigin;
import io.natrium.mqtt.message.PublishedMessage;
import io.natrium.mqtt.session.LastingSession;
import io.natrium.mqtt.session.Matched;
import io.natrium.mqtt.session.SessionConsumer;
import io.natrium.mqtt.session.SessionFilters;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.time.WallClock;
import io.natrium.shared.jetstream.StoredPlace;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Subscription;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Brings the messages of a stored session from its consumer to the client, in the order of the
 * stream and without a gap. One acknowledgement settles all earlier messages, so the feed takes
 * only the delivery whose turn it is. When one is lost between servers, or the client has no room,
 * the feed drops what follows and rewinds the consumer.
 *
 * <p>Owned by the loop. Deliveries come on any thread, and a lock covers what they change.
 */
final class SessionFeed implements MessageSink {
  private static final byte[] ACK = {};
  private static final int PREFIX = PublishedMessage.STORED.length();

  /** In place of the next consumer sequence: only the first delivery after a rewind is taken. */
  private static final long REWOUND = 1;

  private final MqttClient client;
  private final LastingSession session;
  private final Deliveries deliveries;
  private final SessionFilters filters;
  private final StoredPlace place = new StoredPlace();
  private volatile Subscription subscription;
  private String ackPrefix;
  private long expected = REWOUND;
  private long last;
  private long sentBefore;
  private long reported;

  /** A sequence, and a time in ms since 1970 by which the stream had stored it. */
  private long knownSequence;

  private long knownTime;
  private boolean rewinding;
  private boolean dropped;

  SessionFeed(MqttClient client, Deliveries deliveries, SessionFilters filters) {
    this.client = client;
    this.session = client.lasting();
    this.deliveries = deliveries;
    this.filters = filters;
  }

  /** Begins with the messages that the client has not acknowledged. */
  CompletionStage<?> open(SessionConsumer.Position position) {
    deliveries.resume(position.sequence(), session.state().progress().received());
    synchronized (this) {
      rewinding = position.unacknowledged();
      sentBefore = position.sequence();
      knownSequence = session.state().lastSequence();
      knownTime = WallClock.millis();
      expected = rewinding ? REWOUND : position.number() + 1;
    }
    if (position.unacknowledged()) {
      return rewind();
    }
    listen();
    return session.consumer().wake();
  }

  private void listen() {
    stop();
    subscription =
        client.account().client().subscribe(session.consumer().deliverSubject(), null, this);
  }

  /** Takes no more messages; the consumer keeps them. Thread: any. */
  void stop() {
    Subscription open = subscription;
    if (open != null) {
      client.account().client().unsubscribe(open);
    }
  }

  private CompletionStage<?> rewind() {
    CompletableFuture<Void> rewound = new CompletableFuture<>();
    stop();
    client
        .connection()
        .after(
            session.consumer().rewind(),
            reset -> {
              synchronized (this) {
                expected = REWOUND;
                rewinding = false;
              }
              listen();
              client.connection().after(session.consumer().wake(), woken -> rewound.complete(null));
            });
    return rewound;
  }

  @Override
  public void onMessage(Message message) {
    if (!take(message)) {
      stop();
      client
          .connection()
          .later(
              () -> {
                if (!deliveries.awaitRoom(this::recover)) {
                  recover();
                }
              });
    }
  }

  /** A server that was cut off has not heard of a restore, and would skip the new messages. */
  private void recover() {
    client.connection().after(session.requireSameStream(), same -> rewind());
  }

  /** Takes a delivery; false if the consumer has to be rewound. */
  private synchronized boolean take(Message message) {
    if (rewinding || message.subjectLength() <= PREFIX || !place.read(message)) {
      return true;
    }
    long sequence = place.sequence();
    boolean mayBeReused = sequence <= knownSequence && place.time() > knownTime;
    knownSequence = Math.max(knownSequence, sequence);
    knownTime = Math.max(knownTime, place.time());
    if (mayBeReused
        || (place.number() != expected && place.number() != REWOUND)
        || (sequence > last && deliveries.isFull())) {
      rewinding = true;
      return false;
    }
    expected = place.number() + 1;
    if (ackPrefix == null) {
      ackPrefix = new String(message.buffer(), message.replyOffset(), place.prefixLength(), UTF_8);
    }
    Encoders.Encoder encoder = client.accounts().encoders().mine();
    synchronized (encoder) {
      if (sequence <= last) {
        onDuplicate(message, encoder);
      } else if (sequence > session.state().progress().settled() && encode(message, encoder)) {
        deliveries.send(encoder.packets(), sequence);
      } else {
        deliveries.skip(sequence);
        dropped = true;
      }
      encoder.release();
    }
    last = Math.max(last, sequence);
    return true;
  }

  /** The consumer may have missed an acknowledgement. MQTT 5 forbids to repeat the message. */
  private void onDuplicate(Message message, Encoders.Encoder encoder) {
    reported = 0;
    dropped = true;
    if (place.deliveries() > 1 && client.version() < 5 && encode(message, encoder)) {
      deliveries.repeat(encoder.packets(), place.sequence());
    }
  }

  /** Writes the packet; false if the client got the message live, or is not to get it. */
  private boolean encode(Message message, Encoders.Encoder encoder) {
    byte[] bytes = message.buffer();
    int start = message.subjectOffset() + PREFIX;
    int length = message.subjectLength() - PREFIX;
    Matched matched = encoder.matched();
    filters.match(
        bytes, start, length, client.sender().published(message), place.sequence(), matched);
    int qos = Math.min(matched.qos(), MessageOrigin.storedQos(message, client.sender()));
    // A message with QoS 2 does not expire once the client may hold its packet identifier.
    boolean begun = qos == 2 && place.sequence() <= sentBefore;
    long time = begun ? WallClock.millis() : place.time();
    boolean isForOthers =
        place.sequence() > sentBefore
            && place.sequence() <= session.endAtLogin()
            && MessageOrigin.isRefused(message);
    return qos > 0
        && !isForOthers
        && client.rights().mayReceive(bytes, start, length)
        && encoder.write(message, PREFIX, client.version(), qos, time)
        && deliveries.fits(encoder.packets());
  }

  @Override
  public boolean onBatchEnd() {
    client.wire().flush();
    if (takeDropped()) {
      client.connection().later(this::acknowledge);
    }
    return true;
  }

  private synchronized boolean takeDropped() {
    boolean any = dropped;
    dropped = false;
    return any;
  }

  /** Tells the consumer up to where it may forget. */
  void acknowledge() {
    long settled = deliveries.settled();
    String subject;
    synchronized (this) {
      if (settled == reported) {
        return;
      }
      reported = settled;
      subject = ackPrefix + place.ackSuffix(settled, expected - 1);
    }
    client.streams().publish(subject, ACK);
  }

  /** Stores which messages with QoS 2 must never come again, and releases them then. */
  void storeReceived() {
    long received = deliveries.receivedUpTo();
    if (received > 0) {
      client
          .connection()
          .after(session.save(withProgress(received)), saved -> deliveries.releaseUpTo(received));
    }
  }

  /** The session with what the client has acknowledged, and has received up to a sequence. */
  StoredSession withProgress(long received) {
    StoredSession.Progress before = session.state().progress();
    return session
        .state()
        .with(
            new StoredSession.Progress(
                Math.max(before.settled(), deliveries.settled()),
                Math.max(before.received(), received),
                before.asOf()));
  }
}
