package io.natrium.jetstream.shard;

import io.natrium.spi.session.Backpressure;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * What the shards of a server do when a stream is behind.
 *
 * @param backpressure makes publishers wait
 * @param drops counts the messages of those that cannot
 * @param hasRoomToSend see {@link io.natrium.spi.session.Sessions#hasRoomToSend}
 */
@NullMarked
public record Overload(Backpressure backpressure, StreamDrops drops, LongPredicate hasRoomToSend) {

  /** For a server whose connections always have room. */
  public Overload(Backpressure backpressure, StreamDrops drops) {
    this(backpressure, drops, bytes -> true);
  }
}
