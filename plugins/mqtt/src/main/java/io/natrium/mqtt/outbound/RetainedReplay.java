package io.natrium.mqtt.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.account.Encoders;
import io.natrium.mqtt.client.ClientConnection;
import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.retained.RetainedFilter;
import io.natrium.mqtt.retained.RetainedMessages;
import io.natrium.mqtt.session.TopicSubscription;
import io.natrium.spi.memory.HeapSemaphore;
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

  /** After so many topics that do not match, it asks for an index that skips such topics. */
  private static final int MAX_MISSES = 16;

  /** A message of more bytes waits for heap, and for room in the buffers of all connections. */
  private static final int LARGE = 64 << 10;

  private static final long MOST_PENDING_BYTES = 1 << 20;
  private static final long PAUSE_MILLIS = 5;

  private final MqttClient client;
  private final Deliveries deliveries;
  private final RetainedMessages retained;
  private final Map<String, Cursor> byFilter = new LinkedHashMap<>();
  private boolean waiting;

  /** The heap of the large message that is being sent, null for none. */
  private HeapSemaphore.Permit permit;

  /** Goes through the subjects that may match a subscription. */
  private final class Cursor {
    private final TopicSubscription subscription;
    private final RetainedFilter filter;
    private String from = "";
    private int misses;

    Cursor(TopicSubscription subscription) {
      this.subscription = subscription;
      filter = filterOf(subscription);
    }

    /** The next subject, null at the end. */
    String next() {
      String subject = retained.next(filter, from);
      if (subject != null) {
        from = subject + '\0';
      }
      return subject;
    }
  }

  static RetainedFilter filterOf(TopicSubscription subscription) {
    return new RetainedFilter(new String(subscription.subject(), UTF_8));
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

  /** Gives back the heap of the large message; the connection calls it when it ends. */
  void release() {
    if (permit != null) {
      permit.close();
      permit = null;
    }
  }

  private void pause(Runnable next) {
    ClientConnection connection = client.connection();
    connection.loop().schedule(() -> connection.later(next), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void run() {
    ClientConnection connection = client.connection();
    waiting = true;
    for (int looked = 0; !byFilter.isEmpty(); looked++) {
      if (looked == TURN) {
        connection.later(this::run);
        return;
      }
      if (connection.session().outbound().pending() > MOST_PENDING_BYTES
          || deliveries.isFullForRetained()) {
        pause(this::run);
        return;
      }
      if (!step(byFilter.values().iterator().next())) {
        return;
      }
    }
    waiting = false;
    deliveries.endHold();
  }

  /** Looks at one subject; false if it has to wait, and runs again by itself. */
  private boolean step(Cursor cursor) {
    TopicSubscription subscription = cursor.subscription;
    String subject = cursor.next();
    if (subject == null) {
      remove(subscription.filter());
      return true;
    }
    byte[] bytes = subject.getBytes(UTF_8);
    if (!subscription.matches(bytes, 0, bytes.length)) {
      if (++cursor.misses != MAX_MISSES) {
        return true;
      }
      client.connection().after(retained.prepare(cursor.filter), prepared -> run());
      return false;
    }
    if (!client.rights().mayReceive(bytes, 0, bytes.length)) {
      return true;
    }
    int size = retained.sizeOf(subject);
    if (size <= LARGE) {
      return fetch(subscription, subject);
    }
    permit = retained.reserve(size);
    client
        .connection()
        .after(permit.whenGranted(), heap -> fetchLarge(subscription, subject, size));
    return false;
  }

  private void fetchLarge(TopicSubscription subscription, String subject, int size) {
    if (!client.accounts().hasRoomToSend(size)) {
      pause(() -> fetchLarge(subscription, subject, size));
    } else if (fetch(subscription, subject)) {
      run();
    }
  }

  /** Sends the message of a subject; false if it has to be read from the stream first. */
  private boolean fetch(TopicSubscription subscription, String subject) {
    CompletableFuture<Optional<RetainedMessages.Retained>> read = retained.get(subject);
    if (read.isDone() && !read.isCompletedExceptionally()) {
      read.join().ifPresent(found -> send(subscription, found));
      release();
      return true;
    }
    client
        .connection()
        .after(
            read,
            stored -> {
              stored.ifPresent(found -> send(subscription, found));
              release();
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
      encoder.release();
    }
  }
}
