package io.natrium.jetstream.peer;

import io.natrium.jetstream.time.Monotonic;
import io.natrium.jetstream.time.WallClock;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The only source of time and chance for a server's part in its cluster, so that a simulation can
 * repeat a run. Thread: any.
 *
 * @param monotonic in ns
 * @param wall in ns since 1970
 * @param ids gives a text that no server has had before
 */
public record Environment(
    LongSupplier monotonic, LongSupplier wall, Random random, Supplier<String> ids) {

  /** Shorter than the 5 s for which most clients wait, so that they get an error and no timeout. */
  private static final Duration REQUEST = Duration.ofMillis(4_500);

  public static Environment system() {
    return new Environment(
        Monotonic::nanos, WallClock::nanos, new Random(), () -> UUID.randomUUID().toString());
  }

  /** The monotonic clock in ns. */
  public long now() {
    return monotonic.getAsLong();
  }

  public long epochNanos() {
    return wall.getAsLong();
  }

  public long epochMillis() {
    return epochNanos() / 1_000_000;
  }

  public Instant instant() {
    return Instant.EPOCH.plusNanos(epochNanos());
  }

  public String newId() {
    return ids.get();
  }

  public Deadline deadline(Duration time) {
    return new Deadline(monotonic, now() + time.toNanos());
  }

  /** The deadline of a request that begins now. */
  public Deadline requestDeadline() {
    return deadline(REQUEST);
  }
}
