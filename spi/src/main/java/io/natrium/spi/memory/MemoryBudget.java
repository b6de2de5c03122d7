package io.natrium.spi.memory;

import io.natrium.spi.Preview;
import io.natrium.spi.Registration;
import io.natrium.spi.Stable;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.memory.HeapMeter.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The heap that a server may use, or a plugin's access to it. Every limit that depends on the heap
 * comes from here. Thread: any.
 *
 * <p>A plugin gets its own from {@code PluginExecutors.memory()}. It counts what clients can make
 * grow with a {@linkplain #meter(String, HeapMeter.Kind, long) meter}, caches too. A fraction of
 * {@link #total} is no bound for what exists once for each connection or account. How the budget is
 * divided may change with a release. Stable since SPI 1.3.
 */
@Stable
public final class MemoryBudget implements Registration {
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_]*");
  private static final HeapPool JVM = new HeapPool(Runtime.getRuntime().maxMemory());

  private final HeapPool pool;
  private final @Nullable MemoryBudget parent;
  private final Map<String, HeapMeter> meters = new HashMap<>();
  private @Nullable SpareArrays spares;
  private volatile boolean isClosed;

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

  /** Its bytes, which never change. */
  public long total() {
    return pool.total;
  }

  /**
   * Bytes of the largest message that a stream takes, in a budget of so many. Its publisher and its
   * readers need a dozen copies at once, beside the 20 MiB of the server itself.
   *
   * @since 1.5
   */
  public static long largestStoredMessage(long total) {
    long forDefaultPayload = Math.min(total / 12, (1 << 20) + (64 << 10));
    return Math.clamp((total - (20 << 20)) / 12, forDefaultPayload, 1 << 30);
  }

  /**
   * The meter of a share; in this scope, the same one for a name each time. What it counts is not
   * available to other shares. For another max, close a {@link #scope} and open a new one.
   *
   * @param name a lowercase letter, then such letters, digits or underscores. Begin it with the
   *     plugin's name, because {@code /varz} adds up the shares of one name
   * @param max bytes, usually a fraction of the total; more counts as the total
   * @throws IllegalArgumentException if the name is malformed or has another kind or max in this
   *     scope, or if the max is negative
   * @since 1.3
   */
  public synchronized HeapMeter meter(String name, HeapMeter.Kind kind, long max) {
    if (max < 0) {
      throw new IllegalArgumentException("the max of a share cannot be " + max);
    }
    long bounded = Math.min(max, total());
    HeapMeter meter = meters.get(name);
    if (meter == null) {
      if (!NAME.matcher(name).matches()) {
        throw new IllegalArgumentException("the share \"" + name + "\" must be named like " + NAME);
      }
      meter = new HeapMeter(name, Objects.requireNonNull(kind, "kind"), bounded, this, pool);
      meters.put(name, meter);
      pool.add(meter);
    } else if (meter.kind != kind || meter.max() != bounded) {
      throw new IllegalArgumentException("the share " + name + " has another kind or max already");
    }
    return meter;
  }

  /**
   * The arrays that the server and its plugins share.
   *
   * @since 1.4
   */
  public SpareArrays spares() {
    if (parent != null) {
      return parent.spares();
    }
    synchronized (this) {
      if (spares == null) {
        spares = new SpareArrays(meter("spare_arrays", Kind.CACHE, total() / 32));
      }
      return spares;
    }
  }

  boolean isClosed() {
    return isClosed || (parent != null && parent.isClosed());
  }

  boolean has(HeapMeter meter) {
    MemoryBudget owner = meter.owner;
    while (owner != null && owner != this) {
      owner = owner.parent;
    }
    return owner != null;
  }

  private List<HeapMeter> own() {
    return pool.meters().stream().filter(this::has).toList();
  }

  /**
   * The {@linkplain HeapMeter#onExcess tasks} of its meters that are above their limits.
   *
   * @since 1.4
   */
  @Preview
  public List<Runnable> dueShrinkers() {
    return own().stream()
        .filter(meter -> meter.free() < 0)
        .flatMap(meter -> meter.shrinkers.stream())
        .toList();
  }

  /**
   * Writes the use and the limit of all shares together, the use by kind, and both for each share
   * that is in operation.
   */
  @Preview
  public void describe(JsonOut out) {
    List<HeapMeter> own = own();
    out.beginObject()
        .name("total")
        .value(total())
        .name("used")
        .value(used(own))
        .name("limit")
        .value(pool.limit());
    long lasting = used(own.stream().filter(meter -> meter.kind == Kind.LASTING).toList());
    long cache = used(own.stream().filter(meter -> meter.kind == Kind.CACHE).toList());
    long passing =
        used(
            own.stream()
                .filter(meter -> meter.kind == Kind.TRANSIENT || meter.kind == Kind.EACH)
                .toList());
    out.name("kinds").beginObject().name("lasting").value(lasting);
    out.name("transient").value(passing).name("cache").value(cache).endObject();
    out.name("shares").beginObject();
    for (String name : own.stream().map(meter -> meter.name).distinct().sorted().toList()) {
      List<HeapMeter> some = own.stream().filter(meter -> meter.name.equals(name)).toList();
      out.name(name).beginObject().name("used").value(used(some));
      out.name("limit").value(some.get(0).limit()).endObject();
    }
    out.endObject().endObject();
  }

  private static long used(List<HeapMeter> meters) {
    return meters.stream().mapToLong(HeapMeter::used).sum();
  }

  /**
   * Gives back what its meters and those of its scopes have counted. They stay usable, but no
   * longer affect other shares.
   */
  @Override
  public synchronized void close() {
    isClosed = true;
    pool.removeAll(this);
  }
}
