package io.natrium.mqtt.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.time.Monotonic;
import io.natrium.shared.jetstream.ApiError;
import io.natrium.shared.jetstream.PubAck;
import io.natrium.shared.jetstream.StreamAcks;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An application's stream that answers publishes with PubAcks. Thread: any. */
@NullMarked
public final class ListeningStream {

  private static final long UNMARKED_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Error codes: message too large, headers too large, sealed, and no increment for a counter. */
  private static final Set<Integer> PERMANENT = Set.of(10054, 10097, 10109, 10169);

  /** What a stream counts for a message beside its parts, at most. */
  private static final int OVERHEAD = 34;

  /** Stands for any stream behind a service import, of which nothing else is known. */
  public static final ListeningStream IMPORTED = new ListeningStream();

  private final String name;
  private final List<byte[]> subjects;
  private final String address;
  private final String identity;
  private final long maxBytes;
  private final long maxMessage;
  private final @Nullable StreamAcks acks;
  private volatile long unmarkedAt = Monotonic.nanos() - UNMARKED_NANOS;

  private ListeningStream() {
    name = "behind an import";
    subjects = List.of();
    address = "";
    identity = "";
    maxBytes = 0;
    maxMessage = 0;
    acks = null;
  }

  ListeningStream(JsonObject info, Domain domain) {
    JsonObject config = info.object("config");
    name = config.text("name");
    subjects = config.texts("subjects").stream().map(each -> each.getBytes(UTF_8)).toList();
    address = name + '.' + domain.name();
    Instant created = OffsetDateTime.parse(info.text("created")).toInstant();
    identity = name + ' ' + ChronoUnit.NANOS.between(Instant.EPOCH, created);
    maxBytes = config.number("max_bytes");
    maxMessage = config.number("max_msg_size");
    acks = new StreamAcks(name, domain.name());
  }

  public String name() {
    return name;
  }

  List<byte[]> subjects() {
    return subjects;
  }

  /** The value of {@code Nats-Expected-Address}, which the streams of other domains refuse. */
  public String address() {
    return address;
  }

  /** The value of {@code Nats-Expected-Stored}, by which it knows a message that it has had. */
  public String stored(long sequence) {
    return identity + ' ' + sequence;
  }

  boolean confirms(Message reply) {
    return acks != null
        ? acks.confirms(reply)
        : PubAck.read(reply.payload()).filter(ack -> ack.error().isEmpty()).isPresent();
  }

  boolean refuses(Message reply) {
    return acks != null
        ? acks.refuses(reply)
        : PubAck.read(reply.payload()).flatMap(PubAck::error).isPresent();
  }

  /** Whether it takes messages with so many bytes of headers and payload. */
  public boolean fits(long size) {
    return maxMessage <= 0 || size <= maxMessage;
  }

  /** Whether it will refuse a message however often that is sent. */
  public boolean refusesForEver(Message message, ApiError error) {
    long size =
        OVERHEAD
            + (long) message.subjectLength()
            + message.headerLength()
            + message.payloadLength();
    return PERMANENT.contains(error.errCode())
        || error.description().contains("too large")
        || (maxBytes > 0 && size > maxBytes && error.description().contains("maximum bytes"));
  }

  /** Notes that it has a leader to which no marker leads, as that of nats-server or of 0.7.0. */
  public void onUnmarked() {
    unmarkedAt = Monotonic.nanos();
  }

  /** Whether that was so a moment ago. */
  public boolean isUnmarked() {
    return Monotonic.nanos() - unmarkedAt < UNMARKED_NANOS;
  }
}
