package io.natrium.jetstream.consumer.receiver;

import io.natrium.jetstream.consumer.info.Activity.Pull;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The last inboxes that have pulled. While there is a backlog no request waits, so only these tell
 * who the workers are. Owned by the consumer.
 */
final class RecentPulls {

  static final int MAX = 32;

  private static final int FNV_BASIS = 0x811c9dc5;
  private static final int FNV_PRIME = 0x01000193;
  private static final long[] NONE = {};

  private long[] digests = NONE;
  private long[] times = NONE;

  /** Allocates only until it has seen {@link #MAX} inboxes. */
  void add(byte[] reply, long now) {
    long both = digests(reply);
    int slot = 0;
    for (int i = 0; i < digests.length; i++) {
      if (digests[i] == both) {
        times[i] = now;
        return;
      }
      slot = times[i] < times[slot] ? i : slot;
    }
    if (digests.length < MAX) {
      slot = digests.length;
      digests = Arrays.copyOf(digests, slot + 1);
      times = Arrays.copyOf(times, slot + 1);
    }
    digests[slot] = both;
    times[slot] = now;
  }

  List<Pull> list(long now) {
    List<Pull> all = new ArrayList<>();
    for (int i = 0; i < digests.length; i++) {
      all.add(pull(digests[i], false, now - times[i]));
    }
    return all;
  }

  long memory() {
    return 2L * Long.BYTES * digests.length;
  }

  static Pull waiting(byte[] reply) {
    return pull(digests(reply), true, 0);
  }

  private static Pull pull(long both, boolean isWaiting, long age) {
    return new Pull((int) both, (int) (both >> Integer.SIZE), isWaiting, age);
  }

  /** FNV-1a of the prefix in the high half, and of the whole subject in the low one. */
  private static long digests(byte[] reply) {
    int whole = FNV_BASIS;
    int prefix = FNV_BASIS;
    for (byte each : reply) {
      whole = (whole ^ Byte.toUnsignedInt(each)) * FNV_PRIME;
      prefix = each == '.' ? whole : prefix;
    }
    return ((long) prefix << Integer.SIZE) | Integer.toUnsignedLong(whole);
  }
}
