package io.natrium.jetstream.backup;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * How long a backup or a restore waits for the other side. A chunk shows no progress until it is
 * whole, so a client that is still connected gets the time that a very slow link takes for it.
 */
@NullMarked
final class ChunkPatience {

  /** How often a waiting thread asks. */
  static final long POLL_MILLIS = 250;

  private static final long BASE = TimeUnit.SECONDS.toNanos(5);

  /** 64 kbit/s. */
  private static final long NANOS_PER_BYTE = 125_000;

  private ChunkPatience() {}

  /** Whether to give up on a chunk of some size after a wait in ns. */
  static boolean isOver(long waited, long bytes, boolean isConnected) {
    return waited > BASE + (isConnected ? bytes * NANOS_PER_BYTE : 0);
  }
}
