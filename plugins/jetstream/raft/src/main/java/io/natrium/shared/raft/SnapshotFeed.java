package io.natrium.shared.raft;

import io.natrium.shared.raft.PeerMessage.Fetch;
import io.natrium.shared.raft.PeerMessage.Piece;
import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends the pieces of a snapshot to one follower. It goes on without waiting for the next fetch, as
 * far as the link and the follower have room, and that fetch then only confirms the pieces before
 * it. Owner: the shard.
 */
@NullMarked
final class SnapshotFeed {

  /**
   * Pieces that are sent ahead cost no round trip, so they are small. Arrays of megabytes on each
   * step of their way would keep the garbage collector busy.
   */
  private static final int MAX_AHEAD = 256 << 10;

  private record Sent(long id, long stamp, int bytes) {}

  private final Group group;
  private final String peer;
  private final Link link;
  private final Throttle throttle;
  private final ArrayDeque<Sent> unstored = new ArrayDeque<>(0);
  private long unstoredBytes;

  /** The bytes that the follower can hold; 0 if it takes one piece at a time. */
  private long room;

  /** The piece that is to be read next, null for none. */
  private @Nullable Fetch next;

  /** The piece that is being read, null for none. */
  private @Nullable Fetch reading;

  SnapshotFeed(Group group, String peer, Link link, Throttle throttle) {
    this.group = group;
    this.peer = peer;
    this.link = link;
    this.throttle = throttle;
  }

  /**
   * Takes a fetch.
   *
   * @param confirmedAt the stamp of the last heartbeat that the follower has answered
   */
  void take(Fetch fetch, Annex.OfFollower follower, long confirmedAt) {
    room = follower.room();
    while (!unstored.isEmpty() && unstored.getFirst().id() != fetch.id()) {
      unstoredBytes -= unstored.removeFirst().bytes();
    }
    // A piece is lost only if a heartbeat has overtaken it, however long it takes.
    if (unstored.isEmpty() || !follower.hasPiece() && confirmedAt > unstored.getFirst().stamp()) {
      end();
      next = fetch;
    }
  }

  /** The follower takes entries again. */
  void end() {
    unstored.clear();
    unstoredBytes = 0;
    next = null;
    reading = null;
  }

  /** Sends the next piece if there is room. */
  void send() {
    Fetch fetch = next;
    if (fetch == null) {
      return;
    }
    int max = group.host().limits().piece();
    boolean isAhead = !unstored.isEmpty();
    max = isAhead ? Math.min(max, MAX_AHEAD) : max;
    int bytes = room == 0 ? link.whole(max) : link.part(max);
    if (isAhead && (unstoredBytes + bytes > room || group.slices().isSendingTo(peer))
        || !link.admits(group)) {
      return;
    }
    long after = isAhead ? unstored.getLast().stamp() : 0;
    next = null;
    reading = fetch;
    PieceSource source = group.state().serve(fetch.wish(), bytes);
    group.fetches().serve(peer, fetch, source, body -> send(fetch, after, body, source.rest()));
  }

  private void send(Fetch fetch, long after, Body body, byte @Nullable [] rest) {
    GroupLog log = group.log();
    Fetch wanted = reading == null ? next : reading;
    if (wanted == null || wanted.id() != fetch.id() || log.isPartial()) {
      return;
    }
    reading = null;
    next = rest == null ? null : new Fetch(fetch.term(), fetch.id() + 1, fetch.committed(), rest);
    long stamp = link.stamp();
    unstored.add(new Sent(fetch.id(), stamp, body.length));
    unstoredBytes += body.length;
    throttle.served(body.length);
    Entry content = new Entry(log.applied(), log.members(), body);
    group.send(
        peer,
        new Piece(fetch.term(), fetch.id(), log.last(), content),
        new Annex.OfPiece(stamp, after));
    group.wake();
  }
}
