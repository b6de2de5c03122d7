package io.natrium.shared.raft;

import io.natrium.shared.raft.PeerMessage.Fetch;
import io.natrium.shared.raft.PeerMessage.Piece;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.function.Consumer;

/**
 * Collects from the other voters what damage has taken from this member, when none is intact and
 * this one is to lead. It asks one voter after another, each until that has nothing more. Fetches
 * and pieces of a salvage have the term 0, which no leader has. Owner: the shard.
 */
final class Salvage {

  static final int TERM = 0;

  private final Group group;
  private final ArrayDeque<String> peers;
  private long id;

  Salvage(Group group, Collection<String> peers) {
    this.group = group;
    this.peers = new ArrayDeque<>(peers);
    id = group.host().now();
  }

  /** Answers a fetch of a salvage. After a failed read it stays silent, and is asked again. */
  static void supply(Group group, String sender, Fetch fetch) {
    Consumer<byte[]> send =
        parts -> {
          Entry content = new Entry(LogPosition.NONE, null, parts);
          group.send(sender, new Piece(TERM, fetch.id(), LogPosition.NONE, content));
        };
    group.fetches().serve(sender, fetch, group.state().supply(fetch.wish()), send);
  }

  /** Asks for more; returns true if there is nothing more to get. */
  boolean run() {
    byte[] losses = group.state().losses(group.log().isUnfinished());
    if (losses.length == 0 || peers.isEmpty()) {
      return true;
    }
    if (group.journal().isSettled()) {
      group.send(peers.peek(), new Fetch(TERM, id, 0, losses));
    }
    return false;
  }

  void take(Piece piece) {
    if (piece.id() == id) {
      id++;
      if (piece.content().body.length == 0) {
        peers.poll();
      } else {
        group.journal().writeSalvage(piece.content().body);
      }
    }
  }
}
