package io.natrium.kernel.link;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.kernel.interest.LeafOrigin;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * How many subscribers one subject has, in one queue group or without one, by their source and
 * origin. Guarded by the lock of the account's index.
 */
final class Interest {

  /**
   * A subject and a queue group, null for none. Comparable, so that a map stays fast with equal
   * hashes.
   */
  record Key(byte[] subject, byte[] queue) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int order = Arrays.compare(subject, other.subject);
      return order != 0 ? order : Arrays.compare(queue, other.queue);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key key
          && Arrays.equals(subject, key.subject)
          && Arrays.equals(queue, key.queue);
    }

    @Override
    public int hashCode() {
      return 31 * Arrays.hashCode(subject) + Arrays.hashCode(queue);
    }
  }

  private static final byte[] LOOP_PROBE = "$LDS.".getBytes(US_ASCII);

  private final Key key;
  private final long[] all = new long[InterestSource.ALL.size()];

  /** By the key of the origin. The empty key has the sum of those without a cluster. */
  private Map<String, long[]> byOrigin = Map.of();

  Interest(Key key) {
    this.key = key;
  }

  byte[] subject() {
    return key.subject();
  }

  byte[] queue() {
    return key.queue();
  }

  /** True for the subject by which a leaf node notices that its own interest returns. */
  boolean isLoopProbe() {
    return Arrays.mismatch(subject(), LOOP_PROBE) == LOOP_PROBE.length;
  }

  /** Adds subscribers, or removes them; the origin is null for none. */
  void count(InterestSource source, LeafOrigin origin, int change) {
    all[source.ordinal()] += change;
    if (origin != null) {
      count(origin.key(), source, change);
      if (origin.cluster().isEmpty()) {
        count("", source, change);
      }
    }
  }

  private void count(String origin, InterestSource source, int change) {
    if (byOrigin.isEmpty()) {
      byOrigin = new HashMap<>(2);
    }
    long[] members = byOrigin.computeIfAbsent(origin, first -> new long[all.length]);
    members[source.ordinal()] += change;
    if (isEmpty(members)) {
      byOrigin.remove(origin);
    }
  }

  boolean isEmpty() {
    return isEmpty(all);
  }

  private static boolean isEmpty(long[] members) {
    for (long count : members) {
      if (count != 0) {
        return false;
      }
    }
    return true;
  }

  /** The subscribers of some sources, which are bits by their ordinals. */
  long members(int sources) {
    return sum(all, sources);
  }

  /** Those of {@link #members(int)} that have one origin. */
  long members(int sources, String origin) {
    long[] members = byOrigin.get(origin);
    return members == null ? 0 : sum(members, sources);
  }

  private static long sum(long[] members, int sources) {
    long sum = 0;
    for (int i = 0; i < members.length; i++) {
      sum += members[i] * (sources >> i & 1);
    }
    return sum;
  }

  Set<String> origins() {
    return byOrigin.keySet();
  }
}
