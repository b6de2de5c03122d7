package io.natrium.jetstream.peer;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Rows with versions, so that a reader can fetch only those that have changed. Owner: one thread.
 */
@NullMarked
final class ChangeLog<K, V> {
  static final int PAGE = 2_000;

  /**
   * How far a reader has come.
   *
   * @param epoch versions of different epochs are unrelated, so a new one makes the reader start
   *     over
   */
  record Cursor(String epoch, long version) {
    static final Cursor START = new Cursor("", 0);
  }

  /** The value is empty if the row is gone. */
  record Change<K, V>(K key, Optional<V> value, long version) {}

  record Page<K, V>(List<Change<K, V>> changes, Cursor next, boolean hasMore) {}

  private final Map<K, Change<K, V>> latest = new HashMap<>();
  private final Supplier<String> epochs;
  private String epoch;
  private long version;

  ChangeLog(Supplier<String> epochs) {
    this.epochs = epochs;
    epoch = epochs.get();
  }

  /** Notes how the current rows differ from the last ones. */
  void update(Map<K, V> rows) {
    rows.forEach(
        (key, value) -> {
          Change<K, V> known = latest.get(key);
          if (known == null || !known.value().equals(Optional.of(value))) {
            latest.put(key, new Change<>(key, Optional.of(value), ++version));
          }
        });
    if (latest.size() > 2L * rows.size() + PAGE) {
      latest.keySet().retainAll(rows.keySet());
      epoch = epochs.get(); // readers may not have seen these deletions
    }
    latest.replaceAll(
        (key, known) ->
            known.value().isEmpty() || rows.containsKey(key)
                ? known
                : new Change<>(key, Optional.empty(), ++version));
  }

  /** The oldest changes behind a cursor. */
  Page<K, V> since(Cursor cursor) {
    long from = cursor.epoch().equals(epoch) ? cursor.version() : 0;
    List<Change<K, V>> changes =
        latest.values().stream()
            .filter(change -> change.version() > from)
            .sorted(Comparator.comparingLong(Change::version))
            .limit(PAGE)
            .toList();
    boolean hasMore = changes.size() == PAGE;
    return new Page<>(
        changes, new Cursor(epoch, hasMore ? changes.get(PAGE - 1).version() : version), hasMore);
  }
}
