package io.natrium.mqtt.retained;

import java.util.NavigableSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A secondary index of retained subjects, ordered by a key and then by subject. The key is the
 * token at one level, or the number of tokens. It shares the strings of the primary index. Thread:
 * any may read; only the plugin's thread changes it.
 */
@NullMarked
final class TokenIndex {
  /** Stands for the level of the index whose key is the number of tokens. */
  static final int DEPTH = -1;

  /** The nodes of a subject in the skip list. */
  static final int BYTES_PER_SUBJECT = 40;

  /** Completes when it has all subjects, or is dropped. */
  final CompletableFuture<Void> built = new CompletableFuture<>();

  private final int level;

  /** Has subjects. A lookup passes a {@link Probe}. */
  private final NavigableSet<Object> subjects = new ConcurrentSkipListSet<>(this::compare);

  private volatile boolean isComplete;
  private long size;

  /** A place in the index: the key of a filter, and any text. */
  private record Probe(String filter, String from) {}

  TokenIndex(int level) {
    this.level = level;
  }

  /** Adds a subject if it has the level; gives the bytes that this takes. */
  long add(String subject) {
    return hasLevel(subject) && subjects.add(subject) ? count(1) : 0;
  }

  /** Gives the change in bytes. */
  long remove(String subject) {
    return hasLevel(subject) && subjects.remove(subject) ? count(-1) : 0;
  }

  private long count(int more) {
    size += more;
    return (long) more * BYTES_PER_SUBJECT;
  }

  long bytes() {
    return size * BYTES_PER_SUBJECT;
  }

  void complete() {
    isComplete = true;
    built.complete(null);
  }

  boolean isComplete() {
    return isComplete;
  }

  /** The first subject from a text on that has the same key as a filter; null for none. */
  @Nullable String ceiling(String filter, String from) {
    Object found = subjects.ceiling(new Probe(filter, from));
    return found instanceof String subject && compareKeys(subject, filter) == 0 ? subject : null;
  }

  private int compare(Object one, Object other) {
    int order = compareKeys(keyed(one), keyed(other));
    return order != 0 ? order : text(one).compareTo(text(other));
  }

  private static String keyed(Object element) {
    return element instanceof Probe probe ? probe.filter : (String) element;
  }

  private static String text(Object element) {
    return element instanceof Probe probe ? probe.from : (String) element;
  }

  private int compareKeys(String one, String other) {
    if (level == DEPTH) {
      return dots(one) - dots(other);
    }
    for (int i = start(one), j = start(other); ; i++, j++) {
      char mine = i < one.length() ? one.charAt(i) : '.';
      char its = j < other.length() ? other.charAt(j) : '.';
      if (mine != its || mine == '.') {
        return mine - its;
      }
    }
  }

  private boolean hasLevel(String subject) {
    return dots(subject) >= level;
  }

  private int start(String subject) {
    int at = 0;
    for (int passed = 0; passed < level; passed++) {
      at = subject.indexOf('.', at) + 1;
    }
    return at;
  }

  private static int dots(String subject) {
    int dots = 0;
    for (int at = subject.indexOf('.'); at >= 0; at = subject.indexOf('.', at + 1)) {
      dots++;
    }
    return dots;
  }
}
