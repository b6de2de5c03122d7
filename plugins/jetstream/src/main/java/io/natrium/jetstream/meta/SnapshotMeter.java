package io.natrium.jetstream.meta;

import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.time.Monotonic;
import io.natrium.jetstream.time.WallClock;
import io.natrium.shared.raft.StateMachine;
import io.natrium.spi.json.JsonOut;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;

/**
 * Counts what the meta group has applied since its last snapshot. Owner: the shard of the store;
 * any thread may ask for the statistics.
 */
@NullMarked
public final class SnapshotMeter implements StateMachine {

  private record Statistics(long entries, long bytes, Instant lastTime, long lastNanos) {}

  private final StateMachine machine;
  private final AtomicReference<Statistics> statistics =
      new AtomicReference<>(new Statistics(0, 0, JsonFields.NO_TIME, 0));

  SnapshotMeter(StateMachine machine) {
    this.machine = machine;
  }

  @Override
  public Object apply(long index, byte[] command) {
    statistics.updateAndGet(
        old ->
            new Statistics(
                old.entries() + 1, old.bytes() + command.length, old.lastTime(), old.lastNanos()));
    return machine.apply(index, command);
  }

  @Override
  public void recovered() {
    machine.recovered();
  }

  @Override
  public boolean mayPromote(String peer) {
    return machine.mayPromote(peer);
  }

  @Override
  public byte[] snapshot() {
    long start = Monotonic.nanos();
    byte[] snapshot = machine.snapshot();
    statistics.set(new Statistics(0, 0, WallClock.instant(), Monotonic.nanos() - start));
    return snapshot;
  }

  @Override
  public void restore(byte[] snapshot) {
    machine.restore(snapshot);
    statistics.updateAndGet(old -> new Statistics(0, 0, old.lastTime(), old.lastNanos()));
  }

  /** Writes the statistics as an object. */
  public void write(JsonOut out) {
    Statistics now = Objects.requireNonNull(statistics.get());
    out.beginObject()
        .name("pending_entries")
        .value(now.entries())
        .name("pending_size")
        .value(now.bytes());
    out.name("last_time")
        .value(now.lastTime().toString())
        .optional("last_duration", now.lastNanos())
        .endObject();
  }
}
