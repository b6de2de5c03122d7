package io.natrium.mqtt.retained;

import java.util.HashMap;
import java.util.Map;

/**
 * How many records the stream of retained messages has at least, unless somebody has removed some.
 * Its feed shows new records only. Owned by the plugin's thread.
 */
final class RecordCount {

  /** Records that expire within this time are not counted, which allows for clocks and answers. */
  private static final long MARGIN_MILLIS = 5000;

  /** When the stream drops a record, in ms on the monotonic clock, by subject. */
  private final Map<String, Long> expiring = new HashMap<>();

  private long lasting;
  private long sweptAt;

  /** Counts a record; {@code Long.MAX_VALUE} stands for one that does not expire. */
  void add(String subject, long expires) {
    if (expires == Long.MAX_VALUE) {
      lasting++;
    } else if (expires > sweptAt + 2 * MARGIN_MILLIS) {
      expiring.put(subject, expires);
    }
  }

  /** Forgets the record of a subject; its entry is null if the index has none. */
  void remove(String subject, RetainedEntry entry) {
    expiring.remove(subject);
    if (entry != null && entry.expires() == Long.MAX_VALUE) {
      lasting--;
    }
  }

  long atLeast(long now) {
    sweep(now);
    return counted();
  }

  /** The count as of the last sweep, which is no less than {@link #atLeast}. */
  long counted() {
    return lasting + expiring.size();
  }

  void sweep(long now) {
    if (now - sweptAt > MARGIN_MILLIS) {
      sweptAt = now;
      expiring.values().removeIf(expires -> expires <= now + 2 * MARGIN_MILLIS);
    }
  }
}
