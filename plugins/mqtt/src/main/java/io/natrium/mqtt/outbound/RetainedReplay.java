package io.natrium.mqtt.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.account.Encoders;
import io.natrium.mqtt.client.ClientConnection;
import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.retained.RetainedMessages;
import io.natrium.mqtt.session.TopicSubscription;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends the retained messages of new subscriptions, no faster than the client takes them. Other
 * messages wait meanwhile, so that no old value follows a new one. Owned by the loop.
 */
final class RetainedReplay {
  private static final int PREFIX = RetainedMessages.PREFIX.length();

  /** Topics that it looks at before other connections of the loop have their turn. */
  private static final int TURN = 1024;

  private static final long MOST_PENDING_BYTES = 1 << 20;
  private static final long PAUSE_MILLIS = 5;

  private final MqttClient client;
  private final Deliveries deliveries;
  private final RetainedMessages retained;
  private final Map<String, Cursor> byFilter = new LinkedHashMap<>();
  private boolean waiting;

  /** Goes through the subjects that begin as those of a subscription do. */
  private final class Cursor {
    private final TopicSubscription subscription;
    private final String prefix;
    private String from;

    Cursor(TopicSubscription subscription) {
      this.subscription = subscription;
      prefix = subscription.literalPrefix();
      from = prefix;
    }

    /** The next subject, null at the end. */
    String next() {
      String subject = retained.ceiling(from);
      if (subject == null
          || !(subscription.hasWildcard() ? subject.startsWith(prefix) : subject.equals(prefix))) {
        return null;
      }
      from = subject + '\0';
      return subject;
    }
  }

  RetainedReplay(MqttClient client, Deliveries deliveries) {
    this.client = client;
    this.deliveries = deliveries;
    this.retained = client.account().retained();
  }

  void add(TopicSubscription subscription) {
    byFilter.put(subscription.filter(), new Cursor(subscription));
    if (!waiting) {
      deliveries.hold();
      run();
    }
  }

  void remove(String filter) {
    byFilter.remove(filter);
  }

  private void run() {
    ClientConnection connection = client.connection();
    waiting = true;
    for (int looked = 0; !byFilter.isEmpty(); looked++) {
      if (looked == TURN
          || connection.session().outbound().pending() > MOST_PENDING_BYTES
          || deliveries.isFullForRetained()) {
        connection
            .loop()
            .schedule(() -> connection.later(this::run), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        return;
      }
      if (!step(byFilter.values().iterator().next())) {
        return;
      }
    }
    waiting = false;
    deliveries.endHold();
  }

  /** Looks at one subject; false if its message has to be read from the stream first. */
  private boolean step(Cursor cursor) {
    TopicSubscription subscription = cursor.subscription;
    String subject = cursor.next();
    if (subject == null) {
      remove(subscription.filter());
      return true;
    }
    byte[] bytes = subject.getBytes(UTF_8);
    if (!subscription.matches(bytes, 0, bytes.length)
        || !client.rights().mayReceive(bytes, 0, bytes.length)) {
      return true;
    }
    CompletableFuture<Optional<RetainedMessages.Retained>> read = retained.get(subject);
    if (read.isDone() && !read.isCompletedExceptionally()) {
      read.join().ifPresent(found -> send(subscription, found));
      return true;
    }
    client
        .connection()
        .after(
            read,
            stored -> {
              stored.ifPresent(found -> send(subscription, found));
              run();
            });
    return false;
  }

  private void send(TopicSubscription subscription, RetainedMessages.Retained found) {
    int qos = Math.min(subscription.qos(), found.qos());
    int[] identifiers = {subscription.identifier(), 0};
    Encoders.Encoder encoder = client.accounts().encoders().mine();
    synchronized (encoder) {
      if (encoder
          .packets()
          .write(found.message(), PREFIX, client.version(), qos, true, identifiers, found.time())) {
        deliveries.sendRetained(encoder.packets());
      }
    }
  }
}
