package io.natrium.shared.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;

/**
 * What the reply subject of a delivery says.
 *
 * @param time when the message was stored, in nanoseconds since the epoch
 * @param pending the messages that the consumer has yet to deliver
 */
public record AckSubject(
    long deliveries, long streamSequence, long consumerSequence, long time, long pending) {
  /** Reads a subject, which may have a gateway's prefix; empty if it is not that of a delivery. */
  public static Optional<AckSubject> read(String reply) {
    byte[] bytes = reply.getBytes(UTF_8);
    StoredPlace place = new StoredPlace();
    return place.read(bytes, 0, bytes.length)
        ? Optional.of(
            new AckSubject(
                place.deliveries(),
                place.sequence(),
                place.number(),
                place.nanos(),
                place.pending()))
        : Optional.empty();
  }
}
