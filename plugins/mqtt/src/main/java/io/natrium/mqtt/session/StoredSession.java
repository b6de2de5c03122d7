package io.natrium.mqtt.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.codec.ConnectProperties;
import io.natrium.mqtt.codec.PacketException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.subject.AccountHash;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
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
 * @param subscriptions in the order in which they were made
 */
public record StoredSession(
    String clientId,
    SessionOwner owner,
    String key,
    long expiry,
    Presence presence,
    Progress progress,
    List<TopicSubscription> subscriptions) {

  /**
   * How far the client is in the stream of messages.
   *
   * @param settled it has acknowledged all messages up to this sequence
   * @param received it has sent PUBREC for all messages with QoS 2 up to this sequence
   * @param asOf these sequences and those of the subscriptions do not hold in a stream that was
   *     created later, as a restored one is; the epoch if the record does not say
   */
  public record Progress(long settled, long received, Instant asOf) {
    public static final Progress NONE = new Progress(0, 0, Instant.EPOCH);
  }

  /** A new session. */
  public static StoredSession empty(String clientId, SessionOwner owner) {
    String key =
        AccountHash.of(clientId)
            + '_'
            + Long.toString(ThreadLocalRandom.current().nextLong() >>> 24, 36);
    return new StoredSession(clientId, owner, key, 0, Presence.NEW, Progress.NONE, List.of());
  }

  /** Reads one; throws a JsonException or a PacketException if the record is damaged. */
  public static StoredSession read(JsonObject fields) throws PacketException {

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
        Presence.read(fields),
        new Progress(
            fields.number("settled"),
            fields.number("received"),
            Instant.EPOCH.plusNanos(fields.number("as_of"))),
        subscriptions);
  }

  /** Hash of the name of the server that holds it, empty for none. */
  public String server() {
    return presence.server();
  }

  /** The will of its connection, or the one that waits for its delay. */
  public Optional<AllowedWill> will() {
    return presence.will();
  }

  /** The end of its last connection, if a release since 0.5.0 has seen one. */
  public Optional<Presence.Disconnect> lastDisconnect() {
    return presence.lastDisconnect();
  }

  /** Seconds from the end of the connection to its will, which does not outlast the session. */
  public long willDelay() {
    return presence.phase() == Presence.Phase.WILL_DUE
        ? 0
        : Math.min(expiry, will().map(AllowedWill::delay).orElse(0L));
  }

  /** The same with what is left of its expiry after some seconds without a connection. */
  public StoredSession after(long seconds) {
    return expires() ? keptFor(Math.max(0, expiry - seconds)) : this;
  }

  /** The same with another expiry. */
  public StoredSession keptFor(long seconds) {
    return new StoredSession(clientId, owner, key, seconds, presence, progress, subscriptions);
  }

  /** The same as that of another user. */
  public StoredSession ownedBy(SessionOwner changed) {
    return new StoredSession(clientId, changed, key, expiry, presence, progress, subscriptions);
  }

  /** The same in another phase. */
  public StoredSession with(Presence changed) {
    return new StoredSession(clientId, owner, key, expiry, changed, progress, subscriptions);
  }

  /** The same with other progress. */
  public StoredSession with(Progress changed) {
    return new StoredSession(clientId, owner, key, expiry, presence, changed, subscriptions);
  }

  /** The same with other subscriptions. */
  public StoredSession with(Collection<TopicSubscription> changed) {
    return new StoredSession(
        clientId, owner, key, expiry, presence, progress, List.copyOf(changed));
  }

  /** The same without the sequences of its stream. */
  StoredSession withoutSequences() {
    return with(Progress.NONE).with(subscriptions.stream().map(each -> each.behind(0)).toList());
  }

  /** The same with sequences of the stream that existed at a time. */
  StoredSession asOf(Instant time) {
    return with(new Progress(progress.settled(), progress.received(), time));
  }

  /** The highest sequence of the stream of messages that it has recorded, 0 for none. */
  public long lastSequence() {
    long after = subscriptions.stream().mapToLong(TopicSubscription::after).max().orElse(0);
    return Math.max(after, Math.max(progress.settled(), progress.received()));
  }

  /** Whether its sequences are those of the stream of messages as it is now. */
  boolean hasSequencesOf(StreamEnd stream) {
    return !stream.created().isAfter(progress.asOf()) && lastSequence() <= stream.lastSequence();
  }

  /** Whether it ends some time after its connection. */
  public boolean expires() {
    return expiry < ConnectProperties.FOR_EVER;
  }

  byte[] write() {
    JsonOut out = new JsonOut().beginObject();
    owner.write(out.name("id").value(clientId));
    out.name("key").value(key);
    presence.write(out.name("expiry").value(expiry));
    out.optional("settled", progress.settled()).optional("received", progress.received());

    out.optional("as_of", Instant.EPOCH.until(progress.asOf(), ChronoUnit.NANOS));
    out.name("subscriptions").beginArray();
    for (TopicSubscription each : subscriptions) {
      out.beginObject().name("filter").value(each.filter()).name("options").value(each.options());
      out.optional("identifier", each.identifier()).optional("after", each.after());
      out.name("since").value(each.since()).endObject();
    }
    return out.endArray().endObject().bytes();
  }
}
