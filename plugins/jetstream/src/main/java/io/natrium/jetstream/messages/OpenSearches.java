package io.natrium.jetstream.messages;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The searches that follow a stream. They are held weakly, so a request that fails or is dropped on
 * any path leaves nothing behind. Owner: the shard.
 */
@NullMarked
final class OpenSearches {

  /** A search that has to be exact when it ends, although the stream changes between its slices. */
  interface Follower {
    /** See {@link OpenSearches#changed}. */
    void changed(long sequence, int subject, int delta);
  }

  private final List<WeakReference<Follower>> searches = new ArrayList<>(0);

  void add(Follower search) {
    searches.add(new WeakReference<>(search));
  }

  void remove(Follower search) {
    searches.removeIf(each -> each.refersTo(search) || each.refersTo(null));
  }

  /** A message has come (1) or goes (-1). The index still has the text of its subject. */
  void changed(long sequence, int subject, int delta) {
    for (int at = searches.size() - 1; at >= 0; at--) {
      Follower search = searches.get(at).get();
      if (search == null) {
        searches.remove(at);
      } else {
        search.changed(sequence, subject, delta);
      }
    }
  }
}
