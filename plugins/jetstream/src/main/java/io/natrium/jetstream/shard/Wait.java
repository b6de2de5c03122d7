package io.natrium.jetstream.shard;

import io.natrium.jetstream.stream.Stream;
import io.natrium.spi.wire.Quoted;

/**
 * Something that a shard waits for.
 *
 * @param description who waits for what, for the log
 * @param position stays equal for as long as the wait makes no progress
 */
record Wait(String description, Object position) {

  static Wait of(String who, Stream stream, String awaited, Object position) {
    return new Wait(
        who
            + " to stream "
            + Quoted.of(stream.account() + " > " + stream.name())
            + " waits for "
            + awaited,
        position);
  }
}
