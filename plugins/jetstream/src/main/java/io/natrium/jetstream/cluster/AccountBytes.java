package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.meta.Assignment;
import java.util.Collection;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** The bytes of an account by storage and tier. Immutable. */
final class AccountBytes {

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

  long get(Storage kind, int replicas) {
    return bytes[slot(kind, replicas)];
  }

  long total(Storage kind) {
    return IntStream.rangeClosed(1, TIERS).mapToLong(tier -> get(kind, tier)).sum();
  }

  AccountBytes plus(AccountBytes other) {
    return of((kind, replicas) -> get(kind, replicas) + other.get(kind, replicas));
  }

  /** What these bytes leave of a limit. A tier counts a message once, an account each copy. */
  long leftOf(long max, Storage kind, int replicas, boolean hasTiers) {
    long used = hasTiers ? get(kind, replicas) / replicas : total(kind);
    return Math.max(0, max - used);
  }
}
