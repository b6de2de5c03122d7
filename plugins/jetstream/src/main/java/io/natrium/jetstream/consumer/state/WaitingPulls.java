package io.natrium.jetstream.consumer.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.natrium.shared.log.Packed;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The reply subjects of the pull requests that wait at a replicated consumer, as its records have
 * them. The next leader tells those clients to pull again. Owned by the consumer.
 *
 * <p>Earlier releases skip both forms: the whole set ends the record of a consumer, and changes are
 * the headers of a progress record.
 */
public final class WaitingPulls {

  /** Bounds what a consumer adds to its record. */
  private static final int MAX_BYTES = 256 << 10;

  /** Bytes of a subject in the map, beside its text. */
  private static final int ENTRY = 96;

  private static final Map<String, Integer> NONE = Map.of();

  /** How many requests wait on each subject. */
  private Map<String, Integer> counts = NONE;

  private @Nullable Packed changes;
  private int bytes;

  /** Adds a request and records it; false if there is no room. */
  public boolean add(byte[] reply) {
    if (bytes + reply.length > MAX_BYTES) {
      return false;
    }
    change(reply, 1);
    return true;
  }

  /** Removes a request that was added, and records it. */
  public void remove(byte[] reply) {
    change(reply, -1);
  }

  /** Removes all requests, records it, and gives their subjects. */
  public List<byte[]> takeAll() {
    List<byte[]> replies = counts.keySet().stream().map(each -> each.getBytes(ISO_8859_1)).toList();
    replies.forEach(
        reply -> change(reply, -requireNonNull(counts.get(new String(reply, ISO_8859_1)))));
    return replies;
  }

  private void change(byte[] reply, int by) {
    if (changes == null) {
      changes = new Packed();
    }
    changes.putSigned(by);
    changes.put(reply);
    count(reply, by);
  }

  private void count(byte[] reply, int by) {
    counts = counts == NONE ? new LinkedHashMap<>() : counts;
    String key = new String(reply, ISO_8859_1);
    int before = counts.getOrDefault(key, 0);
    // A replica that was a follower of an earlier release may not know a request that ends.
    int after = Math.max(0, before + by);
    bytes += (after - before) * reply.length;
    if (after == 0) {
      counts.remove(key);
    } else {
      counts.put(key, after);
    }
  }

  /** Bytes of heap that the requests take. */
  public long memory() {
    return bytes + (long) ENTRY * counts.size();
  }

  public boolean hasChanges() {
    return changes != null;
  }

  /** Gives what has changed since the last call, for {@link #play}; null for nothing. */
  public @Nullable Packed takeChanges() {
    Packed taken = changes;
    changes = null;
    return taken;
  }

  /** Applies recorded changes. */
  public void play(Packed from) {
    while (from.hasMore()) {
      int by = (int) from.getSigned();
      count(from.getBlock(), by);
    }
  }

  /** Writes all requests, which includes the changes until now. */
  void write(Packed into) {
    changes = null;
    into.put(counts.size());
    counts.forEach(
        (reply, count) -> {
          into.put(count);
          into.put(reply.getBytes(ISO_8859_1));
        });
  }

  /** Reads what {@link #write} wrote. */
  void read(Packed from) {
    for (long left = from.get(); left > 0; left--) {
      int count = (int) from.get();
      count(from.getBlock(), count);
    }
  }
}
