package io.natrium.jetstream.placement;

import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.peer.Peer;
import org.jspecify.annotations.NullMarked;

/**
 * What streams of one kind of storage ask of a server once all their replicas are complete.
 * Immutable.
 *
 * @param replicated how many of the streams have several replicas
 * @param bytes those of their messages
 * @param reserved those of their {@code max_bytes}
 * @param claimed the larger of these two for each stream
 * @param incoming bytes that the server has yet to receive
 */
@NullMarked
public record Load(
    int streams, int replicated, long bytes, long reserved, long claimed, long incoming) {
  public static final Load NONE = new Load(0, 0, 0, 0, 0, 0);

  /** One stream, of whose bytes the server has {@code present} already. */
  public static Load of(StreamConfig config, long bytes, long present) {
    long reserved = Math.max(0, ArchivePolicy.reservedBytes(config));
    return new Load(
        1,
        config.numReplicas() > 1 ? 1 : 0,
        bytes,
        reserved,
        Math.max(bytes, reserved),
        Math.max(0, bytes - present));
  }

  /** Bytes that belong to no known stream. */
  public static Load unassigned(long bytes) {
    return new Load(0, 0, bytes, 0, bytes, 0);
  }

  public Load plus(Load other) {
    return add(other, 1);
  }

  public Load minus(Load other) {
    return add(other, -1);
  }

  private Load add(Load other, int sign) {
    return new Load(
        streams + sign * other.streams,
        replicated + sign * other.replicated,
        bytes + sign * other.bytes,
        reserved + sign * other.reserved,
        claimed + sign * other.claimed,
        incoming + sign * other.incoming);
  }

  /** The bytes that a new stream may reserve, by the rule of nats-server. */
  public long free(Peer.Room room) {
    return Math.max(0, room.most() - Math.max(bytes, reserved));
  }

  /** Whether one more stream fits. Its messages must not take what others have reserved. */
  public boolean admits(Load stream, Peer.Room room) {
    return stream.bytes == 0
        ? stream.reserved <= free(room)
        : stream.claimed <= room.most() - claimed && stream.incoming <= room.available() - incoming;
  }
}
