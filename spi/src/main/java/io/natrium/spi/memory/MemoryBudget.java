package io.natrium.spi.memory;

import io.natrium.spi.Preview;
import io.natrium.spi.Registration;
import io.natrium.spi.json.JsonOut;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The heap that a server may use, or a plugin's access to it. Every limit that depends on the heap
 * comes from here. Thread: any.
 */
@Preview
public final class MemoryBudget implements Registration {
  private static final HeapPool JVM = new HeapPool(Runtime.getRuntime().maxMemory());

  private final HeapPool pool;
  private final @Nullable MemoryBudget parent;
  private final Map<HeapShare, HeapMeter> meters = new EnumMap<>(HeapShare.class);
  private boolean isClosed;

  private MemoryBudget(HeapPool pool, @Nullable MemoryBudget parent) {
    this.pool = pool;
    this.parent = parent;
  }

  /** A budget of its own, with the limits of a server whose max heap has so many bytes. */
  public static MemoryBudget of(long bytes) {
    return new MemoryBudget(new HeapPool(bytes), null);
  }

  /** The whole heap, shared with all other budgets from this method. */
  public static MemoryBudget ofJvm() {
    return new MemoryBudget(JVM, null);
  }

  /** The same budget for a part of the server that can end earlier. */
  public MemoryBudget scope() {
    return new MemoryBudget(pool, this);
  }

  /** Its bytes. */
  public long total() {
    return pool.total;
  }

  /** The meter of a share; the same one each time. */
  public synchronized HeapMeter meter(HeapShare share) {
    HeapMeter meter = meters.get(share);
    if (meter == null) {
      meter = new HeapMeter(share, this, pool);
      meters.put(share, meter);
      if (!isClosed) {
        pool.add(meter);
      }
    }
    return meter;
  }

  boolean has(HeapMeter meter) {
    MemoryBudget owner = meter.owner;
    while (owner != null && owner != this) {
      owner = owner.parent;
    }
    return owner != null;
  }

  /** Writes the use and the limit of all shares together, and of each one that is in operation. */
  public void describe(JsonOut out) {
    List<HeapMeter> own = pool.meters().stream().filter(this::has).toList();
    out.beginObject()
        .name("total")
        .value(total())
        .name("used")
        .value(used(own))
        .name("limit")
        .value(pool.limit());
    out.name("shares").beginObject();
    for (HeapShare share : HeapShare.values()) {
      List<HeapMeter> some = own.stream().filter(meter -> meter.share == share).toList();
      if (!some.isEmpty()) {
        out.name(share.name().toLowerCase(Locale.ROOT))
            .beginObject()
            .name("used")
            .value(used(some))
            .name("limit")
            .value(some.get(0).limit())
            .endObject();
      }
    }
    out.endObject().endObject();
  }

  private static long used(List<HeapMeter> meters) {
    return meters.stream().mapToLong(HeapMeter::used).sum();
  }

  /** Gives back what its meters and those of its scopes have counted. */
  @Override
  public synchronized void close() {
    isClosed = true;
    pool.removeAll(this);
  }
}
