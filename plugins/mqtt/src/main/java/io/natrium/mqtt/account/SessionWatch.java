package io.natrium.mqtt.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.session.ServerProbe;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.mqtt.stream.StreamFeed;
import io.natrium.shared.jetstream.StoredPlace;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the stream of sessions of an account, and tells listeners of each record. It reads the
 * stream from the beginning after a gap. Owned by the plugin's thread.
 */
final class SessionWatch {

  private static final Logger LOG = LoggerFactory.getLogger(SessionWatch.class);

  /** Hears nothing of records that are deleted or expire. Thread: the plugin's. */
  interface Listener {

    /** The stream is read from its beginning. */
    default void onRestart() {}

    /**
     * A session was stored.
     *
     * @param client hash of its client identifier
     * @param place borrowed for the call
     */
    void onRecord(String client, StoredSession session, StoredPlace place);

    /** See {@link io.natrium.mqtt.session.ServerProbe}. */
    default void onProbe(String server, boolean isQuestion) {}

    /** It has had all records that the stream had at the restart. */
    default void onCaughtUp() {}

    /** Called twice a second while the watch is current. */
    default void onTime() {}

    /** The stream or the account is gone, or the plugin stops. */
    default void onStop() {}
  }

  private enum State {
    STOPPED,
    READING,
    CURRENT
  }

  private final InternalClient client;
  private final StreamApi api;
  private final Executor thread;
  private final List<Listener> listeners = new ArrayList<>();
  private volatile State state = State.STOPPED;

  /** Null while it is stopped. */
  private StreamFeed feed;

  SessionWatch(InternalClient client, StreamApi api, Executor thread) {
    this.client = client;
    this.api = api;
    this.thread = thread;
  }

  /** Adds a listener, before the start. */
  void add(Listener listener) {
    listeners.add(listener);
  }

  /** Starts, unless it runs. The stream is open. */
  void start() {
    if (state == State.STOPPED) {
      restart();
    }
  }

  /** Reads all records again. */
  void restart() {
    closeFeed();
    state = State.READING;
    listeners.forEach(Listener::onRestart);
    String prefix = api.prefixOf(MqttStreams.SESSIONS);
    StreamFeed opened =
        new StreamFeed(
            client,
            MqttStreams.SESSIONS,
            prefix,
            (record, place) -> tell(record.subject().substring(prefix.length()), record, place));
    feed = opened;
    opened
        .open(api, thread)
        .whenCompleteAsync(
            (read, failure) -> {
              if (feed == opened) {
                onRead(failure);
              }
            },
            thread);
  }

  private void onRead(Throwable failure) {
    if (failure == null) {
      state = State.CURRENT;
      listeners.forEach(Listener::onCaughtUp);
    } else if (!StreamException.isRefusal(failure)) {
      LOG.debug("Unable to read the MQTT sessions, will try again", failure);
    } else {
      if (!StreamException.lacksStream(failure)) {
        LOG.warn(
            "Unable to read the MQTT sessions, so wills may be late: {}",
            StreamException.reasonOf(failure));
      }
      stop();
    }
  }

  private void tell(String name, Message record, StoredPlace place) {
    if (name.startsWith(ServerProbe.PREFIX)) {
      String server = name.substring(ServerProbe.PREFIX.length());
      listeners.forEach(each -> each.onProbe(server, ServerProbe.isQuestion(record)));
      return;
    }
    try {
      JsonObject fields = JsonObject.read(new String(record.payload(), UTF_8));
      if (!fields.has("origin")) { // which marks a session of nats-server
        StoredSession session = StoredSession.read(fields);
        listeners.forEach(each -> each.onRecord(name, session, place));
      }
    } catch (PacketException | JsonException unreadable) {
      LOG.warn(
          "The MQTT session on {} is damaged: {}",
          Quoted.of(record.subject()),
          unreadable.getMessage());
    }
  }

  /** Whether it was started. Thread: any. */
  boolean isRunning() {
    return state != State.STOPPED;
  }

  /** Whether the listeners have had all records, and now get each as it is stored. */
  boolean isCurrent() {
    return state == State.CURRENT;
  }

  void onTime() {
    if (feed != null && feed.isBroken()) {
      restart();
    } else if (isCurrent()) {
      listeners.forEach(Listener::onTime);
    }
  }

  void stop() {
    closeFeed();
    state = State.STOPPED;
    listeners.forEach(Listener::onStop);
  }

  private void closeFeed() {
    if (feed != null) {
      feed.close();
      feed = null;
    }
  }
}
