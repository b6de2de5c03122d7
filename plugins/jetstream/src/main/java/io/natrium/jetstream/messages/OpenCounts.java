package io.natrium.jetstream.messages;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The counts that follow a stream. They are held weakly, so a request that fails or is dropped on
 * any path leaves nothing behind. Owner: the shard.
 */
@NullMarked
final class OpenCounts {

  private final List<WeakReference<FilterCount>> counts = new ArrayList<>(0);

  void add(FilterCount count) {
    counts.add(new WeakReference<>(count));
  }

  void remove(FilterCount count) {
    counts.removeIf(each -> each.refersTo(count) || each.refersTo(null));
  }

  /** A message has come (1) or goes (-1). The index still has the text of its subject. */
  void changed(long sequence, int subject, int delta) {
    for (int at = counts.size() - 1; at >= 0; at--) {
      FilterCount count = counts.get(at).get();
      if (count == null) {
        counts.remove(at);
      } else {
        count.changed(sequence, subject, delta);
      }
    }
  }
}
