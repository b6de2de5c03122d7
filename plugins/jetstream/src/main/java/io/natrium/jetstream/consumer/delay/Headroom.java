package io.natrium.jetstream.consumer.delay;

import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.Timestamp;
import java.util.OptionalLong;

/**
 * How near a message is to being removed by the limits of its stream. Sizes and gaps are taken to
 * be spread evenly. Immutable.
 *
 * @param used its share of the nearest limit, from 0 to 1
 * @param left ns until the removal, if that can be told
 */
public record Headroom(double used, OptionalLong left) {

  private static final double NEAR_LIMIT = 0.75;

  static final Headroom UNLIMITED = new Headroom(0, OptionalLong.empty());

  /** Whether the message is about to be removed. */
  public boolean isNearLimit() {
    return used >= NEAR_LIMIT;
  }

  /** For a message with an age in ns, in a stream that stores so many messages a second. */
  public static Headroom of(
      StreamConfig stream, StoredMessages messages, long sequence, long age, double inflow) {
    long maxAge = Timestamp.span(stream.maxAge());
    double used = maxAge > 0 ? (double) age / maxAge : 0;
    long left = maxAge > 0 ? maxAge - age : Long.MAX_VALUE;
    double count = (double) messages.size();
    if (stream.discard() == Discard.OLD && count > 0) {
      double capacity = stream.maxMsgs() > 0 ? (double) stream.maxMsgs() : Double.POSITIVE_INFINITY;
      if (stream.maxBytes() > 0) {
        capacity = Math.min(capacity, count * stream.maxBytes() / messages.bytes());
      }
      long end = messages.lastSequence() + 1;
      double fromHere = count * (end - sequence) / (end - messages.firstSequence());
      used = Math.max(used, fromHere / capacity);
      if (inflow > 0) {
        left = Math.min(left, (long) ((capacity - fromHere) / inflow * 1e9));
      }
    }
    return new Headroom(
        used, left == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(Math.max(0, left)));
  }
}
