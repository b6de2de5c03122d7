package io.natrium.mqtt.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.message.MessageOrigin;
import io.natrium.mqtt.session.AllowedWill;
import io.natrium.mqtt.session.Presence;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.session.TopicSubscription;
import io.natrium.mqtt.topic.Topics;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** What the streams and the servers know of a client identifier in one account. Immutable. */
record FoundSession(String account, Stored stored, List<SeenConnection> connections) {

  /**
   * What the streams have.
   *
   * @param isKnown false if the record could not be read
   * @param consumer the info of its consumer, without fields if it has none; empty if that is
   *     unknown
   * @param isHolderRunning whether another server holds it that this one has a link to
   */
  record Stored(
      boolean isKnown,
      Optional<StoredSession> session,
      Optional<JsonObject> consumer,
      boolean isHolderRunning) {
    static final Stored UNKNOWN = new Stored(false, Optional.empty(), Optional.empty(), false);
    static final Stored NOTHING = new Stored(true, Optional.empty(), Optional.empty(), false);
  }

  private enum State {
    CONNECTED,
    ABSENT,
    /** The record names a connection, but no server has it. */
    UNREACHABLE,
    /** Only a closed connection is left. */
    ENDED
  }

  /** Without the record, a closed connection does not tell whether the session has ended. */
  boolean isShown() {
    return stored.session().isPresent()
        || open().isPresent()
        || (stored.isKnown() && !connections.isEmpty());
  }

  private Optional<SeenConnection> open() {
    return latest(each -> each.isOpen() && stored.session().map(each::isAtHolderOf).orElse(true));
  }

  private Optional<SeenConnection> latest(Predicate<SeenConnection> wanted) {
    return connections.stream().filter(wanted).max(Comparator.comparing(SeenConnection::time));
  }

  private State state() {
    if (stored.session().isEmpty()) {
      return open().isPresent() ? State.CONNECTED : State.ENDED;
    }
    if (stored.session().get().presence().phase() != Presence.Phase.CONNECTED) {
      return State.ABSENT;
    }
    return open().isPresent() || stored.isHolderRunning() ? State.CONNECTED : State.UNREACHABLE;
  }

  /** Writes it into an open object, without any payload or header. */
  void write(JsonOut out) {
    Optional<StoredSession> session = stored.session();
    Optional<SeenConnection> closed = latest(each -> !each.isOpen());
    out.name("state").value(state().name().toLowerCase(Locale.ROOT));
    out.optional(
        "user",
        session
            .map(it -> it.owner().user())
            .or(() -> open().or(() -> closed).map(SeenConnection::user))
            .orElse(""));
    if (stored.isKnown()) {
      out.name("persistent").value(session.filter(it -> it.expiry() > 0).isPresent());
    }
    session
        .filter(StoredSession::expires)
        .ifPresent(it -> out.optional("expiry_seconds", it.expiry()));
    open().ifPresent(it -> out.name("connection").tree(it.details().members()));
    writeSubscriptions(out);
    stored.consumer().ifPresent(info -> writeQueue(info, out));
    session.ifPresent(it -> it.will().ifPresent(will -> writeWill(it, will, out)));
    session
        .flatMap(StoredSession::lastDisconnect)
        .or(() -> closed.map(SeenConnection::end))
        .ifPresent(
            end -> {
              out.name("last_disconnect").beginObject().name("time").value(date(end.time()));
              out.name("reason").value(end.reason()).endObject();
            });
  }

  private void writeSubscriptions(JsonOut out) {
    List<TopicSubscription> recorded =
        stored.session().map(StoredSession::subscriptions).orElse(List.of());
    Optional<SeenConnection> clean = open().filter(it -> recorded.isEmpty());
    out.name("num_subscriptions")
        .value(clean.map(SeenConnection::filterCount).orElse((long) recorded.size()));
    out.name("subscriptions").beginArray();
    for (TopicSubscription each : recorded) {
      out.beginObject()
          .name("filter")
          .value(each.filter())
          .name("qos")
          .value(each.qos())
          .endObject();
    }
    for (String filter : clean.map(SeenConnection::filters).orElse(List.of())) {
      out.beginObject().name("filter").value(filter).endObject();
    }
    out.endArray();
  }

  private static void writeQueue(JsonObject info, JsonOut out) {
    out.name("queue").beginObject().optional("consumer", info.text("name"));
    out.name("messages").value(info.number("num_pending") + info.number("num_ack_pending"));
    out.name("in_flight").value(info.number("num_ack_pending"));
    out.name("dropped").value(info.object("delivered").number("dropped")).endObject();
  }

  private static void writeWill(StoredSession session, AllowedWill will, JsonOut out) {
    Message message = will.message();
    out.name("will").beginObject().name("topic").value(topicOf(message.subject()));
    out.name("qos")
        .value(MessageOrigin.qos(message))
        .name("retain")
        .value(MessageOrigin.isRetained(message));
    out.name("bytes").value(message.payloadLength()).optional("delay_seconds", will.delay());
    if (session.presence().phase() == Presence.Phase.WILL_DELAYED) {
      session
          .lastDisconnect()
          .ifPresent(
              end ->
                  out.name("due")
                      .value(date(end.time() + TimeUnit.SECONDS.toMillis(session.willDelay()))));
    }
    out.endObject();
  }

  private static String date(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }

  static String topicOf(String subject) {
    byte[] bytes = subject.getBytes(UTF_8);
    return new String(Topics.topicOf(bytes, 0, bytes.length), UTF_8);
  }
}
