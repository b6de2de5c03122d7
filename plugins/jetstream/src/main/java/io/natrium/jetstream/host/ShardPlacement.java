package io.natrium.jetstream.host;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Which file shard has which stream, and which gets the next one. Nothing of it is stored: the
 * shards report their streams when they recover. Thread: any.
 */
@NullMarked
final class ShardPlacement {

  /** Names that are remembered although no stream has them. */
  static final int MAX_ABSENT = 10_000;

  record Name(String account, String stream) {

    // The generated methods would delay the first stream by 10 ms, for the JDK's code generator.
    @Override
    public boolean equals(Object other) {
      return other instanceof Name name
          && account.equals(name.account)
          && stream.equals(name.stream);
    }

    @Override
    public int hashCode() {
      return 31 * account.hashCode() + stream.hashCode();
    }
  }

  /** The shard of a stream that is being created, or else of one that was deleted. */
  private record Absent(int shard, boolean isExpected) {}

  private final int count;
  private final Map<Name, Integer> present = new HashMap<>();

  /**
   * A name goes back to the shard that had it. Logs are synced and copied independently, so a power
   * loss or a backup could otherwise keep the new stream and miss the deletion of the old one.
   */
  private final Map<Name, Absent> absent = new LinkedHashMap<>();

  /** Present and expected streams by shard. */
  private final Map<Integer, Integer> load = new HashMap<>();

  /**
   * Begins without streams.
   *
   * @param count new streams go to the shards below this number
   */
  ShardPlacement(int count) {
    this.count = count;
  }

  /**
   * The shard that has a stream or is to create it: the one with the fewest streams.
   *
   * @param isHealthy whether a shard can store; others are chosen only if none can
   */
  synchronized int place(Name name, IntPredicate isHealthy) {
    Integer known = present.get(name);
    if (known != null) {
      return known;
    }
    Absent former = forget(name);
    int shard =
        former != null && former.shard() < count && isHealthy.test(former.shard())
            ? former.shard()
            : leastLoaded(isHealthy);
    remember(name, new Absent(shard, true));
    return shard;
  }

  private int leastLoaded(IntPredicate isHealthy) {
    int best = 0;
    int fewest = Integer.MAX_VALUE;
    for (int shard = 0; shard < count; shard++) {
      int streams = load.getOrDefault(shard, 0);
      if (streams < fewest && isHealthy.test(shard)) {
        best = shard;
        fewest = streams;
      }
    }
    return best;
  }

  /**
   * A shard has a stream.
   *
   * @return another shard that has a stream of this name, too
   */
  synchronized Optional<Integer> added(Name name, int shard) {
    Integer known = present.putIfAbsent(name, shard);
    if (known == null) {
      forget(name);
      load.merge(shard, 1, Integer::sum);
    }
    return Optional.ofNullable(known).filter(other -> other != shard);
  }

  synchronized void removed(Name name, int shard) {
    if (present.remove(name, shard)) {
      load.merge(shard, -1, Integer::sum);
      remember(name, new Absent(shard, false));
    }
  }

  private void remember(Name name, Absent place) {
    absent.put(name, place);
    load.merge(place.shard(), place.isExpected() ? 1 : 0, Integer::sum);
    if (absent.size() > MAX_ABSENT) {
      forget(absent.keySet().iterator().next());
    }
  }

  private @Nullable Absent forget(Name name) {
    Absent place = absent.remove(name);
    if (place != null && place.isExpected()) {
      load.merge(place.shard(), -1, Integer::sum);
    }
    return place;
  }
}
