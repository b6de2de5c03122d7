package io.natrium.jetstream.shard;

import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.stream.Stream;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The gets that wait for the fsync of a message that their mirror has received. Without this wait,
 * a client that writes to the origin and then reads a nearby mirror would nearly always miss its
 * write. Owner: the shard.
 */
@NullMarked
public final class MirrorReaders {

  /** A mirror may be stale, so a slow disk or a lost quorum must not hold its readers for long. */
  private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private record Reader(Stream mirror, long sequence, long deadline, Waiter waiter) {}

  /** By deadline. {@link Parking} bounds their number. */
  private final ArrayDeque<Reader> readers = new ArrayDeque<>(0);

  MirrorReaders() {}

  /** Suspends a reader until a message is applied, or until it has waited too long. */
  public void await(Stream mirror, long sequence, Waiter waiter, long now) {
    waiter.suspend();
    readers.add(new Reader(mirror, sequence, now + MAX_WAIT_NANOS, waiter));
  }

  void run(long now) {
    for (int left = readers.size(); left > 0; left--) {
      Reader reader = readers.remove();
      if (reader.deadline() <= now || reader.mirror().hasApplied(reader.sequence())) {
        reader.waiter().whenLoaded().run();
      } else {
        readers.add(reader);
      }
    }
  }

  long due() {
    return readers.isEmpty() ? Long.MAX_VALUE : readers.element().deadline();
  }
}
