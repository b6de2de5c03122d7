package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.spi.json.JsonObject;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** The bytes of an account by storage and tier, on one server or on several. Immutable. */
final class AccountBytes {
  static final AccountBytes NONE = of((kind, replicas) -> 0);

  static final int TIERS = 5;

  private final long[] bytes;

  private AccountBytes(long[] bytes) {
    this.bytes = bytes;
  }

  static AccountBytes of(ToLongBiFunction<Storage, Integer> source) {
    long[] bytes = new long[2 * TIERS];
    for (Storage kind : Storage.values()) {
      for (int replicas = 1; replicas <= TIERS; replicas++) {
        bytes[slot(kind, replicas)] = source.applyAsLong(kind, replicas);
      }
    }
    return new AccountBytes(bytes);
  }

  /** Counts each stream once for each configured replica, however many copies it has just now. */
  static AccountBytes billed(Collection<Assignment> streams, ToLongFunction<Assignment> size) {
    long[] bytes = new long[2 * TIERS];
    for (Assignment stream : streams) {
      int replicas = Math.max(1, Math.min(TIERS, stream.config().numReplicas()));
      bytes[slot(stream.config().storage(), replicas)] += size.applyAsLong(stream) * replicas;
    }
    return new AccountBytes(bytes);
  }

  private static int slot(Storage kind, int replicas) {
    return (kind == Storage.MEMORY ? 0 : TIERS) + replicas - 1;
  }

  private static String field(Storage kind) {
    return kind == Storage.MEMORY ? "memory" : "storage";
  }

  /** Reads an object for each tier, as servers of all releases report usage. */
  static AccountBytes read(JsonObject tiers) {
    return of(
        (kind, replicas) ->
            Math.max(0, tiers.object(AccountLimits.tierName(replicas)).number(field(kind))));
  }

  Map<String, Object> fields() {
    Map<String, Object> tiers = new HashMap<>();
    for (int replicas = 1; replicas <= TIERS; replicas++) {
      long memory = get(Storage.MEMORY, replicas);
      long storage = get(Storage.FILE, replicas);
      if (memory > 0 || storage > 0) {
        tiers.put(AccountLimits.tierName(replicas), Map.of("memory", memory, "storage", storage));
      }
    }
    return tiers;
  }

  long get(Storage kind, int replicas) {
    return bytes[slot(kind, replicas)];
  }

  long total(Storage kind) {
    return IntStream.rangeClosed(1, TIERS).mapToLong(tier -> get(kind, tier)).sum();
  }

  AccountBytes plus(AccountBytes other) {
    return of((kind, replicas) -> get(kind, replicas) + other.get(kind, replicas));
  }

  AccountBytes max(AccountBytes other) {
    return of((kind, replicas) -> Math.max(get(kind, replicas), other.get(kind, replicas)));
  }

  /**
   * Takes these for the bytes of all other servers, and leaves out their copies of the streams that
   * are also here. Those follow the local ones, which are known without delay.
   */
  AccountBytes withoutCopiesOf(AccountBytes here) {
    return of(
        (kind, replicas) ->
            Math.max(0, get(kind, replicas) - here.get(kind, replicas) * (replicas - 1)));
  }

  /** What these bytes leave of a limit. A tier counts a message once, an account each copy. */
  long leftOf(long max, Storage kind, int replicas, boolean hasTiers) {
    long used = hasTiers ? get(kind, replicas) / replicas : total(kind);
    return Math.max(0, max - used);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof AccountBytes that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }
}
