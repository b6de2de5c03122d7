package io.natrium.shared.raft;

import io.natrium.shared.raft.PeerMessage.Fetch;
import io.natrium.shared.raft.PeerMessage.Piece;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Collects from the other voters what damage has taken from this member, when none is intact and
 * this one is to lead. It asks one voter after another, each until that has nothing more. Fetches
 * and pieces of a salvage have the term 0, which no leader has. Owner: the shard.
 */
final class Salvage {

  static final int TERM = 0;

  /** What is asked for, in this order. */
  private enum Phase {
    /** The parts that are known to be lost. */
    LOSSES,
    /** The parts that are either lost or removed. */
    GAPS
  }

  private final Group group;
  private final List<String> voters;
  private final ArrayDeque<String> peers;
  private Phase phase = Phase.LOSSES;
  private long id;

  Salvage(Group group, Collection<String> peers) {
    this.group = group;
    this.voters = List.copyOf(peers);
    this.peers = new ArrayDeque<>(peers);
    id = group.host().now();
  }

  /** Answers a fetch of a salvage. After a failed read it stays silent, and is asked again. */
  static void supply(Group group, String sender, Fetch fetch) {
    Consumer<Body> send =
        parts -> {
          Entry content = new Entry(LogPosition.NONE, null, parts);
          group.send(sender, new Piece(TERM, fetch.id(), LogPosition.NONE, content));
        };
    group.fetches().serve(sender, fetch, group.state().supply(fetch.wish()), send);
  }

  /** Asks for more; returns true if there is nothing more to get. */
  boolean run() {
    ReplicatedState state = group.state();
    byte[] losses = phase == Phase.LOSSES ? state.losses(group.log().isUnfinished()) : state.gaps();
    if (losses.length == 0 || peers.isEmpty()) {
      if (phase == Phase.GAPS) {
        return true;
      }
      phase = Phase.GAPS;
      id++;
      peers.clear();
      peers.addAll(voters);
      return run();
    }
    if (group.journal().isSettled()) {
      group.following().fetch(peers.peek(), new Fetch(TERM, id, 0, losses));
    }
    return false;
  }

  void take(Piece piece) {
    if (piece.id() == id) {
      id++;
      if (piece.content().body.length == 0 || hasRemovedParts(piece.content().body)) {
        peers.poll();
      } else {
        group.journal().writeSalvage(piece.content().body);
      }
    }
  }

  /** A peer that fills more gaps than damage has made has yet to apply some removals. */
  private boolean hasRemovedParts(Body parts) {
    long count = 0;
    for (Records.Cursor at = new Records.Cursor(parts, group.number()); at.next(); ) {
      count++;
    }
    return phase == Phase.GAPS && count > group.state().unlocatedLosses();
  }
}
