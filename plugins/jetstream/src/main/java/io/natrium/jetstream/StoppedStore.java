package io.natrium.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.plugin.Handover;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Remembers a failed fsync for as long as the server runs. A store that was opened again would find
 * data in the page cache that the disk never got, and acknowledge messages on top of it. Thread:
 * any.
 */
record StoppedStore(Handover handover) {

  private static final String NAME = "jetstream.failed-fsync";

  void remember(String failure) {
    handover.exchange(NAME, List.of(UTF_8.encode(failure)));
  }

  /** Why the store has stopped, if it has. Call it while the store is closed. */
  Optional<String> failure() {
    List<ByteBuffer> left = handover.exchange(NAME, List.of());
    if (left.isEmpty()) {
      return Optional.empty();
    }
    handover.exchange(NAME, left);
    return Optional.of(UTF_8.decode(left.get(0).duplicate()).toString());
  }
}
