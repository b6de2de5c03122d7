package io.natrium.mqtt.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.codec.ConnectProperties;
import io.natrium.mqtt.codec.PacketException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.subject.AccountHash;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A session as its stream keeps it. Immutable.
 *
 * @param owner the user it belongs to
 * @param key names its consumer and its incoming messages; a later session of the client has
 *     another
 * @param expiry seconds for which it is kept after the connection
 * @param server hash of the name of the server to which its client is connected, empty for none
 * @param subscriptions in the order in which they were made
 * @param will of the connection; a server publishes it if a crash ends the connection
 */
public record StoredSession(
    String clientId,
    SessionOwner owner,
    String key,
    long expiry,
    String server,
    Progress progress,
    List<TopicSubscription> subscriptions,
    Optional<AllowedWill> will) {

  /**
   * How far the client is in the stream of messages.
   *
   * @param settled it has acknowledged all messages up to this sequence
   * @param received it has sent PUBREC for all messages with QoS 2 up to this sequence
   */
  public record Progress(long settled, long received) {
    public static final Progress NONE = new Progress(0, 0);
  }

  /** A new session. */
  public static StoredSession empty(String clientId, SessionOwner owner) {
    String key =
        AccountHash.of(clientId)
            + '_'
            + Long.toString(ThreadLocalRandom.current().nextLong() >>> 24, 36);
    return new StoredSession(
        clientId, owner, key, 0, "", Progress.NONE, List.of(), Optional.empty());
  }

  /** Reads one; throws a JsonException or a PacketException if the record is damaged. */
  static StoredSession read(JsonObject fields) throws PacketException {

    if (fields.text("key").isEmpty()) {
      throw PacketException.malformed("Natrium has not written it");
    }
    List<TopicSubscription> subscriptions = new ArrayList<>();
    for (JsonObject each : fields.objects("subscriptions")) {
      subscriptions.add(
          TopicSubscription.of(
                  each.text("filter").getBytes(UTF_8),
                  (int) each.number("options"),
                  (int) each.number("identifier"),
                  each.number("since"))
              .behind(each.number("after")));
    }
    return new StoredSession(
        fields.text("id"),
        SessionOwner.read(fields),
        fields.text("key"),
        fields.number("expiry"),
        fields.text("server"),
        new Progress(fields.number("settled"), fields.number("received")),
        subscriptions,
        fields.has("will")
            ? AllowedWill.read(fields.object("will"), fields.text("user"))
            : Optional.empty());
  }

  /** The same with its client at a server, or at none, and without a will. */
  public StoredSession at(String newServer, long newExpiry) {
    return new StoredSession(
        clientId, owner, key, newExpiry, newServer, progress, subscriptions, Optional.empty());
  }

  /** The same as that of another user. */
  public StoredSession ownedBy(SessionOwner changed) {
    return new StoredSession(clientId, changed, key, expiry, server, progress, subscriptions, will);
  }

  /** The same with the will of its connection. */
  public StoredSession withWill(Optional<AllowedWill> changed) {
    return new StoredSession(
        clientId, owner, key, expiry, server, progress, subscriptions, changed);
  }

  /** The same with other progress. */
  public StoredSession with(Progress changed) {
    return new StoredSession(clientId, owner, key, expiry, server, changed, subscriptions, will);
  }

  /** The same with other subscriptions. */
  public StoredSession with(Collection<TopicSubscription> changed) {
    return new StoredSession(
        clientId, owner, key, expiry, server, progress, List.copyOf(changed), will);
  }

  /** The same without the sequences of its stream. */
  StoredSession withoutSequences() {
    return with(Progress.NONE).with(subscriptions.stream().map(each -> each.behind(0)).toList());
  }

  /** Whether it ends some time after its connection. */
  public boolean expires() {
    return expiry < ConnectProperties.FOR_EVER;
  }

  byte[] write() {
    JsonOut out = new JsonOut().beginObject();
    owner.write(out.name("id").value(clientId));
    out.name("key").value(key);
    out.name("expiry").value(expiry).optional("server", server);
    out.optional("settled", progress.settled()).optional("received", progress.received());
    will.ifPresent(it -> it.write(out.name("will")));
    out.name("subscriptions").beginArray();
    for (TopicSubscription each : subscriptions) {
      out.beginObject().name("filter").value(each.filter()).name("options").value(each.options());
      out.optional("identifier", each.identifier()).optional("after", each.after());
      out.name("since").value(each.since()).endObject();
    }
    return out.endArray().endObject().bytes();
  }
}
