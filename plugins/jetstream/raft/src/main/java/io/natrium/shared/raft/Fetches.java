package io.natrium.shared.raft;

import io.natrium.shared.log.ArrayPool;
import io.natrium.shared.raft.PeerMessage.Fetch;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Answers the fetches of other members without waiting for a disk, at most one of each member at a
 * time. A member asks again if it gets no answer. Owner: the shard.
 */
final class Fetches {

  private final ArrayPool arrays;
  private final Map<String, Fetch> loading = new HashMap<>();

  Fetches(ArrayPool arrays) {
    this.arrays = arrays;
  }

  /**
   * Answers a fetch, unless it repeats the one whose messages are being loaded.
   *
   * @param send borrows the body of the piece
   */
  void serve(String peer, Fetch fetch, PieceSource source, Consumer<Body> send) {
    Fetch former = loading.get(peer);
    if (former == null || former.id() != fetch.id() || former.term() != fetch.term()) {
      fill(peer, fetch, source, send);
    }
  }

  private void fill(String peer, Fetch fetch, PieceSource source, Consumer<Body> send) {
    loading.remove(peer);
    Runnable whenLoaded =
        () -> {
          if (loading.get(peer) == fetch) {
            fill(peer, fetch, source, send);
          }
        };
    Records piece = new Records(arrays, 0);
    PieceSource.Outcome outcome = source.fill(piece, whenLoaded);
    if (outcome == PieceSource.Outcome.LOADING) {
      loading.put(peer, fetch);
    } else if (outcome == PieceSource.Outcome.FILLED) {
      Body body = piece.take();
      send.accept(body);
      body.release(arrays);
    }
  }

  /** Drops the fetches that wait, because the member has another role or has ended. */
  void cancel() {
    loading.clear();
  }
}
